#!/usr/bin/python3
"""The table and the chart of lost and repeated jobs.

Most tests rewrite the rows of one simulated run, so that they need no other system and have exact counts."""
import csv
import html
import json
import os
import pathlib
import re
import xml.etree.ElementTree as tree

from checking import execute, folder, in_folder
import external_runs
from runner import main, same, true

RESULTS = "performance_results_distributed.csv"
CAVEATS = "Zero losses prove nothing about rare cases, and a killed process is not a power failure."
SCENARIO = """[suite]
repetitions = 1
[scenario a]
clock = virtual
storage = server
mode = open
arrival = constant
rate = 20/s
consume_time = 40 ms
duration = 2 s
faults = kill
expect = jobs_lost >= 0
"""
simulated_row = {}


def succeed(*arguments):
    done = execute(*arguments)
    same(done.returncode, 0, done.stdout + done.stderr)
    return done.stdout


def run(*options, scenario=SCENARIO):
    pathlib.Path(folder, "a.ini").write_text(scenario)
    return succeed("run", "-o", "out", *options, "a.ini")


def cell(scenario, engine, faults, lost=0, repeated=0, **others):
    """The columns of one run, which had 10 faults."""
    return {"scenario": scenario, "engine": engine, "faults": faults, "jobs_lost": lost, "jobs_repeated": repeated,
            "faults_done": 10} | others


def write(*runs, without=()):
    if not simulated_row:
        run("--no-plots")
        with open(pathlib.Path(folder, "out/latest", RESULTS), newline="") as file:
            simulated_row.update(next(csv.DictReader(file)), clock="real")
    results = "jobs_lost", "jobs_repeated", "status", "status_reason"
    with open(pathlib.Path(folder, "edited.csv"), "w", newline="") as file:
        writer = csv.DictWriter(file, [name for name in simulated_row | runs[0] if name not in without], extrasaction="ignore")
        writer.writeheader()
        for number, cells in enumerate(runs):
            point = "-".join(str(value) for name, value in cells.items() if name not in results)
            writer.writerow(simulated_row | cells | {"point_id": point, "run_id": f"run{number}", "repetition": number})
    return "edited.csv"


def grid(path):
    lines = [line for line in succeed("show", "--faults", "--format", "md", path).splitlines() if line.startswith("|")]
    return [[text.strip() for text in line.strip("|").split("|")] for line in lines[:1] + lines[2:]]


def chart_texts(path):
    done = execute("plot", "--chart", "jobs", "--format", "svg", "-o", "charts", path)
    true(done.returncode == 0 and "warning" not in done.stdout + done.stderr, done.stdout + done.stderr)
    elements = tree.parse(pathlib.Path(folder, "charts/jobs.svg")).iter("{http://www.w3.org/2000/svg}text")
    return ["".join(element.itertext()).strip() for element in elements]


def mixed():
    return write(cell("list", "redis", "kill", 3), cell("list", "redis", "kill", 4, 1), cell("list", "redis", "cut"),
                 cell("list", "redis", "cut", 99, status="failed"), cell("list", "redis", "none", "", ""),
                 cell("stream", "redis", "kill", 0, 2, ack="yes"), cell("stream", "redis", "cut", status="failed", ack="yes"),
                 cell("nats", "nats", "cut", status="not supported", status_reason="nats is not installed"))


def test_a_row_keeps_the_name_that_its_other_scenarios_extend():
    _, row = grid(write(cell("list", "redis", "kill"), cell("list-freezes", "redis", "freeze")))
    true(row[0].startswith("list"), row)


def test_repetitions_are_summed_and_missing_results_are_not_zeros():
    same(grid(mixed()), [["configuration", "kill", "cut"],
                         ["list, redis", "7 / 1 (20)", "0 / 0 (10), 1 run failed"],
                         ["stream, redis, ack=yes", "0 / 2 (10)", "failed"],
                         ["nats", "-", "not supported"]])
    text = " ".join(succeed("show", "--faults", "edited.csv").split())
    true(text.count(CAVEATS) == 1 and "nats is not installed" in text and "FAIL list, cut (1 of 2 runs)" in text, text)
    rows = json.loads(succeed("show", "--faults", "--format", "json", "edited.csv"))
    same([(row["status"], row["runs_failed"], row["faults_done"], row["jobs_lost"], row["jobs_repeated"]) for row in rows],
         [("ok", 0, 20, 7, 1), ("ok", 1, 10, 0, 0), ("ok", 0, 10, 0, 2), ("failed", 1, None, None, None),
          ("not supported", 0, None, None, None)])


def test_a_pass_states_the_loss_rate_that_it_rules_out():
    def answer(*interrupted, without=()):
        runs = [cell(f"s{i}", "redis", "kill", faults_done=5000, faults_on_jobs=count) for i, count in enumerate(interrupted)]
        return " ".join(succeed("show", write(*runs, without=without)).split())

    for counts in [1], [20], [3000], [300, 7, 0]:
        fewest, text = min(count for count in counts if count), answer(*counts)
        bound = float(re.search(r"at most ([\d.]+) % of such", text)[1]) / 100
        true((1 - bound) ** fewest <= 0.050001 < (1 - 0.9 * bound) ** fewest and f" {sum(counts)} interrupted" in text, text)
        same("excludes 1 point at which no job was interrupted (s2" in text, 0 in counts, text)
    true("is untested. All consumers still took jobs" in answer(0), answer(0))
    true("interrupt" not in answer(5, without=["faults_on_jobs"]), "older results lack the count")


def test_a_pass_names_the_faults_that_it_covers():
    def answer(**counts):
        return " ".join(succeed("show", write(cell("a", "redis", "all", faults_kill=0, faults_on_jobs=4, **counts))).split())

    mild, crashes = answer(faults_cut=3, faults_delay=7), answer(faults_server=10)
    true("in 10 faults (3 cut, 7 delay)." in mild and "wait in the queue" not in mild, mild)
    true("in 10 faults (10 server)." in crashes and "wait in the queue" in crashes, crashes)


def test_interrupted_jobs_are_counted_for_every_storage():
    """Without acknowledgements, a kill during the work loses that job. It is not counted if its put was unconfirmed."""
    storages = "= server, variables, shared_memory\nexit = async"
    run("--no-plots", scenario=SCENARIO.replace("= server", storages).replace("2 s", "20 s"))
    for row in external_runs.read():
        interrupted, lost = int(row["faults_on_jobs"]), int(row["jobs_lost"])
        true(0 < 0.9 * interrupted <= lost <= interrupted, (row["storage"], interrupted, lost))


def test_unknown_jobs_and_versions_are_shown():
    path = write(cell("a", "redis", "terminate", jobs_unknown=3, engine_version="Toy 1.2"),
                 cell("b", "nats", "terminate", engine_version="Toy 2"), cell("b", "nats", "oom", engine_version="Toy 3"))
    same([row[1:3] for row in grid(path)],
         [["version", "terminate"], ["Toy 1.2", "0 / 0 (10), 3 unknown"], ["mixed versions", "0 / 0 (10)"]])
    text = " ".join(chart_texts(path))
    true("Toy 1.2" in text and "3 jobs unknown" in text, text)
    true("No job was lost at 2 points" in succeed("show", path), "a point with unknown jobs counts as safe")


def test_stuck_consumers_are_shown():
    path = write(cell("a", "redis", "kill"), cell("a", "redis", "cut", status="failed", consumers_stuck=3))
    same(grid(path)[1][2], "failed, 3 stuck")
    same([row["consumers_stuck"] for row in json.loads(succeed("show", "--faults", "--format", "json", path))], [0, 3])
    texts = chart_texts(write(cell("a", "redis", "cut", status="failed", consumers_stuck=3)))
    true("3 consumers stuck" in texts, texts)


def test_the_chart_has_the_same_cells():
    texts = chart_texts(mixed())
    for part in "7 / 1", "20 faults", "10 faults, 1 run failed", "failed", "not supported", "stream, redis, ack=yes", "cut":
        true(part in texts, f"{part} is missing from {texts}")
    same(" ".join(texts).count(CAVEATS), 1)


def test_every_output_states_the_wait_for_lost_jobs():
    for second, labels, note in (4, ["b", "c"], "drain = 4 s"), (9, ["b, drain=4 s", "c, drain=9 s"], "the row's drain"):
        path = write(cell("b", "b", "kill", 3, drain_ns=4 * 10**9), cell("c", "c", "kill", 1, drain_ns=second * 10**9),
                     cell("monitor", "monitor", "kill"))
        same([row[0] for row in grid(path)[1:]], labels + ["monitor"])
        true(f"waiting for {note}" in " ".join(chart_texts(path)), "the chart lacks the wait")
        headline = f"2 of 3 configurations lost jobs{' with drain = 4 s' * (second == 4)}: {'; '.join(labels)}."
        for words in ["show"], ["show", "--faults", "--format", "md"], ["compare", "--no-plots", path]:
            text = " ".join(execute(*words, path).stdout.split())
            true(f"1 job was lost in 10 faults; waited at least drain = {second} s" in text and "raise drain" in text, text)
            true("compare" in words or headline in text and note in text, text)
    same([row["drain_ns"] for row in json.loads(succeed("show", "--faults", "--format", "json", path))], [4e9, 9e9, None])


def test_the_wait_includes_lease_only_if_a_run_added_it():
    for faults, wait in ("kill", "drain = 100 ms."), ("freeze", "300 ms (drain plus lease)."), ("kill, freeze", "100 ms to 300 ms"):
        external_runs.run(f"faults = {faults}; fault_interval = 60 s; mode = open; rate = 100/s; duration = 100 ms; "
                          "drain = 100 ms; lease = 200 ms", status=4)
        text = " ".join(succeed("show", "--faults", "out/latest").split())
        true(f"after waiting for {wait}" in text, text)


def test_old_results_show_no_zeros():
    same(grid(write(cell("a", "monitor", "kill"), without=["jobs_repeated"]))[1], ["monitor", "0 / ? (10)"])
    path = write(cell("a", "monitor", "kill"), without=["jobs_lost", "jobs_repeated"])
    same(grid(path)[1], ["monitor", "not counted"])
    true("configuration" not in succeed("show", path), "a table without counts")
    true("jobs: left out" in execute("plot", "--chart", "jobs", path).stderr, "a chart without counts")


def test_scenarios_share_a_row_only_if_their_settings_agree():
    path = write(cell("k", "redis", "kill", 1), cell("c", "redis", "cut", 2, fault_interval_ns=10**9),
                 cell("s", "redis", "server", 3, durability="strict"), cell("again", "redis", "kill", 4))
    same(grid(path)[1:], [["redis", "1 / 0 (10)", "2 / 0 (10)", "-"], ["s, redis, strict", "-", "-", "3 / 0 (10)"],
                          ["again, redis", "4 / 0 (10)", "-", "-"]])


def test_the_journal_that_a_server_fault_turns_on_is_named():
    path = write(cell("a", "monitor", "kill"), cell("a", "monitor", "server", journal="process"))
    same([row[0] for row in grid(path)[1:]], ["monitor", "monitor, journal=process"])


def test_names_stay_text():
    name = "<b>&amp;%s_`id`@x id='\"\\n"
    path = write(cell("a", name, "kill"), cell("a", "b", "kill"))
    true(name in chart_texts(path), chart_texts(path))
    succeed("report", "-o", "report.html", path)
    page = pathlib.Path(folder, "report.html").read_text()
    true("<b>" not in page, "the name became markup")
    for chart in "jobs", "engines":
        true(name in html.unescape(page.split(f'<figure id="{chart}">')[1].split("</figure>")[0]), chart)


def test_the_legend_of_a_narrow_chart_stays_in_one_row():
    chart_texts(write(cell("a", "b", "kill", 1), cell("a", "c", "kill", faults_done=0)))
    groups = tree.parse(pathlib.Path(folder, "charts/jobs.svg")).iterfind(".//*[@transform]")
    y = {"".join(group.itertext()).strip(): group.attrib["transform"].split(",")[-1] for group in groups}
    same(y["no evidence"], y["lost or stuck"])


def test_a_comparison_mentions_the_jobs_that_it_does_not_judge():
    path = write(cell("a", "safe", "kill"), cell("a", "fast", "kill", 7), cell("a", "safe", "cut"), cell("a", "fast", "cut"))
    text = " ".join(execute("compare", "--by", "engine", "--no-plots", path).stdout.split())
    true(text.count("jobs lost") == 1 and "which get no verdict: from 0 / 0 to 7 / 0" in text, text)


def test_a_run_ends_with_the_table_and_draws_the_chart():
    for options in ("--brief", "--no-plots"), ():
        text = run("--set", "ack=no, yes", *options)
        true(re.search(r"^monitor.*ack=yes +0 / \d+ \([1-9]\d*\)$", text, re.M), text)
        same(" ".join(text.split()).count(CAVEATS), 1)
    true(pathlib.Path(folder, "out/latest/charts/jobs.png").exists(), "no chart")
    page = pathlib.Path(folder, "out/latest/report.html").read_text()
    true(re.search(r">0 / \d+ \(\d+\)</td>", page) and '<figure id="jobs">' in page, "the report lacks the table or the chart")


def test_settings_are_named_and_are_no_marks():
    path = write(cell("a", "toy", "kill", engine_options="n=1", durability="process"))
    same(grid(path)[1][0], "toy, n=1, durability=process")
    path = write(cell("a", "toy", "kill", engine_options="n=!"), cell("a", "toy", "kill", engine_options="n=>2"))
    true(not re.search("^[>!] ", succeed("show", path), re.M), "an option was taken for a mark")


def test_charts_of_other_systems_under_faults_omit_what_only_dmonitor_has():
    run("--no-plots", "--set", "storage=variables")
    with open(pathlib.Path(folder, "out/latest", RESULTS), newline="") as file:
        row = next(csv.DictReader(file))
    for engine in "monitor-poll", "nats":
        with open(pathlib.Path(folder, "out/latest", RESULTS), "w", newline="") as file:
            csv.writer(file).writerows([row, (row | {"engine": engine, "poll_interval_ns": 10**8}).values()])
        succeed("plot", "--chart", "faults,polling", "--format", "svg", "out/latest")
        chart = pathlib.Path(folder, "out/latest/charts/faults.svg").read_text()
        script = pathlib.Path(folder, "out/latest/charts/faults.gp").read_text()
        same(["the monitor" in chart or "a condition" in chart, "\nresume = 0\n" not in script,
              os.path.exists(f"{folder}/out/latest/charts/polling.svg")], [engine != "nats"] * 3)


def test_the_faults_chart_of_a_queue_names_no_monitor():
    run("--no-plots", "--set", "storage=server")
    succeed("plot", "--chart", "faults", "--format", "svg", "out/latest")
    legend = re.findall(r"^place_name.*", pathlib.Path(folder, "out/latest/charts/faults.gp").read_text(), re.MULTILINE)
    true(legend and not re.search("monitor|condition|entry queue", " ".join(legend)), legend)


def test_results_of_an_external_engine_need_no_file():
    external_runs.write("e.py", "open('executed', 'w').close()\n" + pathlib.Path(external_runs.TOY).read_text())
    text = "[suite]\nrepetitions = 1\n[engine MyQueue]\nfile = e.py\n[scenario a]\nengine = MyQueue, local\nitems = 20\n"
    paths = []
    for _ in range(2):
        run("--no-plots", scenario=text)
        paths.append(os.path.realpath(f"{folder}/out/latest"))
    for name in "executed", "e.py":
        os.unlink(f"{folder}/{name}")
        succeed("merge", "-o", f"merged-{name}", *paths)
        merged = f"merged-{name}/latest"
        for words in ["show"], ["show", "--systems"], ["compare", "--no-plots", "--by", "engine"]:
            true("MyQueue" in succeed(*words, merged), words)
        succeed("plot", "--chart", "engines", "--format", "svg", merged)
        true("MyQueue" in pathlib.Path(folder, merged, "charts/engines.svg").read_text(), "the chart lacks the engine")
        true(not os.path.exists(f"{folder}/executed"), "reading results has executed the file")
    os.unlink(f"{folder}/{merged}/resolved.ini")
    true(re.search(r"^MyQueue( +-){4}$", succeed("show", "--systems", merged), re.M), "the engine or its unknown guarantees")


def test_bad_requests_are_explained():
    done = execute("show", "--faults", write(cell("a", "monitor", "none", "", "")))
    true(done.returncode == 1 and "--faults needs a scenario" in done.stderr and not done.stdout, done)
    same(execute("show", "--faults", "--by", "engine", "edited.csv").returncode, 2)


if __name__ == "__main__":
    main(in_folder)
