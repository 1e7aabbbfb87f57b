"""The exit status of every subcommand that gives a verdict follows that verdict."""
import json
from pathlib import Path

from checking import folder, in_folder, unwrapped
from runner import BUILD, main, same, true
from stored_runs import read, tool, write

LOSES = "clock = virtual; faults = kill; duration = 2 s; storage = server; consumers = 4; consume_time = 50 ms"
NO_FAULT = "clock = virtual; faults = kill; fault_interval = 1 h; duration = 1 s; consume_time = 1 ms"
PLAIN = "clock = virtual; items = 20; consume_time = 1 ms"
ANY_LOSS = "; expect = jobs_lost >= 0"


def suite(name, **scenarios):
    """Write NAME.ini. Semicolons separate a scenario's keys."""
    sections = "".join(f"[scenario {title}]\n" + keys.replace("; ", "\n") + "\n" for title, keys in scenarios.items())
    Path(folder, f"{name}.ini").write_text(f"[suite]\nname = s\nrepetitions = 2\n{sections}")
    return f"{name}.ini"


def gives(verdict, code, verb, *words, output="out"):
    tool(verb, "--no-plots", "-o", output, *words, code=code)
    same(json.loads(Path(folder, output, "latest/answer.json").read_text())["verdict"], verdict, f"{verb} {words}")


def all_give(verdict, code, *options, **scenarios):
    file = suite("a", **scenarios)
    gives(verdict, code, "run", *options, file, output="whole")
    gives(verdict, code, "run", *options, "--resume", "whole/latest", output="whole")
    gives(verdict, code, "run", *options, "--against", file, file, output="pairs")
    gives(verdict, code, "merge", *options, "whole/latest")
    gives(verdict, code, "run", *options, "--shard", "1/1", file, output="shard")
    gives(verdict, code, "merge", *options, "shard/latest")
    for paths in ("whole/latest", "whole/latest"), ("pairs/latest",):
        same(json.loads(tool("compare", "--no-plots", "--format", "json", *options, *paths, code=code))["verdict"], verdict)
        tool("compare", "-o", "-", *options, *paths, code=code)
    tool("show", "whole/latest")
    tool("noise", "--pairs", "6", *options, file, code=code)
    Path(folder, "results/noise.csv").unlink()


def test_undecided_exits_with_4():
    all_give("UNDECIDED", 4, a=NO_FAULT)


def test_undecided_can_be_allowed():
    all_give("UNDECIDED", 0, "--allow-undecided", a=NO_FAULT)
    gives("UNDECIDED", 4, "run", "--allow-undecided", "--strict", "a.ini")


def test_a_comparison_with_an_unchecked_point_exits_with_4():
    old, new = suite("old", a=PLAIN, b=PLAIN + "; consumers = 2"), suite("new", a=PLAIN, b=PLAIN + "; consumers = 3")
    for options, code in ((), 4), (("--strict",), 4), (("--allow-undecided",), 0):
        gives("UNDECIDED", code, "run", *options, "--against", old, new)
    gives("PASS", 0, "run", "--strict", "--against", old, old)


def test_lost_exits_with_3_even_if_undecided_is_allowed():
    all_give("LOST", 3, "--allow-undecided", a=LOSES)


def test_an_expect_on_jobs_lost_accepts_losses():
    all_give("LOST", 0, a=LOSES + ANY_LOSS)


def test_an_unmet_expect_exits_with_3():
    all_give("FAIL", 3, a=LOSES + "; expect = jobs_lost <= 0")


def test_only_the_expect_of_a_losing_point_accepts_its_losses():
    gives("LOST", 3, "run", suite("a", a=LOSES + "; expect = audit"))
    gives("LOST", 3, "run", suite("a", a=LOSES, b=LOSES + "; producers = 2" + ANY_LOSS))
    gives("LOST", 4, "run", suite("a", a=LOSES + ANY_LOSS, b=NO_FAULT))


def test_a_merge_of_different_files_keeps_what_each_accepts():
    gives("LOST", 0, "run", suite("a", a=LOSES + ANY_LOSS), output="a")
    gives("PASS", 0, "run", suite("b", b=PLAIN), output="b")
    gives("LOST", 3, "run", suite("c", c=LOSES + "; producers = 2"), output="c")
    gives("LOST", 0, "merge", "a/latest", "b/latest")
    gives("LOST", 3, "merge", "a/latest", "c/latest")


def test_the_status_of_another_build_does_not_fail_its_runs():
    other = Path(folder, "performance_test")
    other.write_text(f'#!/bin/sh\nexec "{BUILD}/performance_test" "$@"\n')
    other.chmod(0o755)
    for keys, verdict, code in (LOSES, "LOST", 3), (LOSES + ANY_LOSS, "LOST", 0), (NO_FAULT, "UNDECIDED", 4):
        gives(verdict, code, "run", "--baseline-build", str(other), suite("a", a=keys))
        same({row["status"] for row in read("out/latest")}, {"ok"})


def test_the_answer_states_the_wait_of_the_rows():
    """The rows of a simulated run stand in for those of Redis, whose redelivery adds the lease."""
    gives("LOST", 0, "run", suite("a", a=LOSES + ANY_LOSS))
    file = suite("redis", a="engine = redis; faults = kill; duration = 2 s; ack = yes; lease = 3 s")
    Path(folder, "out/latest/resolved.ini").write_text(Path(folder, file).read_text())
    Path(folder, "plan.csv").write_text(tool("plan", "--format", "csv", file))
    point = read(".", "plan.csv")[0]["point_id"]
    write("out/latest", [row | {"point_id": point, "engine": "redis", "drain_ns": 30 * 10**9} for row in read("out/latest")])
    text = unwrapped(tool("show", "out/latest") + tool("show", "--faults", "out/latest"))
    true("waited drain = 30 s plus lease = 3 s" in text and "after waiting for 33 s" in text, text)


if __name__ == "__main__":
    main(in_folder)
