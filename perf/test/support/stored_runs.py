"""Run directories with known figures, for the tests of `compare`."""
import csv
import json
from pathlib import Path

from checking import execute, folder
from runner import same

RESULTS = "performance_results_distributed.csv"


def write(place, rows):
    with open(Path(folder, place, RESULTS), "w", newline="", encoding="utf-8") as file:
        writer = csv.DictWriter(file, list(dict.fromkeys(column for row in rows for column in row)), lineterminator="\n")
        writer.writeheader()
        writer.writerows(rows)


def store(name, rows, **manifest):
    """Write rows in the order in which they ran. Returns the name."""
    place = Path(folder, name)
    place.mkdir(exist_ok=True)
    rows = [dict(scenario="s", point_id="p", status="ok", build_id="b", engine="monitor", producers=1, consumers=1, capacity=10,
                 items_per_producer=100, order_index=number, run_id=f"{name}-{number:04}") | row
            for number, row in enumerate(rows, 1)]
    write(name, rows)
    (place / "manifest.json").write_text(json.dumps(manifest))
    return name


def read(place, name=RESULTS):
    with open(Path(folder, place, name), newline="", encoding="utf-8") as file:
        return list(csv.DictReader(file))


def tool(*words, code=0):
    done = execute(*words)
    same(done.returncode, code, done.stdout + done.stderr)
    return done.stdout


def checks(*words, code=0):
    return list(csv.DictReader(tool("compare", "-o", "-", *words, code=code).splitlines()))


def interval(check):
    return [float(check[column]) for column in ("ci_low", "change_ratio", "ci_high")]
