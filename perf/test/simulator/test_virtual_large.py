"""Long and large simulated runs: queueing theory, the evaluation of `make validate`, and memory per client."""
import csv
import os
import pathlib
import subprocess
import sys
import tempfile

sys.dont_write_bytecode = True

import validate
from joining import no_program_left
from runner import BUILD, ROOT, main
from test_virtual import near, read, scenario, simulate


def peak_kib(file, folder):
    """Run without the time limit of a short test, and return the largest resident size."""
    process = subprocess.Popen([f"{BUILD}/performance_test", "run", "--no-plots", "--repetitions", "1", "-o", folder, file],
                               stdout=subprocess.DEVNULL)
    _, process.returncode, usage = os.wait4(process.pid, 0)
    assert process.returncode == 0
    return usage.ru_maxrss


def test_mean_waits_agree_with_queueing_theory():
    textbook_ms = {"M/M/1": (1, 4), "M/D/1": (0.5, 2), "M/M/4": (0.3478, 2.9822)}
    with tempfile.TemporaryDirectory() as folder:
        peak_kib(ROOT / "configs/queueing.ini", folder)
        predictions = validate.against_theory(read(pathlib.Path(folder, "latest")))
    assert len(predictions) == 6
    for p in predictions:
        expected = textbook_ms[p.group][p.point == "80% load"]
        assert abs(p.reference - expected) < 1e-4 and abs(p.predicted / expected - 1) < 0.05, p


def test_validation_rejects_a_wrong_prediction():
    row, = simulate("workload = lock; rtt = 5 ms; duration = 1 s")

    def missed(column, factor):
        wrong = row | {column: float(row[column]) * factor}
        return [p.metric for p in validate.against_runs([row | {"clock": "real"}, wrong]) if p.missed]

    assert missed("ops_per_second", 1.09) == missed("enter_p50_ns", 0.86) == []
    assert missed("ops_per_second", 1.11) + missed("enter_p50_ns", 0.84) == ["throughput", "latency"]


def test_the_exit_status_of_a_validation_reports_a_miss():
    row, = simulate("workload = lock; rtt = 5 ms; duration = 1 s")
    for factor, status in (1, 0), (1.11, 3):
        with tempfile.TemporaryDirectory() as name:
            folder = pathlib.Path(name)
            (folder / "theory").mkdir()
            (folder / "theory" / validate.RESULTS).touch()
            with open(folder / validate.RESULTS, "w", newline="") as file:
                writer = csv.DictWriter(file, row)
                writer.writeheader()
                writer.writerows([row | {"clock": "real"}, row | {"ops_per_second": float(row["ops_per_second"]) * factor}])
            result = subprocess.run([sys.executable, validate.__file__, BUILD, folder, folder / "theory", folder],
                                    capture_output=True, text=True)
            assert result.returncode == status and ("MISSED 5 ms" in result.stdout) == bool(status), result
            assert (folder / "validation.png").exists()


def test_more_clients_than_a_server_admits_need_under_40_kb_each():
    common = "; monitors = 100; rtt = 1 ms; duration = 5 s; warmup_time = 0; lease = 10 min"
    for keys in ("workload = lock; processes = 12000; think = exp(3 s)",
                 "producers = 6000; consumers = 6000; mode = open; rate = 2000/s"):
        with scenario(keys + common) as file:
            size_kib = peak_kib(file, file.parent)
            row, = read(file.parent / "latest")
            workers = read(file.parent / "latest", "workers.csv")
        assert os.sysconf("SC_PAGESIZE") > 4096 or size_kib < 12000 * 40, size_kib
        assert (row["audit"], len(workers)) == ("ok", 12000), row
        assert sum(int(worker["operations"]) for worker in workers) == int(row["operations"])
        near(row, "ops_per_second", 4000, 0.03)


if __name__ == "__main__":
    main(no_program_left)
