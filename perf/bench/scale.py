"""scale.py BUILD [CSV]: the real time and the peak memory that the simulator needs for configs/virtual-scale.ini."""
import os
import pathlib
import subprocess
import sys
import tempfile
import time

sys.dont_write_bytecode = True
import samples

CONFIG = pathlib.Path(__file__).resolve().parents[2] / "configs" / "virtual-scale.ini"
CLIENTS, REPETITIONS = (10_000, 50_000, 100_000), 3


def measure(build, clients):
    with tempfile.TemporaryDirectory() as output:
        began = time.monotonic()
        run = subprocess.Popen([f"{build}/performance_test", "run", "--no-plots", "--progress", "never", "-o", output,
                                "--repetitions", "1", "--set", f"processes={clients}", CONFIG], stdout=subprocess.DEVNULL)
        _, run.returncode, usage = os.wait4(run.pid, 0)
        seconds = time.monotonic() - began
    if run.returncode:
        sys.exit(f"scale: the run with {clients} clients failed")
    print(f"{clients:7} clients: {seconds:5.1f} s, {usage.ru_maxrss // 1024:5} MiB", flush=True)
    return {"clients": clients, "real_time_s": round(seconds, 3), "max_rss_kib": usage.ru_maxrss}


if __name__ == "__main__":
    if len(sys.argv) not in (2, 3):
        sys.exit(__doc__)
    samples.write(sys.argv[2] if sys.argv[2:] else None,
                  [measure(sys.argv[1], clients) for clients in CLIENTS * REPETITIONS])
