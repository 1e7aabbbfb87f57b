# Everything is built, tested, measured and installed from here. `make help` lists the targets.

B        ?= build
PREFIX   ?= /usr/local
LIBDIR   ?= lib
ENGINEDIR ?= share/dmonitor/engines
DESTDIR  ?=
CC       := $(if $(filter default,$(origin CC)),gcc,$(CC))
# With a sanitizer, -O1 -g1 halves the build time, and reports still have line numbers. gcc then
# misjudges the lengths of formatted numbers, so only the normal build checks for truncation.
CFLAGS   ?= $(if $(SANITIZE),-O1 -g1 $(if $(findstring clang,$(CC)),,-Wno-format-truncation),-O2 -g)
SANITIZE ?=
CONFIG   ?= configs/original.ini configs/virtual.ini configs/waiting.ini
SECONDS  ?= 30

$(if $(word 2,$(B)),$(error the name of the build directory must not contain a space: B=$(B)))

$(if $(filter ~%,$(PREFIX)),$(error the shell did not expand the ~ in PREFIX=$(PREFIX); use $$HOME instead))

# make -j clean all must not build while it cleans.
ifneq ($(filter clean,$(MAKECMDGOALS)),)
.NOTPARALLEL:
endif

# The build prints progress instead of commands. V=1 prints the commands, and make -s prints nothing.
ifneq ($(V),1)
.SILENT:
endif
PROGRESS := $(if $(findstring s,$(firstword -$(MAKEFLAGS))),:,echo)
# Options of a nested make: one job per CPU, unless the user has specified -j.
PARALLEL = --no-print-directory $(if $(filter -j%,$(MAKEFLAGS)),,-j$(shell nproc))

VERSION := $(shell sed -n 's/^\#define DMONITOR_VERSION "\(.*\)"/\1/p' monitor/dmonitor.h)

# Names that both Debian 12 and 13 have.
PACKAGES_LIB   := gcc libc6-dev make pkg-config libzmq3-dev libcjson-dev uthash-dev
# Client libraries for the etcd journal and for the engines that measure other systems.
PACKAGES_CLIENTS := libcurl4-openssl-dev libnghttp2-dev libhiredis-dev libpq-dev libzookeeper-mt-dev python3-dev
PACKAGES_BUILD := $(PACKAGES_LIB) $(PACKAGES_CLIENTS) libcsv-dev libbsd-dev libgsl-dev libsqlite3-dev sqlite3 \
                  libmicrohttpd-dev gnuplot-nox
PACKAGES_TEST  := $(PACKAGES_BUILD) g++ git libcmocka-dev python3 python3-zmq locales iproute2 util-linux mount
PACKAGES_ENGINES := redis-server postgresql zookeeper etcd-server nats-server beanstalkd
PACKAGES_REFERENCE = $(PACKAGES_ENGINES) $(VALKEY) etcd-client python3-kazoo python3-redis python3-hiredis iproute2 util-linux \
                  mount pngquant
# Debian 12 has no Valkey.
VALKEY = $(shell apt-cache pkgnames valkey-server 2>/dev/null | grep -x valkey-server)
PACKAGES_DEB   := $(PACKAGES_BUILD) build-essential debhelper dh-python lintian
PACKAGES_CI    := $(PACKAGES_TEST) $(PACKAGES_ENGINES) clang clang-format libclang-rt-dev llvm spin valgrind binutils \
                  abigail-tools chromium poppler-utils clang-tidy shellcheck flake8 mypy cmake meson ninja-build mandoc \
                  openmpi-bin openssh-client openssh-server parallel etcd-client python3-gevent gunicorn pngquant

WARNINGS   := -Wall -Wextra -Wshadow -Wconversion -Wstrict-prototypes -Wmissing-prototypes \
              -Wformat=2 -Wvla -Wundef -Wcast-qual -Wwrite-strings
# uthash: an insertion for which memory runs out leaves hh.tbl NULL in the element, and does not end the process.
ALL_CFLAGS := -std=c11 -D_GNU_SOURCE -DHASH_NONFATAL_OOM=1 -DPREFIX='"$(PREFIX)"' $(WARNINGS) -fPIC -fvisibility=hidden -pthread -MMD -MP \
              $(if $(CI),-Werror) $(if $(SANITIZE),-fsanitize=$(SANITIZE) -fno-sanitize-recover=all \
              -fno-omit-frame-pointer) $(CPPFLAGS) $(CFLAGS)
ALL_LDFLAGS := -pthread $(if $(SANITIZE),-fsanitize=$(SANITIZE)) $(LDFLAGS)

LIBS       := -Wl,--as-needed -lzmq -lcjson -lsqlite3 -lmicrohttpd -lcsv -lgsl -lgslcblas -lm -lrt

# The harness's engines over other systems, each a library of its own, built where what it needs is installed.
package_of_redis       := hiredis
package_of_postgresql  := libpq
package_of_etcd        := libcurl libnghttp2
package_of_syncmanager := python3-embed
OTHERS     := redis postgresql etcd syncmanager
ENGINES    := $(foreach engine,$(OTHERS),$(if $(shell pkg-config --exists $(package_of_$(engine)) 2>/dev/null && echo yes),$(engine))) \
              $(if $(wildcard /usr/include/zookeeper/zookeeper.h),zookeeper)
ENGINE_SRC := $(foreach engine,$(OTHERS) zookeeper,$(wildcard perf/engines/$(engine)*.c)) $(wildcard monitor/etcd/*.c)

# The server's journal in etcd, the same.
JOURNALS   := $(shell pkg-config --exists libcurl 2>/dev/null && echo journal_etcd)

# What each archive is made of. The server and the programs are linked from them.
LIB_SRC    := $(wildcard monitor/client/*.c monitor/wire/*.c) monitor/clock.c monitor/spin.c
SERVER_SRC := $(filter-out %/monitor_server.c %/monitor_check.c, \
              $(wildcard $(addsuffix /*.c,$(addprefix monitor/,core record server check)))) monitor/descriptors.c monitor/own_file.c monitor/standard_output.c
BUFFER_SRC := $(wildcard buffer/*.c)
SYNC_SRC   := $(wildcard monitor/sync/*.c)
CLASSIC_SRC := $(addprefix sim/classics/,dining_philosophers.c readers_writers.c sleeping_barber.c \
              cyclic_barrier.c countdown_latch.c counting_semaphore.c work_queue.c first_steps.c)
SIM_SRC    := $(filter-out sim/producer_consumer.c $(CLASSIC_SRC),$(wildcard sim/*.c sim/classics/*.c))
# Linked as objects, these replace the clock, the connections and the background thread of libdmonitor.a.
VIRTUAL_SRC := $(wildcard monitor/virtual/*.c)
PERF_SRC   := $(filter-out perf/performance_test.c perf/test/% perf/virtual/% $(ENGINE_SRC),$(wildcard perf/*.c perf/*/*.c))
TEST_SRC   := $(wildcard */test/test_*.c)
FUZZ_SRC   := $(wildcard */test/fuzz_*.c)
BENCH_SRC  := $(wildcard */test/benchmark_*.c)
SUPPORT_SRC := $(filter-out $(TEST_SRC) $(FUZZ_SRC) $(BENCH_SRC),$(wildcard */test/*.c))

object    = $(patsubst %.c,$(B)/obj/%.o,$(1))
ARCHIVES := $(B)/perf.a $(B)/sim.a $(B)/buffer.a $(B)/server.a $(B)/libdmonitor.a
PROGRAMS := $(B)/monitor_server $(B)/monitor_check $(B)/dmonitor $(B)/producer_consumer $(B)/performance_test \
            $(B)/microbenchmark $(B)/recovery $(B)/echo_server $(B)/simulator
CLASSICS := $(patsubst sim/%.c,$(B)/%,$(CLASSIC_SRC))
TESTS    := $(patsubst %.c,$(B)/%,$(TEST_SRC))
REPLAYS  := $(patsubst %.c,$(B)/%,$(FUZZ_SRC))
# $(call tagged,TAG,DIRECTORY): the test programs that have this tag in .ci/tests.txt.
tagged    = $(addprefix $(2)/,$(filter $(TEST_SRC:.c=),$(shell .ci/tagged $(1))))

all: $(PROGRAMS) $(CLASSICS) $(B)/libdmonitor.so $(B)/python $(patsubst %,$(B)/engines/%.so,$(ENGINES) $(JOURNALS)) ## build the programs and libraries into build/

# CMake and meson leave a file there, which is newer once their flags have changed: make does not see that by itself.
$(B)/obj/%.o: %.c $(wildcard $(B)/flags)
	@mkdir -p $(@D)
	$(CC) $(ALL_CFLAGS) -c -o $@ $<

# The manifest of each run tells how the program was built.
$(B)/obj/perf/machine/build_info.o: ALL_CFLAGS += \
	-DBUILD_FLAGS='"$(CFLAGS)$(if $(SANITIZE), -fsanitize=$(SANITIZE))"'
$(B)/obj/monitor/own_file.o: ALL_CFLAGS += -DENGINEDIR='"$(ENGINEDIR)"'

$(B)/libdmonitor.a: $(call object,$(LIB_SRC)) $(B)/obj/buffer.o $(B)/obj/sync.o
$(B)/server.a: $(call object,$(SERVER_SRC))
$(B)/buffer.a: $(call object,$(BUFFER_SRC))
$(B)/sim.a: $(call object,$(SIM_SRC))
$(B)/perf.a: $(call object,$(PERF_SRC))
$(B)/%.a:
	@rm -f $@
	$(AR) rcs $@ $^
	@$(PROGRESS) "Built $@"

# The buffer and the semaphore with its like in the static library: their inner functions have short names, which are
# to be free for programs. Names can be hidden in machine code alone.
$(call object,$(BUFFER_SRC) $(SYNC_SRC)): ALL_CFLAGS += -fno-lto
$(B)/obj/buffer.o: $(call object,$(BUFFER_SRC))
$(B)/obj/sync.o: $(call object,$(SYNC_SRC))
$(B)/obj/buffer.o $(B)/obj/sync.o:
	$(CC) $(CFLAGS) -fno-lto -r -nostdlib -o $@ $^
	$$($(CC) -print-prog-name=objcopy) --localize-hidden $@

$(B)/libdmonitor.so: $(call object,$(LIB_SRC) $(BUFFER_SRC) $(SYNC_SRC))
	$(CC) -shared -Wl,-soname,libdmonitor.so.0 -Wl,-z,defs,-z,nodelete $(ALL_LDFLAGS) -o $@ $^ -lzmq -lcjson -lm
	@ln -sf libdmonitor.so $(B)/libdmonitor.so.0

# The package for Python, to be used from here (PYTHONPATH=build/python): it finds the library beside itself.
PYTHON_SRC := $(wildcard monitor/python/dmonitor/*.py) monitor/python/dmonitor/py.typed
$(B)/python: $(PYTHON_SRC) $(B)/libdmonitor.so
	@mkdir -p $@/dmonitor
	cp $(PYTHON_SRC) $@/dmonitor
	@ln -sf ../../libdmonitor.so $@/dmonitor/libdmonitor.so.0
	@touch $@

$(B)/monitor_server: $(call object,monitor/server/monitor_server.c)
$(B)/monitor_check: $(call object,monitor/check/monitor_check.c)
$(B)/dmonitor: $(call object,$(wildcard monitor/operator/*.c))
$(B)/producer_consumer: $(call object,sim/producer_consumer.c)
$(B)/performance_test: $(call object,perf/performance_test.c)
$(B)/microbenchmark: $(call object,$(wildcard perf/test/benchmarks/microbenchmark*.c))
$(B)/recovery: $(call object,$(wildcard perf/test/benchmarks/recovery*.c))
$(B)/echo_server: $(call object,perf/engines/servers/echo_server.c)
$(B)/simulator: $(call object,$(VIRTUAL_SRC) $(wildcard perf/virtual/*.c))
$(PROGRAMS): $(ARCHIVES)
	$(CC) $(ALL_LDFLAGS) -o $@ $(filter %.o,$^) $(ARCHIVES) $(LIBS)

# Examples: beside the programs, and installed nowhere. The first is written to be copied.
$(B)/obj/sim/classics/first_steps.o: ALL_CFLAGS += -Imonitor
$(B)/classics/%: $(B)/obj/sim/classics/%.o $(ARCHIVES)
	@mkdir -p $(@D)
	$(CC) $(ALL_LDFLAGS) -o $@ $(filter %.o,$^) $(ARCHIVES) $(LIBS)

# Each test program is linked with its folder's other test sources that are neither tests nor
# stand-alone, and with all archives.
support = $(call object,$(filter $(dir $(1))%,$(SUPPORT_SRC)))
.SECONDEXPANSION:
$(B)/%: $(B)/obj/%.o $(ARCHIVES) $$(call support,$$*)
	@mkdir -p $(@D)
	$(CC) $(ALL_LDFLAGS) $(TEST_LDFLAGS) -o $@ $(filter %.o,$^) $(ARCHIVES) $(LIBS) -lcmocka

ENGINE_PACKAGES := $(foreach engine,$(ENGINES),$(package_of_$(engine)))
$(call object,$(ENGINE_SRC)): ALL_CFLAGS += $(if $(strip $(ENGINE_PACKAGES)),$(shell pkg-config --cflags $(ENGINE_PACKAGES)))
$(B)/engines/%.so: $$(call object,$$(wildcard perf/engines/$$*.c perf/engines/$$*_*.c)) $(ARCHIVES)
	@mkdir -p $(@D)
	$(CC) -shared $(ALL_LDFLAGS) -o $@ $(filter %.o,$^) $(ARCHIVES) $(LIBS) \
		$(if $(package_of_$*),$(shell pkg-config --libs $(package_of_$*)),-l$*_mt)

$(B)/engines/etcd.so: $(call object,monitor/etcd/etcd_http.c monitor/etcd/etcd_login.c)
$(B)/engines/journal_etcd.so: $(call object,$(wildcard monitor/etcd/*.c)) $(ARCHIVES)
	@mkdir -p $(@D)
	$(CC) -shared $(ALL_LDFLAGS) -o $@ $(filter %.o,$^) $(ARCHIVES) $(LIBS) $(shell pkg-config --libs libcurl)

# Programs under test ask malloc through a wrapper that can fail on purpose.
FAILING_MALLOC := -Wl,--wrap=malloc,--wrap=calloc,--wrap=realloc,--wrap=strdup
$(patsubst %.c,$(B)/%,$(shell grep -l failing_malloc.h */test/*.c)): TEST_LDFLAGS := $(FAILING_MALLOC)

# The lease of one ends between two looks at the clock.
$(B)/monitor/test/test_faults: TEST_LDFLAGS := -Wl,--wrap=dmonitor_clock_now_ns

# The test simulates the clock and the scheduler.
$(B)/monitor/test/test_spin: TEST_LDFLAGS := -Wl,--wrap=dmonitor_clock_now_ns,--wrap=sched_yield

# A signal interrupts the check of a connection.
$(B)/monitor/test/test_live: TEST_LDFLAGS := -Wl,--wrap=poll

# The process has no thread left.
$(B)/monitor/test/test_connecting: TEST_LDFLAGS := -Wl,--wrap=dmonitor_thread_start

# These tests count the sessions that are accessed, and the scans of /dev/shm.
$(B)/monitor/test/test_many_sessions: TEST_LDFLAGS := -Wl,--wrap=calloc,--wrap=free
$(B)/buffer/test/test_many_buffers: TEST_LDFLAGS := -Wl,--wrap=opendir

# A worker is slow to start.
$(B)/sim/test/test_workers_stop: TEST_LDFLAGS := -Wl,--wrap=prctl,--wrap=poll,--wrap=kill

# An exit is not confirmed.
$(B)/monitor/test/test_semaphore: TEST_LDFLAGS := -Wl,--wrap=dmonitor_exit

# The connection breaks directly after a grant, and no producer is stopped while it fills a slot.
$(B)/perf/test/test_torture: TEST_LDFLAGS := \
	-Wl,--wrap=dmonitor_enter,--wrap=dmonitor_open,--wrap=dmonitor_token \
	-Wl,--wrap=window_init,--wrap=distribution_seed,--wrap=workers_kill

# Who is killed at each call of the library's has them counted.
$(B)/buffer/test/test_killed: TEST_LDFLAGS := $(foreach call,open enter enter_for exit wait_for signal \
	broadcast set get latest_token,-Wl,--wrap=dmonitor_$(call))

# These tests run in virtual time.
$(addprefix $(B)/monitor/test/test_,simulation promptness interruptions queue_simulation): $(call object,$(VIRTUAL_SRC) $(wildcard monitor/test/simulation/*.c))

tests: all $(TESTS) $(REPLAYS)

packages: ## install the Debian packages that the build needs
	@.ci/install-packages $(PACKAGES_BUILD)

packages-lib: ## install only those that the C library needs
	@.ci/install-packages $(PACKAGES_LIB)

packages-test: ## install those that the tests need
	@.ci/install-packages $(PACKAGES_TEST)

# In Debian 12, promtool is part of the package prometheus.
packages-ci:
	@.ci/install-packages $(PACKAGES_CI)
	@.ci/install-packages lib$$(py3versions -d)-testsuite
	@command -v promtool >/dev/null || .ci/install-packages $$(apt-cache pkgnames promtool | grep -x promtool || echo prometheus)

# The Makefile detects the installed libraries when it starts, so the build needs a new make.
build-all: packages
	@$(PROGRESS) "Building the programs (V=1 shows the commands)"
	@$(MAKE) $(PARALLEL) all

# The main job, from a fresh clone.
bench: build-all ## run the scenarios in CONFIG; write CSV, charts and a report
	$(B)/performance_test run --brief $(CONFIG)

engines: build-all ## benchmark against Redis, PostgreSQL, ZooKeeper, etcd and more
	@.ci/install-packages $(PACKAGES_ENGINES) $(VALKEY)
	$(B)/performance_test run configs/engines.ini

# .ci/tests.txt lists the tests that each of these targets runs.
quick: packages-test ## run the fastest tests (seconds)
	@$(MAKE) -s $(PARALLEL) $(call tagged,quick,$(B)) $(B)/monitor_server $(B)/producer_consumer
	@.ci/run-tests $(B) @quick

build-tests: packages-test
	@$(PROGRESS) "Building the programs and the tests (V=1 shows the commands)"
	@$(MAKE) $(PARALLEL) tests

check: build-tests ## run all tests (minutes)
	@B=$(B) .ci/check @check

check-extras: packages-ci ## install the optional packages and run the tests that use them
	@$(MAKE) $(PARALLEL) tests
	@.ci/run-tests $(B) @extras

check-long: build-tests ## run long randomised tests, and tests in a Polish locale
	@.ci/make-locale $(B)/locale || { echo "cannot generate the locale pl_PL.UTF-8; install the package locales"; exit 1; }
	@LOCPATH=$(abspath $(B)/locale) LC_ALL=pl_PL.UTF-8 .ci/run-tests $(B) @long @locale

check-zeromq: build-tests ## test the server and the library over the libzmq transport
	@WAY=zeromq+ .ci/run-tests $(B) @zeromq

programs-asan: packages-test
	@$(MAKE) $(PARALLEL) B=build-asan SANITIZE=address,undefined tests

programs-tsan: packages-test
	@$(MAKE) $(PARALLEL) B=build-tsan SANITIZE=thread build-tsan/monitor_server $(call tagged,tsan,build-tsan)

# The scenario covers the timed workloads, whose statistical tests do not run here.
check-asan: programs-asan ## test with the address and undefined-behaviour sanitizers
	build-asan/performance_test run --no-plots -o build-asan/results configs/smoke-windows.ini
	@B=build-asan JOBS=2 .ci/check @asan

check-tsan: programs-tsan ## test the library and the server with the thread sanitizer
	@TSAN_OPTIONS="suppressions=$(CURDIR)/.ci/tsan.supp halt_on_error=1 die_after_fork=0" .ci/run-tests build-tsan @tsan

check-valgrind: build-tests ## test the library and the buffer under valgrind
	@.ci/install-packages valgrind
	@WRAPPER="valgrind -q --error-exitcode=99 --leak-check=full --errors-for-leak-kinds=definite \
		--child-silent-after-fork=yes --suppressions=.ci/valgrind.supp" .ci/run-tests $(B) @valgrind

mutants: packages-test ## check that the tests detect each deliberately injected bug
	@.ci/mutants

# Fuzzers are built by clang, and all of the code with them, because it must be instrumented.
FUZZERS := $(patsubst %.c,build-fuzz/%,$(FUZZ_SRC))
fuzz: packages-ci ## run each fuzzer for SECONDS
	@$(MAKE) $(PARALLEL) B=build-fuzz CC=clang CFLAGS="-g -O1 -DDMONITOR_LIBFUZZER" \
		SANITIZE=fuzzer-no-link,address,undefined LDFLAGS=-fsanitize=fuzzer $(FUZZERS)
	@for target in $(FUZZ_SRC); do \
		name=$${target##*/fuzz_}; name=$${name%.c}; corpus=$${target%/*}/corpus/$$name; \
		mkdir -p $(B)/fuzz/$$name; echo "fuzz: $$name"; \
		.ci/run-fuzzer $(B)/fuzz_$$name.log build-fuzz/$${target%.c} \
			$$(ls $${target%.c}.dict 2>/dev/null | sed s/^/-dict=/) \
			-max_total_time=$(SECONDS) -artifact_prefix=$(B)/ $(B)/fuzz/$$name $$corpus || exit 1; \
	done

# How much of wire and core the fuzzers reach: with the kept corpora, and what `make fuzz` found.
# NDEBUG: utlist.h's assertions would leave the lines behind them uncounted.
# Neither endpoint.c, nor keys*.c, nor socket_address.c, nor bytes.c reads what a peer sends.
COVERED := $(filter-out %/endpoint.c monitor/wire/keys% %/socket_address.c %/bytes.c,$(wildcard monitor/wire/*.c monitor/core/*.c))
fuzz-coverage: packages-ci ## report the fuzzers' line coverage; fails below 95 %
	@mkdir -p $(B)/coverage
	@for target in $(wildcard monitor/test/fuzz_*.c); do \
		name=$${target##*/fuzz_}; name=$${name%.c}; \
		clang -std=c11 -D_GNU_SOURCE -DHASH_NONFATAL_OOM=1 -g -O1 -DDMONITOR_LIBFUZZER -DNDEBUG -fsanitize=fuzzer \
			-fprofile-instr-generate -fcoverage-mapping -o $(B)/coverage/fuzz_$$name $$target \
			$$(! grep -q failing_malloc.h $$target || echo $(FAILING_MALLOC)) \
			$(COVERED) monitor/check/reference*.c $(LIBS) -pthread && \
		LLVM_PROFILE_FILE=$(B)/coverage/$$name.profraw $(B)/coverage/fuzz_$$name -runs=0 \
			monitor/test/corpus/$$name $$(ls -d $(B)/fuzz/$$name 2>/dev/null) \
			>$(B)/coverage/$$name.log 2>&1 || { tail -n 40 $(B)/coverage/$$name.log; exit 1; }; \
	done
	@.ci/coverage-table $(B)/coverage 95 $(COVERED)

model: packages-ci ## model-check the protocol with Spin
	@monitor/proof/check.sh $(B)/model

demo: build-all ## watch producers and consumers share a bounded buffer
	$(B)/producer_consumer --show-monitor --hold-time 400ms --producers 3 --consumers 3 --items 6 --capacity 4 \
		--produce-time 'uniform(1.5s, 2s)' --consume-time 'uniform(3s, 3.5s)'

microbench: packages-test ## measure the cost of a single enter, signal and put
	@.ci/install-packages redis-server
	@$(MAKE) $(PARALLEL) all $(patsubst %.c,$(B)/%,$(BENCH_SRC))
	$(B)/microbenchmark
	$(B)/performance_test run configs/links.ini
	$(B)/monitor/test/benchmark_core
	MONITOR_SERVER=$(B)/monitor_server $(B)/buffer/test/benchmark_backlog
	$(B)/perf/test/benchmark_instrument

validate: build-all ## compare simulated runs with real runs and queueing theory
	@.ci/install-packages python3
	/usr/bin/python3 perf/test/benchmarks/validate.py $(B)

recovery: build-all ## measure the recovery time after a client crash
	$(B)/recovery

failover: build-all ## measure the outage after a server, etcd or ZooKeeper crashes
	@.ci/install-packages etcd-server etcd-client zookeeper python3-kazoo
	/usr/bin/python3 perf/test/benchmarks/failover.py $(B)

bench-python: build-all ## compare the client CPU time of the Python package and redis-py
	@.ci/install-packages python3-redis python3-hiredis redis-server
	/usr/bin/python3 perf/test/benchmarks/python_clients.py $(B)

partitions: build-all ## check and time failover under kills, pauses and partitions
	@.ci/install-packages python3 etcd-server iproute2 util-linux mount
	/usr/bin/python3 perf/test/benchmarks/partitions.py $(B) $(OPTIONS)

hostile: packages-test ## measure throughput while other clients attack the server
	@$(MAKE) $(PARALLEL) all $(B)/monitor/test/benchmark_hostile
	$(B)/monitor/test/benchmark_hostile

reference: build-all ## measure all published figures again (about an hour; needs root)
	@.ci/install-packages $(PACKAGES_REFERENCE)
	/usr/bin/python3 perf/reference/measure.py $(B) $(STEPS)
	/usr/bin/python3 perf/reference/publish.py $(B)

plots: build-all ## regenerate the manual's tables and charts from results/reference
	@.ci/install-packages python3 pngquant
	/usr/bin/python3 perf/reference/publish.py $(B)

docs: build-all ## regenerate the tables in docs/scenarios.md and docs/columns.md
	@$(B)/performance_test help keys --markdown | .ci/insert-block docs/scenarios.md keys
	@for file in $$(sed -n 's/^## \(.*\.csv\)$$/\1/p' docs/columns.md); do \
		$(B)/performance_test help columns $$file --markdown | .ci/insert-block docs/columns.md $$file || exit; \
	done

lint: ## check dependencies, exported symbols, man pages and format
	@$(MAKE) $(PARALLEL) all
	@.ci/lint $(B)

format: ## format all C files with clang-format
	clang-format -i $(shell git ls-files '*.c' '*.h')

INSTALLED := $(DESTDIR)$(PREFIX)
HEADERS   := monitor/dmonitor.h monitor/dmonitor_binding.h monitor/dmonitor_sync.h monitor/dmonitor.hpp \
             buffer/bounded_buffer.h buffer/dmonitor_queue.hpp
CMAKE_FILES = $(INSTALLED)/$(LIBDIR)/cmake/dmonitor

# For programs that are built together with the library. CMake and meson ask for the headers first, when they look at
# what is installed.
library: headers $(B)/libdmonitor.a ## build only the C library; headers go to build/include

headers: $(addprefix $(B)/include/,$(notdir $(HEADERS)))
	@missing=$$(for need in zmq.h=libzmq3-dev cjson/cJSON.h=libcjson-dev uthash.h=uthash-dev; do \
		echo "#include <$${need%=*}>" | $(CC) $(CFLAGS) -E -xc - >/dev/null 2>&1 || echo "$${need#*=}"; done); \
	[ -z "$$missing" ] || { echo "Cannot build libdmonitor: required headers are missing. On Debian:" \
		"sudo apt install" $$missing >&2; exit 1; }

$(B)/include/%: Makefile
	@mkdir -p $(@D)
	@echo "#include \"$$(realpath --relative-to=$(@D) $(filter %/$*,$(HEADERS)))\"" >$@

# Manual pages. One is written by hand, the other programs' are filled in with what --help says, and a header's is made
# of its comments. When installed, the names of its functions lead to it.
PROGRAM_PAGES := $(patsubst docs/man/%,$(B)/man/%,$(wildcard docs/man/*.[18]))
LIBRARY_PAGES := $(sort $(patsubst %.h,$(B)/man/%.3,$(patsubst dmonitor.h,libdmonitor.h,$(notdir $(filter %.h,$(HEADERS))))))
MAN_PAGES     := perf/performance_test.1 $(PROGRAM_PAGES)
all: $(PROGRAM_PAGES) $(LIBRARY_PAGES)

$(PROGRAM_PAGES): $(B)/man/%: docs/man/% docs/man/mdoc.awk docs/man/help.awk $(B)/$$(basename $$*)
	@mkdir -p $(@D)
	$(B)/$(basename $*) --help | awk -f docs/man/mdoc.awk -f docs/man/help.awk - $< >$@

header_of = $(filter %/$(patsubst lib%,%,$(1)).h,$(HEADERS))
$(LIBRARY_PAGES): $(B)/man/%.3: $$(call header_of,$$*) docs/man/mdoc.awk docs/man/header.awk README.md docs/using.md
	@mkdir -p $(@D)
	awk -v page=$* -v also='$(notdir $(LIBRARY_PAGES)) monitor_server.8' \
		-v date="$$(LC_ALL=C date -u -d "@$${SOURCE_DATE_EPOCH:-$$(stat -c %Y $<)}" '+%B %-d, %Y')" \
		-f docs/man/mdoc.awk -f docs/man/header.awk $< README.md docs/using.md >$@

# Where one may not write, install(1) names a cause that is none.
OR_SAY_HOW = || { echo 'Cannot write to $(INSTALLED). To install as root: sudo make $@; to install for one user:' \
	"make $@ PREFIX=$$HOME/.local" >&2; exit 1; }

install: all ## install programs, library and manual under PREFIX
	install -d '$(INSTALLED)/bin' $(patsubst %,'$(INSTALLED)/%',share/dmonitor/plots $(ENGINEDIR)) $(OR_SAY_HOW)
	install -m 755 $(B)/monitor_server $(B)/monitor_check $(B)/dmonitor $(B)/producer_consumer $(B)/performance_test \
		'$(INSTALLED)/bin'
	install -m 755 $(B)/echo_server $(B)/simulator perf/engines/servers/*.py $(wildcard $(B)/engines/*.so) \
		'$(INSTALLED)/$(ENGINEDIR)'
	install -m 644 plots/*.gp plots/*.css '$(INSTALLED)/share/dmonitor/plots'
	install -D -m 644 monitor/operator/dmonitor.completion '$(INSTALLED)/share/bash-completion/completions/dmonitor'
	for page in $(MAN_PAGES); do install -D -m 644 $$page "$(INSTALLED)/share/man/man$${page##*.}/$${page##*/}" || exit 1; done
	@$(MAKE) --no-print-directory install-lib install-docs

# The pages keep their relative paths and come with the charts and sources that they link to, so that the links work.
PAGES := $(wildcard *.md docs/*.md */DESIGN.md monitor/proof/*.md)
install-docs:
	for file in $(PAGES) $$(grep -oP '\]\(\K[^)#:]+(?=[)#])' $(PAGES) | sed 's|[^/]*\.md:||' | \
			xargs realpath -m --relative-to=. | grep -vE '^configs/' | sort -u); do \
		[ ! -f $$file ] || install -D -m 644 $$file "$(INSTALLED)/share/doc/dmonitor/$$file" || exit 1; done
	install -D -m 644 -t '$(INSTALLED)/share/dmonitor/configs' configs/*.ini
	ln -sfn ../../dmonitor/configs '$(INSTALLED)/share/doc/dmonitor/configs'

# The loader finds the library once ldconfig has seen it; where ldconfig does not look, programs need to be told.
# dmonitor.pc names no other .pc file: libzmq's asks for more, with --static, than Debian installs with it.
install-lib: $(B)/libdmonitor.a $(B)/libdmonitor.so $(LIBRARY_PAGES) ## install only the C library and its headers
	install -d '$(INSTALLED)/include' '$(INSTALLED)/$(LIBDIR)/pkgconfig' $(OR_SAY_HOW)
	install -m 644 $(HEADERS) '$(INSTALLED)/include'
	sed -i 's|"../monitor/|"|' '$(INSTALLED)/include/bounded_buffer.h' '$(INSTALLED)/include/dmonitor_queue.hpp'
	install -m 644 $(B)/libdmonitor.a '$(INSTALLED)/$(LIBDIR)'
	install -m 755 $(B)/libdmonitor.so '$(INSTALLED)/$(LIBDIR)/libdmonitor.so.$(VERSION)'
	ln -sf libdmonitor.so.$(VERSION) '$(INSTALLED)/$(LIBDIR)/libdmonitor.so.0'
	ln -sf libdmonitor.so.0 '$(INSTALLED)/$(LIBDIR)/libdmonitor.so'
	printf '%s\n' "prefix=$$(realpath -sm '$(PREFIX)')" 'libdir=$${prefix}/$(LIBDIR)' 'includedir=$${prefix}/include' 'Name: dmonitor' \
		'Description: monitors for processes that share no memory' 'Version: $(VERSION)' \
		'Libs: -L"$${libdir}" -ldmonitor' 'Cflags: -I"$${includedir}"' \
		'Libs.private: $(filter -L%,$(LDFLAGS)) -lzmq -lcjson -lm -pthread' >'$(INSTALLED)/$(LIBDIR)/pkgconfig/dmonitor.pc'
	chmod 644 '$(INSTALLED)/$(LIBDIR)/pkgconfig/dmonitor.pc'
	install -D -m 644 -t '$(CMAKE_FILES)' monitor/cmake/*.cmake
	sed -i "s|@VERSION@|$(VERSION)|; s|@HEADERS@|$$(realpath -sm --relative-to='/$(LIBDIR)' /include)|" '$(CMAKE_FILES)'/*
	install -d '$(INSTALLED)/share/man/man3'
	install -m 644 $(LIBRARY_PAGES) '$(INSTALLED)/share/man/man3'
	for page in $(LIBRARY_PAGES); do for name in $$(sed -n 's/^\.Fo //p' $$page); do \
		ln -sf $${page##*/} "$(INSTALLED)/share/man/man3/$$name.3" || exit 1; done; done
	@[ -z '$(DESTDIR)' ] || exit 0; PATH=$$PATH:/usr/sbin:/sbin; ldconfig 2>/dev/null; lib=$$(realpath -sm '$(PREFIX)/$(LIBDIR)'); \
	found=$$(ldconfig -p 2>/dev/null | sed -n 's/.*libdmonitor\.so\.0 .*=> //p' | head -n 1); \
	[ "$$found" -ef "$$lib/libdmonitor.so.0" ] || printf '%s\n' \
		"The system does not look for libraries in $$lib. To build and run programs with this one:" \
		"	export PKG_CONFIG_PATH='$$lib/pkgconfig' LD_LIBRARY_PATH='$$lib'"

# Debian's Python searches dist-packages under /usr and /usr/local, and site-packages under any other prefix.
PYTHON_VERSION = $(shell /usr/bin/python3 -c 'import sysconfig; print(sysconfig.get_python_version())')
PYTHONDIR ?= $(strip $(if $(filter /usr,$(PREFIX)),/usr/lib/python3/dist-packages, \
             $(if $(filter /usr/local,$(PREFIX)),$(shell /usr/bin/python3 -c 'import sysconfig; print(sysconfig.get_path("purelib"))'), \
             $(PREFIX)/lib/python$(PYTHON_VERSION)/site-packages)))
install-python: ## install the Python package under PREFIX, or in PYTHONDIR
	install -d '$(DESTDIR)$(PYTHONDIR)/dmonitor' $(OR_SAY_HOW)
	install -m 644 $(PYTHON_SRC) '$(DESTDIR)$(PYTHONDIR)/dmonitor'

uninstall-python: ## remove the Python package
	[ ! -f '$(DESTDIR)$(PYTHONDIR)/dmonitor/__init__.py' ] || rm -r '$(DESTDIR)$(PYTHONDIR)/dmonitor'

uninstall: ## remove the files that make install installed
	rm -f $(patsubst %,'$(INSTALLED)'/%,bin/monitor_server bin/monitor_check bin/dmonitor bin/producer_consumer bin/performance_test \
		$(addprefix $(ENGINEDIR)/,echo_server simulator $(notdir $(wildcard perf/engines/servers/*.py)) $(OTHERS:=.so) zookeeper.so journal_etcd.so) \
		$(addprefix include/,$(notdir $(HEADERS))) $(LIBDIR)/libdmonitor.* $(LIBDIR)/pkgconfig/dmonitor.pc \
		$(foreach page,$(MAN_PAGES),share/man/man$(patsubst .%,%,$(suffix $(page)))/$(notdir $(page))) \
		$(addprefix share/man/man3/,$(notdir $(LIBRARY_PAGES)) dmonitor_* DMONITOR_* bounded_buffer_*))
	rm -f '$(INSTALLED)/share/bash-completion/completions/dmonitor'
	rm -rf '$(INSTALLED)/share/dmonitor' '$(INSTALLED)/share/doc/dmonitor' '$(CMAKE_FILES)'

clean: ## remove the build directories
	rm -rf build build-asan build-clang build-fuzz build-tsan

deb: ## build Debian packages into build/deb/
	@.ci/install-packages $(PACKAGES_DEB)
	@.ci/make-deb $(B)/deb
	@printf '%s\n' '' 'To install them:' '	sudo apt install $(abspath $(B)/deb)/*.deb'

SUITE ?=
check-deb: $(if $(SUITE),,deb) ## test the Debian packages on a bare system
	@.ci/install-packages mmdebstrap iproute2
	@.ci/try-packages $(B)/deb $(SUITE)

check-fresh: ## run make bench and make check on a bare system
	@.ci/try-fresh $(SUITE)
.PHONY: deb check-deb check-fresh

help: ## print this list
	@sed -n 's/^\([a-z-]*\):.*## \(.*\)/\1\t\2/p' $(firstword $(MAKEFILE_LIST)) | expand -t 18
	@echo
	@echo "Targets install missing packages, through sudo unless you are root. Tests that"
	@echo "create namespaces need root (in a container: --privileged); without it they are"
	@echo "listed as skipped."
	@echo
	@echo "Variables: V=1 (show commands), CONFIG (scenario files), B (build directory),"
	@echo "PREFIX (default /usr/local), DESTDIR, SUITE (Debian release, such as trixie),"
	@echo "CC, CFLAGS, SANITIZE, SECONDS, OPTIONS (of make partitions; try --help),"
	@echo "STEPS (of make reference; default: all)"

.PHONY: all tests packages packages-lib packages-test packages-ci bench engines quick check check-long check-zeromq check-asan check-tsan check-valgrind \
	mutants fuzz fuzz-coverage model demo microbench validate recovery failover bench-python partitions hostile reference plots lint format install install-lib install-python \
	docs install-docs uninstall-python build-all build-tests programs-asan programs-tsan check-extras uninstall library headers clean help
.DELETE_ON_ERROR:
.SECONDARY:

-include $(shell find $(B)/obj -name '*.d' 2>/dev/null)
