"""The rows of tests.txt, and the jobs that build and run them in each configuration."""
import contextlib
import dataclasses
import glob
import os
import re
import shlex
import subprocess
import sys
from collections.abc import Iterator
from pathlib import Path

from jobs import CPUS, Job, Lane

TEST_LIMIT_SECONDS = 800  # about twice the time of the slowest test on a busy machine
LANES = {"alone": Lane.ALONE, "patient": Lane.PATIENT, "computes": Lane.BACKGROUND}
BUILD = os.environ.get("B", "build")


@dataclasses.dataclass
class Test:
    source: str
    arguments: list[str]
    tags: list[str]
    case: str = ""  # a pattern that selects the test cases to run; empty for all cases

    @property
    def name(self) -> str:
        return " ".join([self.source + (f":{self.case}" if self.case else ""), *self.arguments])

    @property
    def needs_only_the_server(self) -> bool:
        return self.source.startswith("monitor/") and self.source.endswith(".c") and "/record/" not in self.source

    @property
    def needed_packages(self) -> set[str]:
        return {name for tag in self.tags if tag.startswith("needs=") for name in tag.removeprefix("needs=").split(",")}

    def program(self, build: str) -> str:
        """Return the path of a C test's executable: TOP/.../NAME.c is built as BUILD/TOP/test/NAME."""
        return f"{build}/{self.source.split('/')[0]}/test/{Path(self.source).stem}"

    def command(self, build: str) -> list[str]:
        if self.source.endswith(".py"):
            return [sys.executable, self.source, f"{build}/monitor_server", *self.case.removeprefix("test_").split()]
        if self.source.endswith(".sh"):
            return ["sh", self.source, build]
        return [self.program(build), *(path for word in self.arguments for path in sorted(glob.glob(word)) or [word])]

    def environment(self, tree: Path = Path.cwd()) -> dict[str, str]:
        unpacked = Path(BUILD).absolute().glob("deps/root/usr/lib/python3/dist-packages")
        directories = [*tree.glob("*/test/support"), tree / "perf/bench", *unpacked]
        return {"PYTHONPATH": ":".join(map(str, directories)), "CASES": self.case}

    def is_named(self, word: str) -> bool:
        """Whether the word is this test's file, with or without its directory and suffix, or a directory that it tests."""
        stem = self.source.rpartition(".")[0]
        return (any(f"/{path}".endswith(f"/{word}") for path in (self.source, stem))
                or any(path.startswith(word.rstrip("/") + "/") for path in (self.source, self.source.replace("/test/", "/"))))


@contextlib.contextmanager
def working_directory(path: str | Path) -> Iterator[None]:
    """Like contextlib.chdir(), which Python 3.10 lacks."""
    previous = os.getcwd()
    os.chdir(path)
    try:
        yield
    finally:
        os.chdir(previous)


def read_tests() -> list[Test]:
    rows = re.findall(r"^(\w[^\s:]*)([^:\n]*): +(.*)", Path(".ci/tests.txt").read_text(), re.M)
    return [Test(source, arguments.split(), tags.split()) for source, arguments, tags in rows]


def select(tag: str, words: list[str]) -> list[Test]:
    """The tests that have the tag, slow ones first. Words of the form NAME or NAME:CASE narrow the selection."""
    tests = sorted((test for test in read_tests() if tag in test.tags), key=lambda test: "slow" not in test.tags)
    selected = []
    for word in words:
        name, _, case = word.removeprefix("./").partition(":")
        for test in (test for test in tests if test.is_named(name)):
            if case and test.source.endswith(".sh"):
                sys.exit(f"run-tests: {test.source} has no cases to select; omit \":{case}\"")
            selected.append(dataclasses.replace(test, case=case))
    return selected if words else tests


@dataclasses.dataclass
class Configuration:
    sanitizer: str = ""
    build: str = BUILD
    environment: dict[str, str] = dataclasses.field(default_factory=dict)
    wrapper: str = ""
    targets: tuple[str, ...] = ()  # additional make targets
    flags: str = ""  # if not empty, these replace the default CFLAGS


LOCALES = {"LOCPATH": os.path.abspath(f"{BUILD}/locale")}
POLISH = Configuration(environment=LOCALES | {"LC_ALL": "pl_PL.UTF-8"}, targets=("locale",))
# A configuration runs the tests that are tagged with its name in tests.txt. Do not set LOCPATH with AddressSanitizer: glibc never
# frees its copy of the value, which is reported as a leak.
CONFIGURATIONS = {
    "check": Configuration(environment=LOCALES | {"DMONITOR_TEST_OMIT_SLOW": "1"}, targets=("optional-locale",)),
    "quick": Configuration(),
    "extras": Configuration(targets=("optional-guest", "optional-actionlint", "planted-server")),
    "long": POLISH,
    "locale": POLISH,
    "zeromq": Configuration(environment={"WAY": "zeromq+"}),
    "valgrind": Configuration(wrapper="valgrind -q --error-exitcode=99 --leak-check=full --errors-for-leak-kinds=definite "
                                      "--child-silent-after-fork=yes --suppressions=.ci/valgrind.supp"),
    "asan": Configuration("address,undefined", "build-asan"),
    "gate": Configuration("address", "build-gate", flags="-O0 -g1 -Wno-format-truncation"),  # builds in 40 % of asan's time
    "tsan": Configuration("thread", "build-tsan",
                          {"TSAN_OPTIONS": f"suppressions={os.path.abspath('.ci/tsan.supp')} halt_on_error=1 die_after_fork=0"}),
}


def make(name: str, *words: str, after: list[Job]) -> Job:
    # If make started this script, pass its MAKEFLAGS on, but without the job server, whose descriptors are not inherited.
    flags = re.sub(r"(^| )(-j\d*|--jobserver\S*)", "", os.environ.get("MAKEFLAGS", ""))
    return Job(name, ["make", "-s", f"-j{CPUS}", *words], Lane.BACKGROUND, after, {"MAKEFLAGS": flags})


def build_jobs(configuration: Configuration, targets: list[str], tests: list[Test], after: list[Job]) -> tuple[Job, Job]:
    """Return two jobs: one builds the programs, the other the C tests. They are separate so that the Python tests that must run
    alone can start before the C tests are built."""
    build = configuration.build
    settings = {"B": build, "SANITIZE": configuration.sanitizer, "CFLAGS": configuration.flags}
    variables = [f"{name}={value}" for name, value in settings.items() if value]
    programs = [f"{build}/monitor_server"] if all(test.needs_only_the_server for test in tests) else ["all"]
    first = make(f"{build}: programs", *variables, *programs, *targets, "git-index", after=after)
    programs += [test.program(build) for test in tests if test.source.endswith(".c")]
    second = make(f"{build}: tests", *variables, *programs, after=[first])
    first.silent_cases = second.silent_cases = 0
    return first, second


def missing_packages(tests: list[Test]) -> set[str]:
    """Return the packages that the tests need, and that this machine lacks. The Makefile passes its compiler in COMPILER."""
    names = " ".join({name for test in tests for name in test.needed_packages})
    compiler = shlex.split(os.environ.get("COMPILER", "gcc"))
    return set(subprocess.check_output(["sh", ".ci/missing-packages", names, *compiler], text=True).split()) if names else set()


def skipping_job(test: Test, packages: set[str]) -> Job:
    return Job(test.name, ["printf", "skipped: %s, which needs %s\\n0 passed, 0 failed, 1 skipped\\n", test.name,
                           " and ".join(sorted(packages))])


def test_jobs(names: list[str], words: list[str], after: list[Job]) -> list[Job]:
    """The builds and tests of these configurations, narrowed by `words`. The builds wait for the jobs in `after`, which install
    all packages. Without such jobs, a test that needs a missing package is skipped."""
    selected = {name: select(name, words) for name in names}
    missing = set() if after else missing_packages([test for tests in selected.values() for test in tests])
    for word in words:
        if not any(select(name, [word]) for name in names):
            others = sorted({tag for tag in CONFIGURATIONS if select(tag, [word])})
            sys.exit(f"run-tests: \"{word}\" is not a test or directory with the tag {' or '.join(names)} in .ci/tests.txt"
                     + (f"; it has the tags {', '.join(others)}" if others else ""))
    builds: dict[str, tuple[Job, Job]] = {}
    slow: list[Job] = []
    fast: list[Job] = []
    for name, tests in selected.items():
        configuration = CONFIGURATIONS[name]
        build = configuration.build
        if build not in builds:
            sharing = [other for other in names if CONFIGURATIONS[other].build == build]
            builds[build] = build_jobs(configuration, [target for other in sharing for target in CONFIGURATIONS[other].targets],
                                       [test for other in sharing for test in selected[other]], after)
        for test in tests:
            if lacking := test.needed_packages & missing:
                fast.append(skipping_job(test, lacking))
                continue
            lane = next((LANES[tag] for tag in test.tags if tag in LANES), Lane.SHARED)
            early = lane is Lane.ALONE and test.source.endswith(".py")
            (slow if "slow" in test.tags else fast).append(Job(
                test.name if len(names) == 1 else f"{name}: {test.name}", [*configuration.wrapper.split(), *test.command(build)],
                lane, [builds[build][0 if early else 1]], test.environment() | configuration.environment,
                Job.limit_seconds if lane is Lane.BACKGROUND else TEST_LIMIT_SECONDS, has_cases="/fuzz_" not in test.source))
        if name == "asan" and not words:
            # The tests of the benchmark's timed workloads check statistics, and are not run with AddressSanitizer. Run a short
            # benchmark instead, so that the sanitizer still covers that code.
            slow.append(Job(f"{name}: configs/smoke-windows.ini",
                            f"{build}/performance_test run --no-plots -o {build}/results configs/smoke-windows.ini".split(),
                            Lane.ALONE, [builds[build][0]], limit_seconds=TEST_LIMIT_SECONDS))
    return [*(job for pair in builds.values() for job in pair), *slow, *fast]
