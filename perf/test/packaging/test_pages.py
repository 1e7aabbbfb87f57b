"""Tests of the manual's links, in the source tree and as installed.

    /usr/bin/python3 test_pages.py SERVER_PROGRAM [TEST]...
"""
import glob
import os
import re
import subprocess
import sys
import tempfile

sys.dont_write_bytecode = True
ROOT = os.path.normpath(os.path.join(os.path.dirname(os.path.abspath(__file__)), "..", "..", ".."))

from joining import run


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


def test_every_link_has_a_target():
    assert len(pages(ROOT)) > 20 and not broken(ROOT), broken(ROOT)


def test_the_readme_links_to_every_page():
    linked = {path for path, _ in links(os.path.join(ROOT, "README.md"))}
    missing = set(glob.glob(os.path.join(ROOT, "docs", "*.md"))) - linked
    assert not missing, missing


def test_the_installed_manual_has_its_pages_charts_and_scenarios():
    with tempfile.TemporaryDirectory() as prefix:
        def make(target):
            subprocess.run(["make", "-s", target, f"PREFIX={prefix}"], cwd=ROOT, env={**os.environ, "MAKEFLAGS": ""}, check=True)

        make("install-docs")
        manual = os.path.join(prefix, "share", "doc", "dmonitor")
        assert sorted(os.listdir(f"{manual}/docs")) == sorted(glob.glob("*.md", root_dir=f"{ROOT}/docs"))
        missing = [path for _, path, _ in broken(manual) if os.path.isfile(path.replace(manual, ROOT))]
        assert not missing and os.path.exists(f"{manual}/configs/demo.ini"), missing
        make("install-python")
        assert glob.glob("lib/python3*/site-packages/dmonitor/__init__.py", root_dir=prefix)
        make("uninstall")
        make("uninstall-python")
        assert not [name for _, _, names in os.walk(prefix) for name in names]


if __name__ == "__main__":
    run(sys.modules[__name__])
