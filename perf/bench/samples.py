"""Write a benchmark's single measurements to a CSV file, from which `make plots` generates the manual's tables."""
import csv
from collections.abc import Mapping, Sequence


def write(path: str | None, rows: Sequence[Mapping[str, object]]) -> None:
    if path and rows:
        with open(path, "w", newline="", encoding="utf-8") as file:
            writer = csv.DictWriter(file, list(rows[0]), lineterminator="\n")
            writer.writeheader()
            writer.writerows(rows)
