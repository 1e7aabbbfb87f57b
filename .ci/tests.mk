# The targets that test. Included by the Makefile.

SECONDS ?= 30

PACKAGES_TEST  := $(PACKAGES_BUILD) g++ git libcmocka-dev python3 python3-zmq locales iproute2 util-linux mount
PACKAGES_CI    := $(PACKAGES_TEST) $(PACKAGES_ENGINES) clang clang-format libclang-rt-dev llvm spin valgrind binutils \
                  abigail-tools chromium poppler-utils clang-tidy shellcheck flake8 mypy cmake meson ninja-build mandoc \
                  openmpi-bin openssh-client openssh-server parallel etcd-client python3-gevent gunicorn pngquant

TEST_SRC := $(wildcard */test/test_*.c */test/*/test_*.c)
FUZZ_SRC := $(wildcard */test/fuzz/fuzz_*.c)
# $(call test_program,SOURCES,BUILD): monitor/test/core/test_list.c becomes BUILD/monitor/test/test_list.
test_program = $(foreach source,$(1),$(2)/$(firstword $(subst /, ,$(source)))/test/$(basename $(notdir $(source))))
# $(call tagged,TAG,BUILD): the test programs that have this tag in tests.txt.
tagged   = $(call test_program,$(filter %.c,$(shell .ci/tagged $(1))),$(2))
TESTS    := $(call test_program,$(TEST_SRC) $(FUZZ_SRC),$(B))

# A test program is linked with the support/ sources of its top-level directory. Only the harness's tests need perf.a.
$(foreach source,$(TEST_SRC) $(FUZZ_SRC),$(eval $(call test_program,$(source),$(B)): $(call object,$(source))))
$(foreach top,monitor buffer sim perf,$(eval $(filter $(B)/$(top)/%,$(TESTS)): $(call object,$(wildcard $(top)/test/support/*.c))))
$(filter $(B)/perf/%,$(TESTS)): $(B)/perf.a
$(call test_program,$(wildcard monitor/test/virtual/test_*.c),$(B)): \
	$(call objects,virtual) $(call object,$(wildcard monitor/test/virtual/simulation/*.c))
$(TESTS): $(call object,monitor/test/support/cases.c) $(SIM_ARCHIVES)
	@mkdir -p $(@D)
	$(CC) $(ALL_LDFLAGS) $(WRAPS) -o $@ $(LINKED) -lcmocka

# The linker replaces the functions that a row of tests.txt lists as wrap=NAME,...
FAILING_MALLOC := -Wl,--wrap=malloc,--wrap=calloc,--wrap=realloc,--wrap=strdup
$(call test_program,$(shell grep -l failing_malloc.h $(TEST_SRC) $(FUZZ_SRC)),$(B)): WRAPS := $(FAILING_MALLOC)
$(foreach row,$(shell sed -n 's/^\([a-z][^: ]*\):.* wrap=/\1@,/; T; s/,/,--wrap=/g; s/@/@-Wl/p' .ci/tests.txt), \
	$(eval $(call test_program,$(firstword $(subst @, ,$(row))),$(B)): WRAPS := $(lastword $(subst @, ,$(row)))))

tests: all $(TESTS)

packages-test: ## install those that the tests need
	@.ci/install-packages $(PACKAGES_TEST)

# In Debian 12, promtool is part of the package prometheus.
packages-ci:
	@.ci/install-packages $(PACKAGES_CI)
	@.ci/install-packages lib$$(py3versions -d)-testsuite
	@command -v promtool >/dev/null || .ci/install-packages $$(apt-cache pkgnames promtool | grep -x promtool || echo prometheus)

# .ci/tests.txt lists the tests that each of these targets runs.
quick: packages-test ## run the fastest tests (seconds)
	@$(MAKE) -s $(PARALLEL) $(call tagged,quick,$(B)) $(B)/monitor_server $(B)/producer_consumer $(B)/man/performance_test.1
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
FUZZERS := $(call test_program,$(FUZZ_SRC),build-fuzz)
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

lint: ## check dependencies, exported symbols, man pages and format
	@$(MAKE) $(PARALLEL) all
	@.ci/lint $(B)

format: ## format all C files with clang-format
	clang-format -i $(shell git ls-files '*.c' '*.h')

SUITE ?=
check-deb: $(if $(SUITE),,deb) ## test the Debian packages on a bare system
	@.ci/install-packages mmdebstrap iproute2
	@.ci/try-packages $(B)/deb $(SUITE)

check-fresh: ## run make bench and make check on a bare system
	@.ci/try-fresh $(SUITE)

.PHONY: tests packages-test packages-ci quick build-tests check check-extras check-long check-zeromq programs-asan programs-tsan \
	check-asan check-tsan check-valgrind mutants fuzz fuzz-coverage model lint format check-deb check-fresh
