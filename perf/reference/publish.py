"""Generate results/reference/figures.csv, the manual's tables and its charts from results/reference.

`make plots` runs this program. It replaces each block from "<!-- NAME -->" to "<!-- end of NAME -->" that it knows, and
draws each chart plots/STEP/NAME.png that a page shows. It keeps an existing chart whose data is unchanged, because every new
version of a picture stays in the repository's history. To redraw a chart anyway, delete it.
"""
import argparse
import csv
import hashlib
import io
import os
import re
import shutil
import statistics
import subprocess
import sys
import tempfile
import textwrap
from collections.abc import Callable, Iterable, Sequence
from pathlib import Path

sys.dont_write_bytecode = True

from figures import BadData, Figure, Row, Step
from measure import PROVENANCE, ROOT, RUNS, STEPS
from tables import Table, all_tables, headlines

REFERENCE = Path("results/reference")
FIGURES = REFERENCE / "figures.csv"
DRAWN = REFERENCE / "charts.txt"  # each chart, with the SHA-256 of the data from which it was drawn
HEADLINE_CHART = Path("plots/producers-consumers.png")
BLOCK = re.compile(r"^(<!-- ([^\n]+) -->\n)(.*?)(^<!-- end of \2 -->)", re.DOTALL | re.MULTILINE)
IMAGE = re.compile(r"!\[[^]]*\]\((?:\.\./)?(plots/[^)]+)\)")


def markdown(headings: Sequence[str], rows: Iterable[Sequence[str]], alignment: str = "---:") -> str:
    lines = [headings, ["---", *[alignment] * (len(headings) - 1)], *rows]
    return "\n".join(f"| {' | '.join(line)} |" for line in lines)


def cells(table: Table) -> list[tuple[str, str, Figure]]:
    return [(label, heading, cell) for label, row in table.rows.items()
            for heading, cell in zip(table.headings[1:], row) if isinstance(cell, Figure)]


def render(table: Table, show: Callable[[Figure], str]) -> str:
    columns = [[table.headings[0], *table.rows]]
    for number, column in enumerate(zip(*table.rows.values())):
        columns.append([table.headings[number + 1], *(show(cell) if isinstance(cell, Figure) else cell for cell in column)])
        if number in table.ratios:
            heading, ratios = table.ratios[number]
            columns.append([heading, *ratios])
    headings, *rows = zip(*columns)
    return markdown(headings, rows)


class Publication:
    def __init__(self, program: Path) -> None:
        self.program = program
        self.steps = {name: Step(REFERENCE, name) for name in STEPS}
        self.tables = all_tables(REFERENCE)
        self.lines: dict[Figure, int] = {}  # the line number of each figure in figures.csv
        for table in self.tables.values():
            for label, heading, figure in cells(table):
                if figure in self.lines:
                    raise BadData(f'table "{table.name}" repeats a figure in row "{label}", column "{heading}"')
                self.lines[figure] = len(self.lines) + 2

    def harness(self, *arguments: object) -> str:
        result = subprocess.run([self.program, *map(str, arguments)], capture_output=True, text=True,
                                env={**os.environ, "COLUMNS": "80"})
        if result.returncode:
            raise BadData(f"performance_test {arguments[0]} failed: {result.stderr.strip()}")
        return result.stdout.strip("\n")

    def figures_csv(self) -> str:
        text = io.StringIO()
        writer = csv.writer(text, lineterminator="\n")
        writer.writerow(["table", "row", "column", "median", "minimum", "maximum", "unit", "runs", "suspect_runs", "settings",
                         "command", "machine", "commit", "date", "source", "source_column", "source_lines"])
        for table in self.tables.values():
            for label, heading, figure in cells(table):
                provenance = self.steps[figure.step].provenance
                writer.writerow([table.name, label.replace("`", ""), heading.replace("`", ""),
                                 *(value.replace(",", "") for value in (figure.median, figure.minimum, figure.maximum)),
                                 figure.unit, len(figure.values), figure.suspect, figure.settings,
                                 *(provenance[key] for key in ("command", "machine", "commit", "date")),
                                 f"{figure.step}/{figure.file}", figure.column, " ".join(map(str, figure.lines))])
        return text.getvalue()

    def table_with_source(self, table: Table) -> str:
        figures = [figure for _, _, figure in cells(table)]
        counts = sorted({len(figure.values) for figure in figures})
        values = f"{counts[0]}{f' to {counts[-1]}' * (len(counts) > 1)} values"
        spread = "One run" if counts == [1] else f"Medians of {values}" if table.ratios else f"Median (min–max) of {values}"
        shown = render(table, lambda figure: figure.median if table.ratios else str(figure))
        source = f"../{FIGURES}#L{self.lines[figures[0]]}-L{self.lines[figures[-1]]}"
        return f"{shown}\n\n{spread}; step [`{figures[0].step}`]({source})."

    def method(self) -> str:
        """Return a Markdown table of the date, commit and machine; several tables if the steps differ in their setup."""
        groups: dict[tuple[str, ...], list[str]] = {}
        for name, step in self.steps.items():
            groups.setdefault(tuple(step.provenance[key] for key in ("commit", "machine", "software")), []).append(name)
        return "\n\n".join(markdown(["Measured", "All steps" if len(groups) == 1 else ", ".join(f"`{name}`" for name in names)], [
            ["Date", " and ".join(sorted({self.steps[name].provenance["date"] for name in names}))],
            ["Commit", commit], ["Machine", machine], ["Software", software]], "---")
            for (commit, machine, software), names in groups.items())

    def suspect_runs(self) -> str:
        rows = self.steps["main"].rows.values()
        reasons = [reason for row in rows for reason in set(re.findall(r"(?:^|; )([a-z ]+):", row["quality_reasons"]))]
        counts = ", ".join(f"`{reason}` {reasons.count(reason)}"
                           for reason in sorted(set(reasons), key=lambda reason: (-reasons.count(reason), reason)))
        return (f"The harness marked {sum(row['quality'] == 'suspect' for row in rows):,} of the {len(rows):,} runs of step `main` "
                f"as suspect.\nRuns per reason: {counts or 'none'}.")

    def guide(self) -> dict[str, str]:
        table = self.harness("show", "--table", REFERENCE / "consumers")
        return {"guide output": f"```text\n{self.harness('show', REFERENCE / 'consumers')}\n```",
                "guide table": "\n".join(["```text", *(",".join(line.split(",")[:7]) for line in table.splitlines()), "```"])}

    def first_output(self) -> str:
        question, answer, *_ = self.harness("show", REFERENCE / "consumers").split("\n\n")
        return f"```text\n{question}\n\n{answer}\n```"

    def regression_headline(self) -> str:
        def trials(plant: str) -> list[Row]:
            return [row for row in self.steps["regression"].rows.values() if row["method"] == "against" and plant in row["step"]]

        def slower(rows: list[Row]) -> str:
            return f"{sum(row['verdict'] == 'slower' for row in rows)} of {len(rows)} trials"

        planted = trials("/work-10")
        undecided = sum(row["verdict"] == "undecided" for row in planted)
        seconds = statistics.median(float(row["seconds"]) for row in planted)
        return textwrap.fill(f"In our [benchmark](docs/results.md#finding-regressions), it found a 10 % slowdown from extra "
                             f"computation in {slower(planted)}, and left {undecided} undecided. The median trial took "
                             f"{seconds:.0f} seconds. It raised a false alarm in {slower(trials('/same-'))} with an unchanged "
                             "version.", 120, break_on_hyphens=False)

    def lost_jobs(self, step: str) -> str:
        grid, note = self.harness("show", "--faults", "--format", "md", REFERENCE / step).partition("\n|")[2].split("\n\n")[:2]
        source = f"One run per cell, from `make reference STEPS={step}` ([data](../{REFERENCE}/{step}/{RUNS}))."
        return f"|{grid}\n\n" + "\n".join([*re.findall(r"Lost means .*?\.(?= )", note), source])

    def blocks(self) -> dict[str, str]:
        return {
            **{name: self.table_with_source(table) for name, table in self.tables.items()},
            **self.guide(),
            "first output": self.first_output(),
            "regression headline": self.regression_headline(),
            "lost jobs": self.lost_jobs("job-safety"),
            "frameworks": self.lost_jobs("frameworks"),
            "headlines": render(headlines(self.tables), lambda figure: f"[{figure.median}]({FIGURES}#L{self.lines[figure]})"),
            "method": self.method(),
            "suspect runs": self.suspect_runs(),
            "steps": ", ".join(f"[`{name}`](../{REFERENCE}/{name}/{PROVENANCE})" for name in STEPS),
            "features": next(part for part in self.harness("show", "--systems", "--format", "md", REFERENCE / "main").split("\n\n")
                             if part.startswith("|")),
        }

    def files(self) -> dict[Path, str]:
        """Return the text that figures.csv and each page should have."""
        blocks, texts = self.blocks(), {page: page.read_text(encoding="utf-8") for page in pages()}
        found = [block[2] for text in texts.values() for block in BLOCK.finditer(text)]
        for name in blocks:
            if found.count(name) != 1:
                raise BadData(f'the manual must have the block "<!-- {name} -->" once, but has it {found.count(name)} times')
        return {FIGURES: self.figures_csv(), **{
            page: BLOCK.sub(lambda block: f"{block[1]}{blocks[block[2]]}\n{block[4]}" if block[2] in blocks else block[0], text)
            for page, text in texts.items()}}

    def draw_headline(self, directory: Path) -> None:
        loopback = {**self.tables["producers and consumers"].rows, **self.tables["monitor buffers"].rows}
        distant = self.tables["network queues"].rows
        with open(directory / f"{HEADLINE_CHART.stem}.dat", "w", encoding="utf-8") as data:
            for label in "dmonitor queue", "Redis list", "dmonitor buffer in variables":
                for figure in loopback[label][1], *distant[label]:
                    if not isinstance(figure, Figure):
                        raise BadData(f"the RTT chart needs results for {label}; run `make reference STEPS=main`")
                    print(*(value.replace(",", "") for value in (figure.median, figure.minimum, figure.maximum)), file=data)
                data.write("\n\n")
        machine = "{machine}; commit {commit}; {date}".format(**self.steps["main"].provenance).replace("'", "''")
        subprocess.run(["gnuplot", "-e", f"machine = '{machine}'", Path(__file__).resolve().with_name("headline.gp")],
                       cwd=directory, check=True)

    def draw(self) -> None:
        """Draw the charts that the manual shows in a temporary directory, and store them."""
        with tempfile.TemporaryDirectory() as name:
            drawn, charts = Path(name), shown_charts()
            self.draw_headline(drawn)
            for step in sorted({chart.parent.name for chart in charts - {HEADLINE_CHART}}):
                print(f"Drawing the charts of {REFERENCE / step}", flush=True)
                if step == "validation":
                    shutil.copytree(REFERENCE / step, drawn / step)
                    subprocess.run(["gnuplot", ROOT / "perf/bench/validate.gp"], cwd=drawn / step, check=True)
                    (drawn / step / "validation.csv").rename(drawn / step / "validation.dat")
                else:
                    kinds = ",".join({chart.stem.split("-")[0] for chart in charts if chart.parent.name == step})
                    self.harness("plot", "--chart", kinds, "--format", "png", "-o", drawn / step, REFERENCE / step)
            for chart in charts:
                if not (drawn / chart.relative_to("plots")).exists():
                    raise BadData(f"a page shows {chart}, but {REFERENCE / chart.parent.name} gives no such chart")
            store({chart: drawn / chart.relative_to("plots") for chart in charts})


def store(pictures: dict[Path, Path]) -> None:
    """Copy each new picture to its chart, unless the data beside it is unchanged. Delete all other charts."""
    # A palette makes the files three times smaller.
    subprocess.run(["pngquant", "--nofs", "--force", "--ext", ".png", *pictures.values()], check=True)
    before = DRAWN.read_text().splitlines() if DRAWN.exists() else []
    lines = []
    for chart, picture in sorted(pictures.items()):
        lines.append(f"{chart} {hashlib.sha256(picture.with_suffix('.dat').read_bytes()).hexdigest()}")
        if lines[-1] not in before or not chart.exists():
            chart.parent.mkdir(exist_ok=True)
            shutil.copyfile(picture, chart)
            print(f"Updated {chart}")
    DRAWN.write_text("".join(f"{line}\n" for line in lines))
    for unused in set(Path("plots").glob("*/*.png")) - set(pictures):
        unused.unlink()


def pages() -> list[Path]:
    return [Path("README.md"), *sorted(Path("docs").glob("*.md"))]


def shown_charts() -> set[Path]:
    return {Path(path) for page in pages() for path in IMAGE.findall(page.read_text("utf-8"))}


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("build", type=Path, help="the build directory")
    parser.add_argument("--check", action="store_true", help="change nothing, and fail if a table differs from the data")
    options = parser.parse_args()
    program = options.build.resolve() / "performance_test"
    os.chdir(ROOT)
    publication = Publication(program)
    stale = {path: text for path, text in publication.files().items() if not path.exists() or path.read_text("utf-8") != text}
    if options.check:
        if stale:
            raise BadData(f"not generated from {REFERENCE}: {', '.join(map(str, stale))}; run `make plots`")
        return
    publication.draw()
    for path, text in stale.items():
        path.write_text(text, encoding="utf-8")
        print(f"Updated {path}")
    if stale:
        print("The text around the tables is not generated. Check that its conclusions still hold.")


if __name__ == "__main__":
    try:
        main()
    except (BadData, OSError, subprocess.CalledProcessError) as error:
        sys.exit(f"publish: {error}")
