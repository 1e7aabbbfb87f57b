"""Tests of `plot --format pdf`."""
import os
import pathlib
import re
import shutil
import struct
import subprocess

from checking import execute, folder, in_folder
from runner import ROOT, Skip, main, same, true

OPEN = ROOT / "perf/test/corpus/csv/open"
CHARTS = pathlib.Path(folder, "charts")


def plot(formats, *arguments):
    done = execute("plot", "--format", formats, "-o", CHARTS, *arguments)
    same(done.returncode, 0, done.stderr)
    return done.stderr


def formats_of(chart):
    return {path.suffix[1:] for path in CHARTS.glob(chart + ".*")} - {"gp", "dat"}


def pdf_text(path, *options):
    if not shutil.which("pdftotext"):
        raise Skip("poppler-utils is not installed")
    return subprocess.check_output(["pdftotext", *options, path, "-"], encoding="utf-8")


def test_every_chart_is_one_vector_page_in_the_shape_of_its_png():
    plot("png,pdf", OPEN)
    true(len(list(CHARTS.glob("*.png"))) >= 9, "charts are missing")
    for png in CHARTS.glob("*.png"):
        pdf = png.with_suffix(".pdf")
        true(b"/Subtype /Image" not in pdf.read_bytes(), f"{pdf} has a bitmap")
        boxes = pdf_text(pdf, "-bbox")
        (width, height), = (map(float, size) for size in re.findall(r'<page width="(.*?)" height="(.*?)"', boxes))
        png_width, png_height = struct.unpack(">II", png.read_bytes()[16:24])
        true(abs(height * png_width / width - png_height) <= 2, f"{pdf} is {width} by {height}")
        words = re.findall(r'xMin="(.*?)" yMin="(.*?)" xMax="(.*?)" yMax="(.*?)">(.*?)<', boxes)
        true(words, f"{pdf} has no text")
        for *box, word in words:
            left, top, right, bottom = map(float, box)
            true(left >= 0 and top >= 0 and right <= width and bottom <= height, f"{pdf}: {word} is cut off")


def test_names_stay_text():
    name = "a_b^c {d} <b>&amp; 5% `id` @e \\f it's µ"
    for suite, shown in (name, name), ("\U0010fffd", "?"):
        pathlib.Path(folder, "runs.csv").write_text("suite,producers,consumers,items_per_producer,capacity,ops_per_second\n"
                                                    f"{suite},1,1,9,1,50\n", "utf-8")
        plot("pdf", "runs.csv")
        true(f"Source: {shown};" in pdf_text(CHARTS / "throughput.pdf"), pdf_text(CHARTS / "throughput.pdf"))


def test_pdf_is_added_on_request_and_never_left_stale():
    same(execute("plot", "--chart", "load", "-o", CHARTS, OPEN).returncode, 0)
    same(formats_of("load"), {"svg", "png"})
    same(plot("pdf", "--chart", "load", OPEN), f"load: {CHARTS}/load.pdf\n")
    same(formats_of("load"), {"svg", "png", "pdf"})
    true((CHARTS / "load.pdf").read_bytes().startswith(b"%PDF-"), "not a PDF file")
    same(plot("pdf,png,svg", "--chart", "load", OPEN), f"load: {CHARTS}/load.svg, .png and .pdf\n")
    plot("svg", "--chart", "load", OPEN)
    same(formats_of("load"), {"svg"})


def test_a_missing_terminal_is_reported_once():
    gnuplot = pathlib.Path(folder, "gnuplot")
    gnuplot.write_text(f'#!/bin/bash\nexec "{shutil.which("gnuplot")}" "${{@/pdfcairo/absent}}"\n')
    gnuplot.chmod(0o755)
    done = execute("plot", "--format", "pdf", "-o", CHARTS, OPEN, PATH=folder + ":" + os.environ["PATH"])
    same((done.returncode, len(done.stderr.splitlines()), CHARTS.exists()), (1, 1, False), done.stderr)
    true("has no pdfcairo terminal" in done.stderr, done.stderr)


if __name__ == "__main__":
    main(in_folder)
