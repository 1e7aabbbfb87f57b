"""The project's GitHub Actions workflow, and those that the manual shows, pass actionlint."""
import os
import re
import shutil
import subprocess
import sys

sys.dont_write_bytecode = True

from runner import BUILD, ROOT, Skip, main, same


def findings(workflow):
    program = shutil.which("actionlint", path=f"{BUILD}/actionlint/bin:{os.environ['PATH']}")
    if not program:
        raise Skip("actionlint is not installed")
    done = subprocess.run([program, "-"], input=workflow, capture_output=True, text=True)
    return done.returncode, done.stdout + done.stderr


def test_the_projects_workflow():
    workflow = (ROOT / ".github/workflows/ci.yml").read_text()
    same(findings(workflow), (0, ""))
    same(findings(workflow.replace("inputs.full", "inputs.ful"))[0], 1, "a misspelt input is found")


def test_the_manuals_workflows():
    blocks = [block for page in ROOT.glob("docs/*.md")
              for block in re.findall(r"^```yaml\n(.*?)^```", page.read_text("utf-8"), re.MULTILINE | re.DOTALL)]
    workflows = [block for block in blocks if "runs-on:" in block]
    assert workflows
    for workflow in workflows:
        same(findings(workflow), (0, ""), workflow)


if __name__ == "__main__":
    main()
