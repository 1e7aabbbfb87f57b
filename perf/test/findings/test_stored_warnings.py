"""Tests that the warnings which affect an answer stay with its results."""
import json
from pathlib import Path

from checking import execute, folder, in_folder, unwrapped
from runner import main, same, true

DEFAULTS = "[defaults]\nclock = virtual\nduration = 20 ms\nwarmup_time = 0\nrepetitions = 1\n"
LATEST = Path(folder, "results/latest")


def stored(text, *options):
    """Run the scenarios, and return the kind and the first word of each finding about something ignored."""
    Path(folder, "s.ini").write_text(DEFAULTS + text)
    done = execute("run", "--no-plots", "--allow-undecided", "s.ini", *options)
    same(done.returncode, 0, done.stderr)
    findings = json.loads((LATEST / "answer.json").read_text())["findings"]
    return [(finding["kind"], finding["text"].split()[0]) for finding in findings if " is ignored" in finding["text"]]


def test_every_output_names_an_ignored_swept_key():
    same(stored("[scenario a]\nhold_time = 1 ms, 10 ms\n"), [("answer", "hold_time")])
    execute("report", str(LATEST))
    for text in execute("show").stdout, (LATEST / "report.html").read_text():
        true("hold_time is ignored" in unwrapped(text), text)


def test_other_ignored_settings_are_caveats():
    same(stored("[scenario a]\nmode = closed\nrate = 5/s\n"), [("caveat", "rate")])
    same(stored("[scenario a]\n", "--set", "jitter=1 ms"), [("caveat", "jitter")])
    same(stored("[scenario a]\nlend = yes\nrtt = 1 ms\ntenure = 10 us\n"), [("caveat", "tenure")])


def test_a_default_that_the_harness_changed_is_not_a_setting():
    Path(folder, "log.csv").write_text("time\n2026-01-01T00:00:00.000Z\n2026-01-01T00:00:00.010Z\n")
    same(stored("[scenario a]\ntrace = log.csv\ntrace_time = time\nfaults = kill\n"), [])


def test_a_key_that_another_key_refers_to_is_used():
    same(stored("[scenario a]\nhold_time = 1 ms, 2 ms\nconsume_time = @hold_time\n"), [])


def test_a_key_that_another_scenario_uses_is_named_only_if_it_makes_points():
    scenarios = "[scenario buffer]\n[scenario lock]\nworkload = lock\n"
    for options in (), ("--scenario", "lock"):
        same(stored("consumers = 1, 2\ncapacity = 5\n" + scenarios, *options), [])
    shared = "lease = 1 s, 2 s\n[scenario a]\n[scenario b]\nclock = real\nengine = null\n"
    for options in (), ("--scenario", "b"):
        same(stored(shared, *options), [("answer", "lease")])


if __name__ == "__main__":
    main(in_folder)
