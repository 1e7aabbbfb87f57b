# The targets that measure, other than `make bench`. Included by the Makefile.

PACKAGES_ENGINES := redis-server postgresql zookeeper etcd-server nats-server beanstalkd
PACKAGES_REFERENCE = $(PACKAGES_ENGINES) $(VALKEY) etcd-client python3-kazoo python3-redis python3-hiredis iproute2 util-linux \
                  mount gnuplot-nox pngquant rabbitmq-server python3-pika python3-psycopg2 python3-simpy3 hyperfine
# Debian 12 has no Valkey.
VALKEY = $(shell apt-cache pkgnames valkey-server 2>/dev/null | grep -x valkey-server)

BENCHMARKS := $(addprefix $(B)/,monitor/test/benchmark_core monitor/test/benchmark_hostile buffer/test/benchmark_backlog \
              perf/test/benchmark_instrument)
$(B)/monitor/test/benchmark_hostile: $(call object,perf/bench/attackers.c)
$(B)/perf/test/benchmark_instrument: $(call object,perf/test/support/support.c)
$(B)/perf/test/benchmark_instrument: LIBS += -lcmocka
$(BENCHMARKS): $(B)/obj/perf/bench/$$(@F).o $(ARCHIVES)
	@mkdir -p $(@D)
	$(CC) $(ALL_LDFLAGS) -o $@ $(LINKED)

# Unlike build-all, this leaves out no engine.
build-engines: packages
	@$(MAKE) --no-print-directory build-all

engines: build-engines ## benchmark against Redis, PostgreSQL, ZooKeeper, etcd and more
	@.ci/install-packages $(PACKAGES_ENGINES) $(VALKEY)
	$(B)/performance_test run configs/engines.ini

# BullMQ is not in Debian. framework.sh names its pinned version.
BULLMQ = $(shell grep -oE '[a-z]+@[0-9.]+' configs/engines/framework.sh)
define npm_install
npm install --prefix $(@D) --save-exact --ignore-scripts --omit=optional --no-audit --no-fund $(1)
@touch $@
endef

build/node/installed: configs/engines/framework.sh
	$(call npm_install,$(BULLMQ))

# The tests also need the versions before and after the fix of a known bug.
build/bullmq-%/installed: configs/engines/framework.sh
	$(call npm_install,bullmq@$* $(filter-out bullmq@%,$(BULLMQ)))

packages-frameworks:
	@.ci/install-packages redis-server python3-redis python3-celery python3-rq ruby-sidekiq
	@$(MAKE) -s build/node/installed build/bullmq-5.7.13/installed build/bullmq-5.7.14/installed || \
		echo "cannot install BullMQ, which needs Node.js 26 and npm; continuing without it"

frameworks: build-engines ## count the jobs that Celery, RQ, Sidekiq and BullMQ lose
	@$(MAKE) -s packages-frameworks
	NODE_PATH='$(CURDIR)/build/node/node_modules' $(B)/performance_test run configs/frameworks.ini

bench-parts: packages-test ## measure the server's core, a long queue and the harness's overhead
	@$(MAKE) $(PARALLEL) all $(BENCHMARKS)
	$(B)/monitor/test/benchmark_core
	MONITOR_SERVER=$(B)/monitor_server $(B)/buffer/test/benchmark_backlog
	$(B)/perf/test/benchmark_instrument

validate: build-all ## compare simulated runs with real runs and queueing theory
	@.ci/install-packages python3
	/usr/bin/python3 perf/bench/validate.py $(B)

failover: build-engines ## measure the outage after a server, etcd or ZooKeeper crashes
	@.ci/install-packages etcd-server etcd-client zookeeper python3-kazoo
	/usr/bin/python3 perf/bench/failover.py $(B)

bench-python: build-all ## compare the client CPU time of the Python package and redis-py
	@.ci/install-packages python3-redis python3-hiredis redis-server
	/usr/bin/python3 perf/bench/python_clients.py $(B)

bench-search: build-all ## compare a capacity search with the same study in SimPy
	@.ci/install-packages python3-simpy3
	/usr/bin/python3 perf/bench/search_speed.py $(B) $(OPTIONS)

planted-server: $(B)/planted_server
$(B)/planted_server: $(call objects,monitor_server) $(call object,perf/bench/planted_server.c) $(SERVER_ARCHIVES)
	$(CC) $(ALL_LDFLAGS) -Wl,--wrap=dmonitor_core_step -o $@ $^ $(LIBS_SERVER)

bench-regression: build-engines ## count how often planted slowdowns are found (about 4 hours)
	@.ci/install-packages python3 hyperfine
	@$(MAKE) -s planted-server
	/usr/bin/python3 perf/bench/regression.py $(B) $(OPTIONS)

bench-harness: build-all ## compare the harness's own costs with those of the build in OLD
	@$(if $(OLD),,$(error set OLD to the build directory of another checkout))
	@.ci/install-packages python3 gnuplot-nox
	/usr/bin/python3 perf/bench/harness_cost.py '$(OLD)' $(B) $(OPTIONS)

partitions: build-engines ## check and time failover under kills, pauses and partitions
	@.ci/install-packages python3 etcd-server iproute2 util-linux mount
	/usr/bin/python3 perf/bench/partitions.py $(B) $(OPTIONS)

hostile: packages ## measure throughput while other clients attack the server
	@$(MAKE) $(PARALLEL) all $(B)/monitor/test/benchmark_hostile
	$(B)/monitor/test/benchmark_hostile

reference: build-engines ## measure all published figures again (about 4 hours; needs root)
	@.ci/install-packages $(PACKAGES_REFERENCE)
	@$(MAKE) -s packages-frameworks planted-server
	/usr/bin/python3 perf/reference/measure.py $(B) $(STEPS)
	/usr/bin/python3 perf/reference/publish.py $(B)

plots: build-all ## regenerate the manual's tables and charts from results/reference
	@.ci/install-packages python3 gnuplot-nox pngquant
	/usr/bin/python3 perf/reference/publish.py $(B)

.PHONY: build-engines engines packages-frameworks frameworks bench-parts validate failover bench-python bench-search bench-regression \
	bench-harness planted-server partitions hostile reference plots
