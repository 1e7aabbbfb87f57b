"""Tests of charts over several commits, and of the commands that docs/charts.md gives for them."""
import os
import pathlib
import re
import shutil
import subprocess

from checking import execute, folder, in_folder
from runner import BUILD, ROOT, Skip, main, same, true
from svg_text import problems, texts

HERE = pathlib.Path(folder)


def example(page, words):
    """The code block of a manual page that contains the words."""
    blocks = re.findall(r"^```\w*\n(.*?)^```", (ROOT / "docs" / page).read_text("utf-8"), re.M | re.S)
    return next(block for block in blocks if words in block)


def shell(commands):
    environment = {"PATH": BUILD + ":" + os.environ["PATH"], "GIT_CONFIG_GLOBAL": os.devnull, "MAKEFLAGS": ""}
    done = subprocess.run(["sh", "-ec", commands], cwd=folder, env=os.environ | environment, capture_output=True, text=True,
                          check=False)
    same(done.returncode, 0, done.stdout + done.stderr)
    return done.stdout


def ticks(chart):
    return re.findall(r"^tick_name\[\d+\] = '(.*)'$", (HERE / f"{chart}.gp").read_text("utf-8"), re.M)


def labels(chart):
    svg = (HERE / f"{chart}.svg").read_text("utf-8")
    same(list(problems(svg)), [], chart)
    return [text for text, _, _ in texts(svg)]


def plot(builds, *options):
    """Chart two points for each "build_id,git_commit,git_dirty,machine_id". The first point lacks the first build."""
    rows = [f"a,p{size},ok,1,1,9,{size},{50 * size + i},{build}\n" for i, build in enumerate(builds) for size in (1, 2)]
    (HERE / "runs.csv").write_text("scenario,point_id,status,producers,consumers,items_per_producer,capacity,ops_per_second,"
                                   "build_id,git_commit,git_dirty,machine_id\n" + "".join(rows[1:]))
    done = execute("plot", "--format", "svg", *options, "runs.csv")
    same(done.returncode, 0, done.stderr)


def test_each_build_has_a_distinct_label_in_the_order_of_the_file():
    plot(["b9,fedcba98,no,m", "b8,12345678,no,m", "b7,12e34567,no,m", "b6,12e34567,yes,m", "b5,00123456,no,m", "b4,00123456,no,m",
          "b3,,,m", "b2,aaaaaaaa,no,m", "b2,bbbbbbbb,no,m", "b1,bbbbbbbb,yes,m", "b1,cccccccc,no,m", "b9,fedcba98,no,m"])
    expected = ["fedcba9", "1234567", "12e3456", "12e3456-dirty", "0012345 (b5)", "0012345 (b4)", "build b3", "aaaaaaa etc.",
                "ccccccc"]
    same(ticks("charts/throughput"), expected)
    for chart in "throughput", "heatmap":
        same({*expected, "commit"} - set(labels("charts/" + chart)), set(), chart)
        true("9 builds, run on machine m" in " ".join(labels("charts/" + chart)), chart)
    true("\njoined = 1\n" in (HERE / "charts/throughput.gp").read_text("utf-8"), "no line joins the commits")


def test_thirty_commits_are_all_labelled():
    commits = [f"{0xfffffff - 0x765432 * i:07x}" for i in range(30)]
    plot([f"b{commit},{commit},no,m" for commit in commits], "--x", "commit")
    same([text for text in labels("charts/throughput") if text in commits], commits)


def test_builds_without_commits_keep_their_ids():
    plot(["b2,,,m", "b1,,,other"], "--x", "build")
    same({"build", "build b2", "build b1"} - set(labels("charts/throughput")), set())
    true("2 builds, run on different machines" in " ".join(labels("charts/throughput")), "the machines")


def test_the_documented_commands_chart_the_commits_of_a_checkout():
    if not shutil.which("git"):
        raise Skip("git is not installed")
    (HERE / "study.ini").write_text("[scenario a]\nclock = virtual\nitems = 30\nrepetitions = 1\n")
    (HERE / "dmonitor/monitor").mkdir(parents=True)
    (HERE / "dmonitor/.gitignore").write_text("build\n")
    # Appending the header to the program gives each commit a different build.
    (HERE / "dmonitor/Makefile").write_text(f"all:\n\tmkdir -p build; cp {BUILD}/performance_test {BUILD}/simulator build\n"
                                            "\tcat monitor/dmonitor.h >> build/performance_test\n")
    commits = shell("cd dmonitor; git init -q; for i in 1 2 3; do echo $i > monitor/dmonitor.h; git add .; "
                    "git -c user.name=a -c user.email=a@example.org commit -qm $i; git rev-parse --short=7 HEAD; done").split()
    shell(example("charts.md", "rev-list") + example("charts.md", "--x commit"))
    same(ticks("history/charts/throughput"), commits)
    true("commit" in labels("history/charts/items"), "the latency chart has another axis")
    table = shell("performance_test show --by commit history")
    true(re.search(".*".join(commits), table), table)


def test_the_documented_scenario_charts_the_commits_of_an_engine():
    for commit in "9f8e7d6", "1a2b3c4":
        (HERE / commit).mkdir()
        (HERE / commit / "jobs.py").write_text(example("engines.md", "self.db.close()") + f"# {commit}\n")
    (HERE / "study.ini").write_text(example("charts.md", "[engine at-"))
    shell("performance_test run --no-plots --repetitions 1 study.ini; performance_test plot --x engine --chart throughput")
    same(ticks("results/latest/charts/throughput"), ["at-9f8e7d6", "at-1a2b3c4"])


if __name__ == "__main__":
    main(in_folder)
