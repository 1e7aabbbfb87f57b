"""Older results wrongly record storage = shared_memory for Redis and other systems; newer ones record "server". `compare` must
not report that as the setting that differs."""
import csv
import os

from checking import execute, folder, in_folder, unwrapped
from runner import ROOT, main, true

RESULTS = "performance_results_distributed.csv"


def test_the_key_that_really_differs_is_named():
    with open(f"{ROOT}/perf/test/corpus/csv/measured/engines/{RESULTS}", encoding="utf-8") as file:
        old = next(row for row in csv.DictReader(file) if (row["engine"], row["storage"]) == ("redis", "shared_memory"))
    for name, row in ("old", old), ("new", {**old, "storage": "server", "payload_bytes": "128", "point_id": "0" * 16}):
        os.mkdir(f"{folder}/{name}")
        with open(f"{folder}/{name}/{RESULTS}", "w", encoding="utf-8", newline="") as file:
            csv.writer(file).writerows([row.keys(), row.values()])
    ended = execute("compare", "old", "new")
    true("payload: 64 B in base, 128 B in new" in unwrapped(ended.stdout), f"{ended.returncode}: {ended.stdout}{ended.stderr}")


if __name__ == "__main__":
    main(in_folder)
