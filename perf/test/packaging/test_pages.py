"""Tests of the manual's links, source paths and generated tables, in the source tree and as installed."""
import fnmatch
import glob
import os
import re
import subprocess
import sys
import tempfile
from pathlib import Path

sys.dont_write_bytecode = True

from runner import BUILD, ROOT, main

SOURCE_DIRECTORIES = ("monitor/", "buffer/", "sim/", "perf/", "configs/", "docs/", "plots/", "debian/", ".ci/", "test/")
SOURCE_SUFFIXES = (".c", ".h", ".cc", ".hpp", ".py", ".sh", ".pml", ".gp", ".mk", ".awk")
# Files that the manual names but the source tree does not contain: the reader's own files, and a system header.
NOT_IN_THE_TREE = {"myredis.py", "adapter.py", "tickets.c", "worker.c", "bridge.cc", "bench/mine.py", "bench/util.py",
                   "figure/throughput.gp", "throughput.gp", "sys/tree.h"}


def pages(root):
    found = glob.glob("**/*.md", root_dir=root, recursive=True)
    return [os.path.join(root, page) for page in found if not page.startswith("build")]


def prose(page):
    with open(page, encoding="utf-8") as file:
        return re.sub(r"^```.*?^```", "", file.read(), flags=re.MULTILINE | re.DOTALL)


def links(page):
    """The file and the anchor of each relative link."""
    for target in re.findall(r"\]\(([^)\s]+)\)", re.sub(r"`[^`]*`", "", prose(page))):
        path, _, anchor = target.partition("#")
        if "://" not in path:
            yield os.path.normpath(os.path.join(os.path.dirname(page), path)) if path else page, anchor


def anchors(page):
    headings = re.findall(r"^#+ (.*)", prose(page), re.MULTILINE)
    return {re.sub(r"[^\w -]", "", heading.lower()).replace(" ", "-") for heading in headings}


def has_anchor(path, anchor):
    if lines := path.endswith(".csv") and re.fullmatch(r"L\d+(-L\d+)?", anchor):
        with open(path, encoding="utf-8") as file:
            return int(lines[0].rpartition("L")[2]) <= len(file.readlines())
    return anchor in anchors(path)


def broken(root):
    return [(page, path, anchor) for page in pages(root) for path, anchor in links(page)
            if not os.path.exists(path) or (anchor and not has_anchor(path, anchor))]


def source_paths(page):
    """The source paths that the page names in backticks, as patterns: the placeholders NAME and STEP match any name."""
    is_for_developers = os.path.relpath(page, ROOT).startswith(("monitor/", "buffer/", "sim/", "perf/", "CONTRIBUTING"))
    for text in re.findall(r"`([^`]*)`", prose(page)):
        for word in filter(re.compile(r"(\.ci/)?\w[\w.*/-]*").fullmatch, text.split()):
            is_source = word.startswith(SOURCE_DIRECTORIES) or word.endswith(SOURCE_SUFFIXES)
            if (is_source or (is_for_developers and word.endswith("/"))) and word not in NOT_IN_THE_TREE:
                yield re.sub("NAME|STEP", "*", word)


def test_every_source_path_exists():
    """A path starts at the top of the tree or at the page's directory. A file name without a directory may be anywhere."""
    names = {name for directory in SOURCE_DIRECTORIES for _, _, files in os.walk(f"{ROOT}/{directory}") for name in files}

    def exists(path, page):
        if "/" not in path:
            return fnmatch.filter(names, path)
        return glob.glob(path, root_dir=ROOT) or glob.glob(path, root_dir=os.path.dirname(page))

    named = [(page, path) for page in pages(ROOT) if not page.endswith("CHANGELOG.md") for path in source_paths(page)]
    missing = [f"{os.path.relpath(page, ROOT)}: {path}" for page, path in named if not exists(path, page)]
    assert len(named) > 100 and not missing, missing


def test_the_tables_of_directories_and_scenarios_are_current():
    tables = [(f"{part}/DESIGN.md", "directories", [".ci/components", "--markdown", part])
              for part in ("monitor", "buffer", "sim", "perf")]
    tables = *tables, ("docs/columns.md", "reading calls", [".ci/reading-calls"])
    for page, name, command in *tables, ("docs/measuring.md", "shipped scenarios", [".ci/scenario-table"]):
        table = subprocess.check_output(command, cwd=ROOT, encoding="utf-8")
        with open(f"{ROOT}/{page}", encoding="utf-8") as text:
            assert f"<!-- {name} -->\n{table}<!-- end of {name} -->" in text.read(), f"{page} is stale; run `make docs`"


def test_only_the_history_and_the_stored_formats_name_a_release():
    exempt = "CHANGELOG.md", "docs/upgrading.md", "docs/columns.md", "monitor/test/released/README.md"
    texts = {os.path.relpath(page, ROOT): prose(page) for page in pages(ROOT) if not page.endswith(exempt)}
    texts |= {path: Path(path).read_text().replace("\\&", "") for path in glob.glob(f"{BUILD}/man/*")}  # these contain --help
    release = re.compile(r"(?<![\w.])0\.[1-9]\.0(?!\.?\d)|\b(?:[Rr]elease|[Vv]ersion) 0\.\d")
    assert len(glob.glob(f"{BUILD}/man/*")) > 5
    named = [f"{name}: {line}" for name, text in texts.items() for line in text.splitlines() if release.search(line)]
    assert not named, named


def test_every_link_has_a_target():
    assert len(pages(ROOT)) > 20 and not broken(ROOT), broken(ROOT)


def test_the_index_lists_every_page_once():
    index = f"{ROOT}/docs/README.md"
    linked = [path for path, anchor in links(index) if not anchor]
    assert sorted([index, *linked]) == sorted(glob.glob(f"{ROOT}/docs/*.md")), linked
    assert (index, "") in links(f"{ROOT}/README.md")


def test_the_installed_manual_has_its_pages_charts_and_scenarios():
    with tempfile.TemporaryDirectory() as prefix:
        def make(target):
            subprocess.run(["make", "-s", target, f"PREFIX={prefix}"], cwd=ROOT, env={**os.environ, "MAKEFLAGS": ""}, check=True)

        make("install-docs")
        manual = os.path.join(prefix, "share", "doc", "dmonitor")
        assert sorted(os.listdir(f"{manual}/docs")) == sorted(glob.glob("*.md", root_dir=f"{ROOT}/docs"))
        missing = [path for _, path, _ in broken(manual) if os.path.isfile(path.replace(manual, str(ROOT)))]
        assert not missing and os.path.exists(f"{manual}/configs/demo.ini"), missing
        make("install-python")
        assert glob.glob("lib/python3*/site-packages/dmonitor/__init__.py", root_dir=prefix)
        make("uninstall")
        make("uninstall-python")
        assert not [name for _, _, names in os.walk(prefix) for name in names]


if __name__ == "__main__":
    main()
