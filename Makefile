# Everything is built, tested, measured and installed from here. `make help` lists the targets.

B        ?= build
PREFIX   ?= /usr/local
LIBDIR   ?= lib
ENGINEDIR ?= share/dmonitor/engines
DESTDIR  ?=
CC       := $(if $(filter default,$(origin CC)),gcc,$(CC))
CFLAGS   ?= -O2 -g
SANITIZE ?=
CONFIG   ?= configs/original.ini configs/waiting.ini
SECONDS  ?= 30

$(if $(word 2,$(B)),$(error make takes no space in the name of the build folder: B=$(B)))

VERSION := $(shell sed -n 's/^\#define DMONITOR_VERSION "\(.*\)"/\1/p' monitor/dmonitor.h)

# Names that both Debian 12 and 13 have.
PACKAGES_LIB   := gcc libc6-dev make pkg-config libzmq3-dev libcjson-dev uthash-dev
PACKAGES_BUILD := $(PACKAGES_LIB) libcsv-dev libbsd-dev libgsl-dev libsqlite3-dev gnuplot-nox
PACKAGES_TEST  := $(PACKAGES_BUILD) g++ git libcmocka-dev python3 python3-zmq locales iproute2 util-linux
# The systems that the harness's engines are about: their servers, and what workers talk to them with.
PACKAGES_WORKERS := libhiredis-dev libpq-dev libzookeeper-mt-dev libcurl4-openssl-dev libnghttp2-dev python3-dev
PACKAGES_ENGINES := redis-server postgresql zookeeper etcd-server nats-server $(PACKAGES_WORKERS)
PACKAGES_DEB   := $(PACKAGES_BUILD) $(PACKAGES_WORKERS) build-essential debhelper dh-python lintian
PACKAGES_CI    := $(PACKAGES_TEST) $(PACKAGES_ENGINES) clang clang-format libclang-rt-dev llvm spin valgrind binutils \
                  abigail-tools chromium poppler-utils clang-tidy shellcheck flake8 mypy cmake meson ninja-build mandoc \
                  openmpi-bin openssh-client openssh-server parallel

WARNINGS   := -Wall -Wextra -Wshadow -Wconversion -Wstrict-prototypes -Wmissing-prototypes \
              -Wformat=2 -Wvla -Wundef -Wcast-qual -Wwrite-strings
# uthash: an insertion for which memory runs out leaves hh.tbl NULL in the element, and does not end the process.
ALL_CFLAGS := -std=c11 -D_GNU_SOURCE -DHASH_NONFATAL_OOM=1 -DPREFIX='"$(PREFIX)"' $(WARNINGS) -fPIC -fvisibility=hidden -pthread -MMD -MP \
              $(if $(CI),-Werror) $(if $(SANITIZE),-fsanitize=$(SANITIZE) -fno-sanitize-recover=all \
              -fno-omit-frame-pointer) $(CPPFLAGS) $(CFLAGS)
ALL_LDFLAGS := -pthread $(if $(SANITIZE),-fsanitize=$(SANITIZE)) $(LDFLAGS)

LIBS       := -Wl,--as-needed -lzmq -lcjson -lsqlite3 -lcsv -lgsl -lgslcblas -lm -lrt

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
JOURNALS   := $(if $(filter etcd,$(ENGINES)),journal_etcd)

# What each archive is made of. The server and the programs are linked from them.
LIB_SRC    := $(wildcard monitor/client/*.c monitor/wire/*.c) monitor/clock.c
SERVER_SRC := $(filter-out %/monitor_server.c %/monitor_check.c, \
              $(wildcard $(addsuffix /*.c,$(addprefix monitor/,core record server check)))) monitor/descriptors.c monitor/own_file.c monitor/standard_output.c
BUFFER_SRC := $(wildcard buffer/*.c)
SYNC_SRC   := $(wildcard monitor/sync/*.c)
CLASSIC_SRC := $(addprefix sim/classics/,dining_philosophers.c readers_writers.c sleeping_barber.c \
              cyclic_barrier.c countdown_latch.c counting_semaphore.c work_queue.c first_steps.c)
SIM_SRC    := $(filter-out sim/producer_consumer.c $(CLASSIC_SRC),$(wildcard sim/*.c sim/classics/*.c))
PERF_SRC   := $(filter-out perf/performance_test.c perf/test/% $(ENGINE_SRC),$(wildcard perf/*.c perf/*/*.c))
TEST_SRC   := $(wildcard */test/test_*.c)
FUZZ_SRC   := $(wildcard */test/fuzz_*.c)
BENCH_SRC  := $(wildcard */test/benchmark_*.c)
SUPPORT_SRC := $(filter-out $(TEST_SRC) $(FUZZ_SRC) $(BENCH_SRC),$(wildcard */test/*.c))

object    = $(patsubst %.c,$(B)/obj/%.o,$(1))
ARCHIVES := $(B)/perf.a $(B)/sim.a $(B)/buffer.a $(B)/server.a $(B)/libdmonitor.a
PROGRAMS := $(B)/monitor_server $(B)/monitor_check $(B)/dmonitor $(B)/producer_consumer $(B)/performance_test \
            $(B)/microbenchmark $(B)/recovery $(B)/echo_server
CLASSICS := $(patsubst sim/%.c,$(B)/%,$(CLASSIC_SRC))
TESTS    := $(patsubst %.c,$(B)/%,$(TEST_SRC))
REPLAYS  := $(patsubst %.c,$(B)/%,$(FUZZ_SRC))
SCRIPTS  := $(wildcard */test/test_*.py */test/test_*.sh)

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

$(B)/engines/etcd.so: $(call object,monitor/etcd/etcd_http.c)
$(B)/engines/journal_etcd.so: $(call object,$(wildcard monitor/etcd/*.c)) $(ARCHIVES)
	@mkdir -p $(@D)
	$(CC) -shared $(ALL_LDFLAGS) -o $@ $(filter %.o,$^) $(ARCHIVES) $(LIBS) $(shell pkg-config --libs libcurl)

# Programs under test ask malloc through a wrapper that can fail on purpose.
FAILING_MALLOC := -Wl,--wrap=malloc,--wrap=calloc,--wrap=realloc,--wrap=strdup
$(patsubst %.c,$(B)/%,$(shell grep -l failing_malloc.h */test/*.c)): TEST_LDFLAGS := $(FAILING_MALLOC)

# The lease of one ends between two looks at the clock.
$(B)/monitor/test/test_faults: TEST_LDFLAGS := -Wl,--wrap=dmonitor_clock_now_ns

# The process has no thread left.
$(B)/monitor/test/test_connecting: TEST_LDFLAGS := -Wl,--wrap=dmonitor_thread_start

# An exit is not confirmed.
$(B)/monitor/test/test_semaphore: TEST_LDFLAGS := -Wl,--wrap=dmonitor_exit

# Who is killed at each call of the library's has them counted.
$(B)/buffer/test/test_killed: TEST_LDFLAGS := $(foreach call,open enter enter_for exit wait_for signal \
	broadcast set get latest_token,-Wl,--wrap=dmonitor_$(call))

# The simulation puts a network, a clock and a keeper of its own in the place of the library's.
$(B)/monitor/test/test_simulation $(B)/monitor/test/test_promptness: $(call object,$(wildcard monitor/test/simulation/*.c))

tests: all $(TESTS) $(REPLAYS)

packages: ## install the Debian packages that building and measuring need
	@.ci/install-packages $(PACKAGES_BUILD)

packages-lib: ## those that the library alone needs
	@.ci/install-packages $(PACKAGES_LIB)

packages-test: ## and those that tests need; the tests' targets do so themselves
	@.ci/install-packages $(PACKAGES_TEST)

packages-ci:
	@.ci/install-packages $(PACKAGES_CI)
	@.ci/install-packages lib$$(py3versions -d)-testsuite

# The main job, from a fresh clone.
bench: packages ## run CONFIG (default: the original's scenarios), leave CSV and charts
	@$(MAKE) --no-print-directory all
	$(B)/performance_test run $(CONFIG)

engines: packages ## the same work on Redis, PostgreSQL, ZooKeeper, etcd and others, side by side
	@.ci/install-packages $(PACKAGES_ENGINES) $(shell apt-cache pkgnames valkey-server 2>/dev/null | grep -x valkey-server)
	@$(MAKE) --no-print-directory all
	$(B)/performance_test run configs/engines.ini

# Tests that start no process, less those that are slow all the same; a short storm; and on a real server the
# library's variables and the demo in each of its ways.
PROCESSES := (live|variables|program|workers|server_process|one_run|gnuplot)\.h"| fork|support_run|support_start
QUICK := $(filter-out %/test_storm %/test_comparison %/test_chart_open, \
         $(patsubst %.c,$(B)/%,$(shell grep -LE '$(PROCESSES)' */test/test_*.c)))
quick: packages-test ## after a small change: what fails most often, in seconds
	@$(MAKE) -s -j2 $(QUICK) $(addprefix $(B)/,monitor_server producer_consumer \
		monitor/test/test_storm monitor/test/test_variables sim/test/test_live)
	@.ci/run-tests $(B) $(B)/monitor/test/test_variables "$(B)/sim/test/test_live demo_*" \
		"$(B)/monitor/test/test_storm 1 500" $(QUICK)

# Scripts come first: among them are the longest tests, of which none is to run alone at the end.
check: packages-test ## run all tests, in minutes
	@$(MAKE) --no-print-directory -j2 tests
	@B=$(B) .ci/check $(SCRIPTS) $(TESTS)

# In a locale that writes a comma for the decimal point. What is slow, and neither reads nor prints a fraction, has
# nothing new to say there; nor has what speaks Polish by itself.
AGAIN = $(filter-out $(addprefix %/test_,builds.sh classics classics_edited.py classics_killed.py classics_parts classics_patient.py \
        engines.py etcd.py faults hostile.py hosts.py join.py joined.py joined_hosts.py kill_storm killed kills launchers.sh locale.py memory pip.sh python_suites.py \
        simulation storm window),$(SCRIPTS) $(TESTS))
check-long: packages-test ## what takes minutes more: long storms, and most tests again in a Polish locale
	@$(MAKE) --no-print-directory -j2 tests
	@.ci/make-locale $(B)/locale || { echo "pl_PL.UTF-8 cannot be made here (package locales)"; exit 1; }
	@LOCPATH=$(abspath $(B)/locale) LC_ALL=pl_PL.UTF-8 .ci/run-tests $(B) \
		"$(B)/monitor/test/test_simulation 1 1000" "$(B)/monitor/test/test_simulation 1001 1000" \
		"$(B)/monitor/test/test_storm 1 10000" $(AGAIN)

check-zeromq: packages-test ## the live tests of server and library over their second way, libzmq
	@$(MAKE) --no-print-directory -j2 tests
	@WAY=zeromq+ .ci/run-tests $(B) $(addprefix $(B)/monitor/test/test_,live loans kills variables resume faults threads restart \
		silence) $(addprefix monitor/test/test_,clients.py variables.py hostile.py)

# Those with the package for Python: a sanitizer has to be there before the library is.
OF_PYTHON := %/test_python.py %/test_python_suites.py %/test_pip.sh %/test_operator.py %/test_keys.py %/test_journal.py %/test_etcd.py
check-asan: packages-test ## all tests, built with the address and undefined-behaviour sanitizers
	@$(MAKE) --no-print-directory -j2 B=build-asan SANITIZE=address,undefined tests
	@B=build-asan JOBS=2 .ci/check $(filter-out %/test_install.sh %/test_builds.sh %/test_launchers.sh %/test_engines.py $(OF_PYTHON) \
		$(addprefix %/test_classics_,edited.py killed.py patient.py),$(SCRIPTS)) $(patsubst $(B)/%,build-asan/%,$(TESTS))

THREADED := test_connecting test_faults test_kills test_live test_loans test_restart test_resume test_silence test_threads
check-tsan: packages-test ## the threads of library and server, built with the thread sanitizer
	@$(MAKE) --no-print-directory -j2 B=build-tsan SANITIZE=thread \
		build-tsan/monitor_server $(addprefix build-tsan/monitor/test/,$(THREADED))
	@TSAN_OPTIONS="suppressions=$(CURDIR)/.ci/tsan.supp halt_on_error=1 die_after_fork=0" .ci/run-tests build-tsan \
		$(addprefix build-tsan/monitor/test/,$(THREADED))

check-valgrind: packages-test ## the tests of the library and the buffer under valgrind
	@.ci/install-packages valgrind
	@$(MAKE) --no-print-directory -j2 tests
	@WRAPPER="valgrind -q --error-exitcode=99 --leak-check=full --errors-for-leak-kinds=definite \
		--child-silent-after-fork=yes --suppressions=.ci/valgrind.supp" \
		.ci/run-tests $(B) $(addprefix $(B)/monitor/test/,test_stories test_wire test_counts test_threads) \
		$(B)/buffer/test/test_live

mutants: packages-test ## show that the suite notices each fault of monitor/test/mutants.txt
	@.ci/mutants

# Fuzzers are built by clang, and all of the code with them, because it must be instrumented.
FUZZERS := $(patsubst %.c,build-fuzz/%,$(FUZZ_SRC))
fuzz: packages-ci ## fuzz wire, core and the scenario reader for SECONDS each
	@$(MAKE) --no-print-directory -j2 B=build-fuzz CC=clang CFLAGS="-g -O1 -DDMONITOR_LIBFUZZER" \
		SANITIZE=fuzzer-no-link,address,undefined LDFLAGS=-fsanitize=fuzzer $(FUZZERS)
	@for target in $(FUZZ_SRC); do \
		name=$${target##*/fuzz_}; name=$${name%.c}; corpus=$${target%/*}/corpus/$$name; \
		mkdir -p $(B)/fuzz/$$name; echo "fuzz: $$name"; \
		build-fuzz/$${target%.c} $$(ls $${target%.c}.dict 2>/dev/null | sed s/^/-dict=/) \
			-max_total_time=$(SECONDS) -artifact_prefix=$(B)/ $(B)/fuzz/$$name $$corpus \
			>$(B)/fuzz_$$name.log 2>&1 || { tail -n 40 $(B)/fuzz_$$name.log; exit 1; }; \
		tail -n 1 $(B)/fuzz_$$name.log; \
	done

# How much of wire and core the fuzzers reach: with the kept corpora, and what `make fuzz` found.
# NDEBUG: utlist.h's assertions would leave the lines behind them uncounted.
# Neither endpoint.c, nor keys.c, nor bytes.c reads what a peer sends.
COVERED := $(filter-out %/endpoint.c %/keys.c %/bytes.c,$(wildcard monitor/wire/*.c monitor/core/*.c))
fuzz-coverage: packages-ci ## which lines of wire and core the fuzzers reach; fails below 95 %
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

model: packages-ci ## let Spin look at every state of a model of monitor, clients and a failing network
	@monitor/proof/check.sh $(B)/model

demo: packages ## run the demo: producers, consumers and a buffer that fills and empties
	@$(MAKE) --no-print-directory all
	$(B)/producer_consumer

microbench: packages-test ## what an enter, a signal, a put costs: in ZeroMQ round trips, over libzmq, on Redis
	@.ci/install-packages redis-server libhiredis-dev
	@$(MAKE) --no-print-directory all $(patsubst %.c,$(B)/%,$(BENCH_SRC))
	$(B)/microbenchmark
	$(B)/performance_test run configs/links.ini
	$(B)/monitor/test/benchmark_core
	$(B)/perf/test/benchmark_instrument

recovery: packages ## how long until the others go on after somebody was killed, next to pthreads
	@$(MAKE) --no-print-directory all
	$(B)/recovery

failover: packages ## how long nobody goes on after a server was killed, next to etcd and ZooKeeper
	@.ci/install-packages etcd-server etcd-client zookeeper python3-kazoo libcurl4-openssl-dev libnghttp2-dev
	@$(MAKE) --no-print-directory all
	/usr/bin/python3 perf/test/benchmarks/failover.py $(B)

hostile: packages-test ## what honest clients keep of their throughput while others attack the server
	@$(MAKE) --no-print-directory all $(B)/monitor/test/benchmark_hostile
	$(B)/monitor/test/benchmark_hostile

plots: packages ## redraw the gallery, and the table in docs/systems.md, from results/reference
	@$(MAKE) --no-print-directory all
	@for suite in results/reference/*/; do \
		$(B)/performance_test plot "$$suite" -o plots/$$(basename $$suite) || exit 1; \
	done
	@$(B)/performance_test show --systems --format md results/reference/engines | .ci/insert-block docs/systems.md systems

lint: ## check who includes what, what pure objects call, and the layout
	@$(MAKE) --no-print-directory all
	@.ci/lint $(B)

format: ## lay all C files out by .clang-format
	clang-format -i $(shell git ls-files '*.c' '*.h')

INSTALLED := $(DESTDIR)$(PREFIX)
HEADERS   := monitor/dmonitor.h monitor/dmonitor_sync.h monitor/dmonitor.hpp buffer/bounded_buffer.h
CMAKE_FILES = $(INSTALLED)/$(LIBDIR)/cmake/dmonitor

# For programs that are built together with the library. CMake and meson ask for the headers first, when they look at
# what is installed.
library: headers $(B)/libdmonitor.a ## build the library alone; its headers are in build/include

headers: $(addprefix $(B)/include/,$(notdir $(HEADERS)))
	@missing=$$(for need in zmq.h=libzmq3-dev cjson/cJSON.h=libcjson-dev uthash.h=uthash-dev; do \
		echo "#include <$${need%=*}>" | $(CC) $(CFLAGS) -E -xc - >/dev/null 2>&1 || echo "$${need#*=}"; done); \
	[ -z "$$missing" ] || { echo "The library of dmonitor needs what is not here. On Debian:" \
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
OR_SAY_HOW = || { echo 'Nothing can be installed below $(INSTALLED). As root: sudo make $@; in a place of your own:' \
	"make $@ PREFIX=$$HOME/.local" >&2; exit 1; }

install: all ## install below PREFIX (default /usr/local), inside DESTDIR
	install -d '$(INSTALLED)/bin' $(patsubst %,'$(INSTALLED)/%',share/dmonitor/plots share/dmonitor/configs $(ENGINEDIR)) \
		$(OR_SAY_HOW)
	install -m 755 $(B)/monitor_server $(B)/monitor_check $(B)/dmonitor $(B)/producer_consumer $(B)/performance_test \
		'$(INSTALLED)/bin'
	install -m 755 $(B)/echo_server perf/engines/servers/*.py $(wildcard $(B)/engines/*.so) \
		'$(INSTALLED)/$(ENGINEDIR)'
	install -m 644 plots/*.gp plots/*.css '$(INSTALLED)/share/dmonitor/plots'
	install -m 644 configs/*.ini '$(INSTALLED)/share/dmonitor/configs'
	install -D -m 644 monitor/operator/dmonitor.completion '$(INSTALLED)/share/bash-completion/completions/dmonitor'
	for page in $(MAN_PAGES); do install -D -m 644 $$page "$(INSTALLED)/share/man/man$${page##*.}/$${page##*/}" || exit 1; done
	@$(MAKE) --no-print-directory install-lib

# The loader finds the library once ldconfig has seen it; where ldconfig does not look, programs need to be told.
# dmonitor.pc names no other .pc file: libzmq's asks for more, with --static, than Debian installs with it.
install-lib: $(B)/libdmonitor.a $(B)/libdmonitor.so $(LIBRARY_PAGES) ## install the library and its headers alone
	install -d '$(INSTALLED)/include' '$(INSTALLED)/$(LIBDIR)/pkgconfig' $(OR_SAY_HOW)
	install -m 644 $(HEADERS) '$(INSTALLED)/include'
	sed -i 's|"../monitor/dmonitor.h"|"dmonitor.h"|' '$(INSTALLED)/include/bounded_buffer.h'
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

# Debian's Python looks in /usr/lib/python3/dist-packages, and others in site-packages of their own.
PYTHONDIR ?= $(shell /usr/bin/python3 -c 'import sysconfig; print(sysconfig.get_path("purelib"))')
install-python: ## install the package for Python in PYTHONDIR, where the system's Python looks
	install -d '$(DESTDIR)$(PYTHONDIR)/dmonitor'
	install -m 644 $(PYTHON_SRC) '$(DESTDIR)$(PYTHONDIR)/dmonitor'

uninstall: ## remove what install put there
	rm -f $(patsubst %,'$(INSTALLED)'/%,bin/monitor_server bin/monitor_check bin/dmonitor bin/producer_consumer bin/performance_test \
		$(addprefix $(ENGINEDIR)/,echo_server $(notdir $(wildcard perf/engines/servers/*.py)) $(OTHERS:=.so) zookeeper.so journal_etcd.so) \
		$(addprefix include/,$(notdir $(HEADERS))) $(LIBDIR)/libdmonitor.* $(LIBDIR)/pkgconfig/dmonitor.pc \
		$(foreach page,$(MAN_PAGES),share/man/man$(patsubst .%,%,$(suffix $(page)))/$(notdir $(page))) \
		$(addprefix share/man/man3/,$(notdir $(LIBRARY_PAGES)) dmonitor_* DMONITOR_* bounded_buffer_*))
	rm -f '$(INSTALLED)/share/bash-completion/completions/dmonitor'
	rm -rf '$(INSTALLED)/share/dmonitor' '$(CMAKE_FILES)'

clean: ## remove what was built
	rm -rf build build-asan build-clang build-fuzz build-tsan

deb: ## build Debian packages into build/deb/
	@.ci/install-packages $(PACKAGES_DEB)
	@.ci/make-deb $(B)/deb
	@printf '%s\n' '' 'To install them:' '	sudo apt install $(abspath $(B)/deb)/*.deb'

SUITE ?=
check-deb: $(if $(SUITE),,deb) ## use them on a bare Debian, the same or another (SUITE=trixie)
	@.ci/install-packages mmdebstrap iproute2
	@.ci/try-packages $(B)/deb $(SUITE)
.PHONY: deb check-deb

help: ## print this list
	@sed -n 's/^\([a-z-]*\):.*## \(.*\)/\1\t\2/p' $(firstword $(MAKEFILE_LIST)) | expand -t 18
	@echo
	@echo "Tests run as any user, who installs packages by sudo. Root, where it may make network and mount namespaces,"
	@echo "has them all (in a container: --privileged); what cannot be run is skipped by name."
	@echo
	@echo "Variables: CC, CFLAGS, CONFIG (scenario files), PREFIX, DESTDIR, SECONDS, SANITIZE, B (build folder)"

.PHONY: all tests packages packages-lib packages-test packages-ci bench engines quick check check-long check-zeromq check-asan check-tsan check-valgrind \
	mutants fuzz fuzz-coverage model demo microbench recovery failover hostile plots lint format install install-lib install-python \
	uninstall library headers clean help
.DELETE_ON_ERROR:
.SECONDARY:

-include $(shell find $(B)/obj -name '*.d' 2>/dev/null)
