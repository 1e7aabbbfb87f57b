"""Tests of the commands that performance_test prints for pasting into a shell: they keep all options of the original command, and
quote every path correctly."""
import csv
import os
import re
import signal
import sys

sys.dont_write_bytecode = True

from joining import Program, no_program_left, until
from runner import BUILD, main
from test_campaign import SLOW, Place, complete, rows_so_far

# A file name that is full of shell metacharacters.
ODD = "-it's $HOME `id` \"é\" \\ *;#"


class OddPlace(Place):
    """A scratch directory whose results directory is named ODD."""

    def __init__(self, text):
        super().__init__(text)
        self.results = os.path.join(self.folder.name, ODD)


def paste(line):
    """Run the command line in a shell."""
    return Program("/bin/sh", "-c", f'PATH="{BUILD}":$PATH\n{line}')


def printed(program, begin):
    return re.search(re.escape(begin) + ".*", program.said).group(0)


def interrupted(place, *options, rows=2):
    program = place.start(*options)
    until(lambda: len(rows_so_far(place)) >= rows or program.process.poll() is not None, "some runs")
    program.signal(signal.SIGINT)
    program.ends(130, "to resume: performance_test run --resume ")
    return program


def good_rows(path):
    """Return the IDs of the successful runs in a CSV file. Even its header may be only half written."""
    with open(path, newline="") as file:
        return [row["run_id"] for row in csv.DictReader(file.readlines()) if row.get("status") == "ok"]


def test_the_resume_command_keeps_all_options():
    with OddPlace("[suite]\nrepetitions = 3\nmax_total = 1 min\n" + SLOW + "[scenario a]\nproducers = 1, 2, 3\n") as place:
        all_rows = os.path.join(place.folder.name, ODD + ".csv")
        program = interrupted(place, "--csv", all_rows, "--progress", "never", "--yes", "--fail-fast")
        line = printed(program, "performance_test run --resume ")
        assert line.endswith(" --no-plots --progress never --yes --fail-fast"), line
        program = paste(line)
        program.ends(0)
        assert "rep 3/3" not in program.said, program.said
        complete(place, 3, 3)
        assert good_rows(all_rows) == [row["run_id"] for row in place.rows() if row["status"] == "ok"]
        assert not os.path.exists(os.path.join(place.latest(), "charts"))


def test_the_resume_command_keeps_the_server_options():
    with OddPlace("[suite]\nrepetitions = 3\n[scenario a]\nitems = 20\nproduce_time = 10 ms\nproducers = 1, 2, 3\n") as place:
        server = os.path.join(place.folder.name, ODD + "server")
        os.symlink(os.path.join(BUILD, "monitor_server"), server)
        program = interrupted(place, "--server-program", server, "--bind", "tcp://127.0.0.1:*")
        line = printed(program, "performance_test run --resume ")
        assert " --bind 'tcp://127.0.0.1:*' " in line, line
        paste(line).ends(0)
        complete(place, 3, 3)


def test_files_that_were_not_started_get_a_command():
    with OddPlace("[suite]\nrepetitions = 9\n" + SLOW + "[scenario a]\n") as place:
        others = [os.path.join(place.folder.name, name + ".ini") for name in ("b", ODD)]
        for other in others:
            with open(other, "w") as file:
                file.write("[suite]\nname = other\nrepetitions = 3\n" + SLOW + "[scenario b]\n")
        program = interrupted(place, *others, "--set", "produce_time=11 ms")
        assert "2 scenario files were not started; to run them: " in program.said, program.said
        paste(printed(program, "performance_test run --no-plots -o ")).ends(0, "[  1/3]")
        folders = sorted(os.listdir(place.results))
        assert len([name for name in folders if name.startswith("other-")]) == 2, folders
        assert len([name for name in folders if name.startswith("a-")]) == 1, folders


def test_noise_that_was_interrupted_can_still_be_measured():
    with OddPlace(SLOW + "[scenario a]\n") as place:
        latest = os.path.join(place.results, "noise", "latest", "performance_results_distributed.csv")
        program = Program("performance_test", "noise", "--pairs", "6", "-o", place.results, place.file)
        until(lambda: os.path.exists(latest) and len(good_rows(latest)) > 1, "some runs")
        program.signal(signal.SIGINT)
        program.ends(130, "compute the noise floor with: performance_test noise ")
        paste(printed(program, "performance_test run --resume ")).ends(0)
        paste(printed(program, "performance_test noise --output ")).ends(0, " floors from ")
        assert len(good_rows(latest)) == 12  # the interrupted run may have an additional row


def test_the_join_command_quotes_the_endpoint():
    with OddPlace("") as place:
        socket = "ipc://" + os.path.join(place.folder.name, "it's 1")
        program = Program("producer_consumer", "--gather", "--producers", "1", "--consumers", "1", "--items", "2",
                          "--storage", "variables", "--bind", socket)
        program.until("--role consumer\n")
        workers = [paste(printed(program, f"producer_consumer --join '{socket[:-4]}'\\''s 1' --role {role}"))
                   for role in ("producer", "consumer")]
        program.ends(0)
        for worker in workers:
            worker.ends(0)


if __name__ == "__main__":
    main(no_program_left)
