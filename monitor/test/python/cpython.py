"""Runs tests from CPython's test suite as cases of the runner."""
import os
import sys
import unittest

from runner import Failure, Skip, main


def skip_all(*patterns):
    """Report each of `patterns` as a skipped case. The real test names are unknown while CPython's suite is not installed."""
    def missing(_):
        raise Skip(f"libpython3.{sys.version_info.minor}-testsuite is not installed")

    main(missing, dict.fromkeys(patterns))


def name_of(test):
    return f"{type(test).__name__}.{test._testMethodName.removeprefix('test_')}"


def run(test, server):
    os.environ["DMONITOR_SERVER"] = server.ipc
    result = unittest.TestSuite([test]).run(unittest.TestResult())
    if not result.wasSuccessful():
        raise Failure("\n".join(text for _, text in result.errors + result.failures))
    if result.skipped:
        raise Skip(result.skipped[0][1])
