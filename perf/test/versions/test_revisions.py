"""`run --against REVISION`."""
import json
import os
import re
import shutil
import signal
import subprocess
import textwrap
from pathlib import Path

from checking import PROGRAM, folder, in_folder, unwrapped
from repositories import (C_ENGINE, C_ENGINE_BUILD, C_LIBRARY_BUILD, ENVIRONMENT, INSTALLED, PROGRAM_ENGINE, PYTHON_ENGINE,
                          REPOSITORY, SCENARIO, TEMPORARY, c_library, commit, put, python_library, run, scenario, shell)
from runner import ROOT, Skip, main, same, slow, until
from stored_runs import read

LATEST = f"{folder}/results/latest"
FAST, SLOW = 100, 400
RULES = "--metric CPU/op --threshold 50% --strict"
ONE_PAIR = "--budget 1ms"


def python_bench(*keys):
    return {"bench/mine.py": PYTHON_ENGINE, "bench/mine.ini": scenario("file = mine.py", *keys)}


def slower_library(files):
    """Commit a fast library with `files`, install a copy, and make the working tree's slow."""
    put({"quicklock.py": python_library(FAST)}, INSTALLED)
    old = commit({"src/quicklock.py": python_library(FAST)} | files)
    put({"src/quicklock.py": python_library(SLOW)})
    return old


def against(words="", code=0, revision="HEAD", file="bench/mine.ini"):
    return run(f"--against {revision} {file} {RULES} {words}", code)


def cpu_us(words="", **how):
    """The CPU time per operation of the old and the new side, to the nearest 100 us."""
    text = against(f"{ONE_PAIR} {words}", code=4, **how)
    assert "did not run" not in text and "Nothing of" not in text, text
    check, = read(LATEST, "comparison.csv")
    return [round(float(check[side]) / 1000, -2) for side in ("base_median", "new_median")]


def is_undecided(why, **how):
    text = against(code=4, **how)
    assert "UNDECIDED" in text and why in text, text
    same(len(read(LATEST)), 2, "one pair is enough")
    same(json.loads(shell(f"performance_test compare --no-plots --format json {LATEST}", code=4))["verdict"], "UNDECIDED")


def snapshot(top=REPOSITORY):
    return {path: path.is_file() and path.read_bytes() for path in top.rglob("*")}


def test_the_revision_is_compared_with_the_working_tree():
    old = slower_library({})
    new = commit({})
    put(python_bench("path = ../src") | {"src/quicklock.py": python_library(SLOW + 1)})
    before = snapshot()
    text = against(revision="HEAD~1", code=3)
    same((snapshot(), os.listdir(TEMPORARY)), (before, []))

    markdown = shell(f"performance_test compare --format md {LATEST}", code=3).replace("\\", "")
    chart = " ".join(re.sub("<[^>]*>", " ", Path(LATEST, "charts/comparison.svg").read_text()).split())
    for output in text, markdown, chart:
        assert f"HEAD~1 ({old[:8]})" in output and f"the working tree ({new[:8]}, modified)" in output, output


def test_the_same_code_passes_and_is_called_so():
    commit({"src/quicklock.py": python_library(FAST)} | python_bench("path = ../src"))
    commit({"README": "a change that does not run"})
    text = against(revision="HEAD^")
    assert "PASS" in text and "Both sides ran the same code." in text, text


def test_the_installed_copy_does_not_pass():
    slower_library(python_bench())
    is_undecided(f"loaded {INSTALLED}/quicklock.py instead")
    put(python_bench("path = ."))
    is_undecided("Nothing of HEAD (")


def test_the_c_library_is_built_once_in_each_tree():
    put({"quick.c": c_library(200)}, INSTALLED)
    shell("cc -shared -fPIC -o libquick.so quick.c", INSTALLED)
    build = f"build = {C_LIBRARY_BUILD} && {C_ENGINE_BUILD} && git describe --tags >>{folder}/builds"
    commit({"src/quick.c": c_library(FAST), "bench/engine.c": "const int dmonitor_engine = does not compile"})
    shell("git tag v1")
    commit({"src/quick.c": c_library(SLOW), "bench/engine.c": C_ENGINE,
            "bench/mine.ini": scenario("file = mine.so", "path = ../src", build) + "hold = 0, 1 ns\n"})
    against(revision="v1", code=3)
    same([line[:4] for line in Path(folder, "builds").read_text().split()], ["v1-1", "v1"])
    same(shell("git status --short"), "?? bench/mine.so\n?? src/libquick.so")


def test_the_stored_commit_is_resumed():
    slower_library(python_bench("path = ../src"))
    against(ONE_PAIR, code=4)
    commit({"README": "HEAD now has the slow library"})
    assert "omit --against" in run(f"--resume {LATEST} --against HEAD", code=2)
    put({"src/quicklock.py": python_library(FAST)})
    assert "quicklock.py has changed" in run(f"--resume {LATEST}", code=2)
    put({"src/quicklock.py": python_library(SLOW)})
    assert "REGRESSED" in run(f"--resume {LATEST}", code=3, cwd=folder)
    same(os.listdir(TEMPORARY), [])


def test_an_edit_before_the_first_pair_is_called_modified():
    interrupt = f"import os\nif os.path.exists('{folder}/stop'): os.kill(int(open('{folder}/stop').read()), 2)\n"
    commit({"src/quicklock.py": python_library(FAST)} | python_bench("path = ../src") |
           {"bench/mine.py": PYTHON_ENGINE.replace("import quicklock\n", "import quicklock\n" + interrupt)})
    shell(f"echo $$ >{folder}/stop; exec performance_test run -o {folder}/results --against HEAD bench/mine.ini {RULES}", code=130)
    os.remove(f"{folder}/stop")
    put({"src/quicklock.py": python_library(SLOW)})
    assert ", modified)" in run(f"--resume {LATEST}", code=3)


def test_the_old_tree_does_not_survive_a_kill():
    slower_library({})
    for keys, started in ((["build = test -e ../new || sleep 600"], "*/*/bench/mine.ini"),
                          ([], "../results/*/dmonitor-run-*/run.ini")):
        put(python_bench("path = ../src", *keys) | {"new": ""})
        before = snapshot()
        with subprocess.Popen([PROGRAM, "run", "-o", f"{folder}/results", "--set", "duration=5s", "--against", "HEAD",
                               "bench/mine.ini"], cwd=REPOSITORY, env=os.environ | ENVIRONMENT, start_new_session=True) as harness:
            until(lambda: any(TEMPORARY.glob(started)), "the old side", 60)
            os.killpg(harness.pid, signal.SIGKILL)
        until(lambda: not any(TEMPORARY.glob("dmonitor-old-*")), "the removal of the tree", 60)
        same(snapshot(), before)


def test_the_ci_job_compares_only_the_pull_request():
    job = next(block for block in re.findall(r"```yaml\n(.*?)```", (ROOT / "docs/regressions.md").read_text(), re.S))
    depth, command = re.search(r"fetch-depth: (\d+).*run: (performance_test run [^\n]*)", job, re.S).groups()
    for on_main, in_request, code in (SLOW, FAST, 0), (FAST, SLOW, 3):
        shell(f"rm -rf '{REPOSITORY}' job", folder)
        commit({"src/quicklock.py": python_library(FAST)})
        shell("git checkout -qb topic")
        commit({"src/quicklock.py": python_library(in_request)} | python_bench("path = ../src"))
        shell("git checkout -q main")
        commit({"src/quicklock.py": python_library(on_main)})
        shell(textwrap.dedent(f"""
            git checkout -q --detach && git merge -q --no-ff -m merge topic && git update-ref refs/pull/1/merge HEAD
            git init -q ../job && cd ../job && git fetch -q --depth {depth} 'file://{REPOSITORY}' refs/pull/1/merge
            git checkout -q FETCH_HEAD"""))
        shell(f"{command} {RULES} --no-plots", Path(folder, "job"), code)
    assert "shallow clone" in run("--against HEAD~5 bench/mine.ini", 2, Path(folder, "job"))


def test_without_the_keys_each_side_has_its_own_engine():
    engine = PYTHON_ENGINE.replace("import quicklock\n", "").replace("quicklock.", "")
    commit(python_bench() | {"bench/mine.py": python_library(FAST) + engine, "bench/mine.ini": "not a scenario"})
    put(python_bench() | {"bench/mine.py": python_library(SLOW) + engine})
    same(cpu_us(), [FAST, SLOW])


def test_with_a_path_both_sides_have_the_working_trees_benchmark():
    slower_library({"bench/mine.py": "raise SystemExit", "bench/helper.py": "raise SystemExit"})
    put(python_bench("path = ../src") | {"bench/mine.py": "import helper\n" + PYTHON_ENGINE, "bench/helper.py": ""})
    same(cpu_us(), [FAST, SLOW])


def test_a_new_helper_below_a_directory_of_the_path_causes_no_doubt():
    commit({"quicklock.py": python_library(FAST)})
    put(python_bench("path = ..") | {"bench/mine.py": "import helper\n" + PYTHON_ENGINE, "bench/helper.py": ""})
    assert "PASS" in against()


def test_a_library_beside_the_engine_stays_the_revisions():
    for top in "", "lib/":
        commit({top + "quicklock.py": python_library(FAST)})
        put({top + "quicklock.py": python_library(SLOW), top + "mine.py": PYTHON_ENGINE,
             top + "mine.ini": scenario("file = mine.py", "path = .")})
        same(cpu_us(file=top + "mine.ini"), [FAST, SLOW])


def test_a_statically_linked_library_needs_only_a_build():
    commit({"quick.c": c_library(FAST), "engine.c": C_ENGINE, "mine.ini": scenario("file = mine.so", "build = make -s"),
            "Makefile": "mine.so: engine.o quick.o\n\tcc -shared -o $@ $^\nCFLAGS = -fPIC\n"})
    put({"quick.c": c_library(SLOW)})
    same(cpu_us(file="mine.ini"), [FAST, SLOW])

    commit({"engine.c": c_library(FAST) + C_ENGINE, "Makefile": "mine.so: engine.c\n\tcc -shared -fPIC -o $@ $^\n"})
    put({"engine.c": c_library(SLOW) + C_ENGINE})
    is_undecided("Nothing of HEAD", file="mine.ini")


def test_an_installed_c_library_does_not_pass():
    commit({"src/quick.c": c_library(FAST), "bench/engine.c": C_ENGINE,
            "bench/mine.ini": scenario("file = mine.so", f"build = {C_LIBRARY_BUILD} && {C_ENGINE_BUILD}")})
    INSTALLED.mkdir()
    shell(f"cc -shared -fPIC -o {INSTALLED}/libquick.so src/quick.c")
    put({"src/quick.c": c_library(SLOW)})
    is_undecided(f"loaded {INSTALLED}/libquick.so instead")


def test_a_second_installed_package_does_not_pass():
    put({"other/__init__.py": "", "other/core.py": ""}, INSTALLED)
    commit({"src/quicklock.py": "import other.core\n" + python_library(FAST), "lib/other/core.py": "", "tests/other/core.py": ""} |
           python_bench("path = ../src"))
    put({"tests/other/core.py": "# only a namesake"})
    assert "PASS" in against()
    put({"lib/other/core.py": "# changed"})
    is_undecided(f"loaded {INSTALLED}/other/core.py instead")


@slow
def test_a_program_runs_the_revisions_library():
    slower_library({"bench/mine.py": PROGRAM_ENGINE, "bench/mine.ini": scenario("command = python3 mine.py")})
    is_undecided("src/quicklock.py has changed since HEAD")
    put({"bench/mine.ini": scenario("command = python3 mine.py", "path = ../src"), "src/quicklock.py": python_library(5000)})
    before = snapshot()
    against(code=3)
    same(snapshot(), before)


def test_neither_side_has_an_advantage_from_bytecode():
    log = f"import os; print(__cached__.startswith('{TEMPORARY}'), os.path.exists(__cached__), file=open('{folder}/log', 'a'))\n"
    commit({"src/quicklock.py": log + python_library(FAST), "bench/mine.py": PROGRAM_ENGINE,
            "bench/mine.ini": scenario("command = python3 mine.py", "path = ../src") + "hold = 0, 1 ns\n"})
    text = against(ONE_PAIR, code=4)
    assert "Nothing of" not in text, text
    same(set(Path(folder, "log").read_text().splitlines()), {"True True"})


def test_the_outputs_of_a_build_are_not_copied():
    """As with CMake, the build directory remembers where the sources are."""
    build = (f"build = cd '{REPOSITORY}' && mkdir -p out && (test -e out/cache || pwd >out/cache) && "
             'cc -shared -fPIC -o out/mine.so bench/engine.c "$(cat out/cache)/quick.c"')
    commit({"quick.c": c_library(FAST), "bench/engine.c": C_ENGINE, ".gitignore": "out",
            "bench/mine.ini": scenario("file = ../out/mine.so", build)})
    put({"quick.c": c_library(SLOW)})
    same(cpu_us(), [FAST, SLOW])


def test_a_binary_that_only_the_working_tree_has_does_not_pass():
    load = "import ctypes, os\nif os.path.exists(fast := os.path.dirname(__file__) + '/fast.so'): ctypes.CDLL(fast)\n"
    commit({"src/quicklock.py": load + python_library(FAST), "src/fast.c": c_library(1)} | python_bench("path = ../src"))
    shell("cc -shared -fPIC -o src/fast.so src/fast.c")
    is_undecided("Only the new side loaded src/fast.so")


def test_a_renamed_module_does_not_pass():
    commit({"oldname.py": python_library(FAST), "util.py": ""})
    shell("git mv oldname.py quicklock.py")
    put({"quicklock.py": python_library(SLOW), "mine.py": "import util\n" + PYTHON_ENGINE,
         "mine.ini": scenario("file = mine.py", "path = .")})
    is_undecided("has no quicklock.py, so both sides ran", file="mine.ini")


def test_changes_that_did_not_run_are_named():
    commit({"src/quicklock.py": python_library(FAST), "src/other.py": "", "bench/helper.py": ""} | python_bench("path = ../src"))
    put({"src/other.py": "# changed", "bench/mine.py": "import helper\n" + PYTHON_ENGINE})
    text = against()  # the helper is copied too, but has not changed
    assert "the changes are in src/other.py." in text and "Changes in bench/mine.py are not measured" in text, text


def test_a_stale_binary_does_not_pass():
    commit({"quick.h": c_library(FAST), "engine.c": '#include "quick.h"\n' + C_ENGINE,
            "mine.ini": scenario("file = mine.so", "build = test -e mine.so || cc -shared -fPIC -o mine.so engine.c")})
    against(ONE_PAIR, code=4, file="mine.ini")
    put({"quick.h": c_library(SLOW)})
    is_undecided("but it is newer than every output", file="mine.ini")
    os.remove(REPOSITORY / "mine.so")
    put({"quick.h": c_library(FAST) + "/* only a comment */"})
    text = against(ONE_PAIR, code=4, file="mine.ini")
    assert "quick.h did not alter the binaries" in text and "outdated" not in text, text


def test_a_new_module_beside_the_engine_does_not_pass():
    commit({"portable.py": python_library(FAST), "mine.py": PYTHON_ENGINE, "mine.ini": scenario("file = mine.py", "path = ."),
            "quicklock.py": "try:\n    from accelerated import *\nexcept ImportError:\n    from portable import *\n"})
    put({"accelerated.py": python_library(SLOW)})
    is_undecided("has no accelerated.py, so both sides ran", file="mine.ini")


def test_an_installed_library_does_not_pass_although_path_has_another_module():
    slower_library({"tools.py": ""} | python_bench("path = ..") | {"bench/mine.py": "import tools\n" + PYTHON_ENGINE})
    is_undecided(f"loaded {INSTALLED}/quicklock.py instead")


def test_a_library_that_the_engine_links_to_does_not_pass():
    engine = "import tools\n" + PYTHON_ENGINE.replace("import quicklock\n", "").replace("quicklock.", "")
    put({"src/tools.py": "", "src/q.py": python_library(FAST) + engine,
         "bench/mine.ini": scenario("file = mine.py", "path = ../src")})
    (REPOSITORY / "bench/mine.py").symlink_to("../src/q.py")
    commit({})
    put({"src/q.py": python_library(SLOW) + engine})
    is_undecided("The new side loaded src/q.py")


def test_a_change_without_a_cause_in_the_code_is_called_so():
    library = python_library(f"({FAST} if 'dmonitor-old' in __file__ else {SLOW}) * 1")
    commit({"src/quicklock.py": library} | python_bench("path = ../src"))
    assert "comes from chance or from the surroundings" in against(code=3)


def test_a_revision_without_the_engine_is_undecided():
    slower_library({})
    put(python_bench() | {"plain.ini": SCENARIO.replace("mine", "null")})
    is_undecided("it has no bench/mine.py")
    is_undecided("only built-in engines", file="plain.ini")
    against(ONE_PAIR, code=4, file="plain.ini")
    run("--against HEAD plain.ini", code=4)


def test_submodules_and_ignored_exports_are_checked_out():
    commit({"quicklock.py": python_library(FAST), ".gitattributes": "* export-ignore"}, Path(folder, "library"))
    commit(python_bench("path = ../src"))
    shell("git -c protocol.file.allow=always submodule -q add ../library src && git commit -qm submodule")
    commit({"quicklock.py": python_library(SLOW)}, REPOSITORY / "src")
    same(cpu_us(), [FAST, SLOW])


def test_a_failed_build_is_reported():
    slower_library(python_bench("path = ../src", "build = cat new"))
    assert "No such file" in against(code=1)
    put({"bench/new": ""} | python_bench("path = ../src", "build = cat new ../src/new"))
    put({"src/new": ""})
    assert "failed with status 1 in the old tree of HEAD (" in against(code=1)
    assert "HEAD (" in against("--dry-run")
    same((os.listdir(TEMPORARY), Path(folder, "results").exists()), ([], False))


def test_an_absolute_path_in_a_command_does_not_pass():
    Path(folder, "link").symlink_to(REPOSITORY)
    commit({"bench/mine.py": PROGRAM_ENGINE, "bench/quicklock.py": python_library(FAST),
            "bench/mine.ini": scenario(f"command = python3 {folder}/link/bench/mine.py")})
    put({"bench/quicklock.py": python_library(SLOW)})
    assert "UNDECIDED" in against(code=4)


@slow
def test_a_git_hook_leaves_the_index_alone():
    slower_library(python_bench("path = ../src"))
    put({".git/hooks/pre-commit": f"#!/bin/sh\nperformance_test run -o {folder}/results --against HEAD bench/mine.ini {RULES}\n"})
    shell("chmod +x .git/hooks/pre-commit && git worktree add -q ../second")
    put({"src/quicklock.py": python_library(SLOW)}, Path(folder, "second"))
    for tree in REPOSITORY, Path(folder, "second"):  # in a linked tree, git also sets GIT_DIR
        assert "REGRESSED" in shell("git commit -qam slow", tree, code=1)
        same(shell("git status --short", tree), "M src/quicklock.py")


@slow
def test_without_access_times_only_a_program_is_undecided():
    slower_library(python_bench("path = ../src") | {"bench/program.py": PROGRAM_ENGINE,
                                                    "bench/program.ini": scenario("command = python3 program.py", "path = ../src")})
    if subprocess.run(["unshare", "-rm", "mount", "-t", "tmpfs", "none", folder], stderr=subprocess.DEVNULL).returncode != 0:
        raise Skip("no user namespaces")

    command = f"mount -t tmpfs -o noatime none $TMPDIR && performance_test run -o {folder}/results {RULES} --against HEAD"
    assert "REGRESSED" in shell(f"unshare -rm sh -c '{command} bench/mine.ini'", code=3)
    put({"src/quicklock.py": python_library(FAST + 1)})
    assert "not mounted with noatime" in unwrapped(shell(f"unshare -rm sh -c '{command} bench/program.ini'", code=4))


def test_a_file_or_directory_keeps_its_meaning():
    slower_library(python_bench("path = ../src"))
    shell("git branch bench && git branch a/b")
    assert "write bench^0" in against(code=2, revision="bench")
    for revision in "bench^0", "a/b":
        assert f"old version is {revision} (" in against("--dry-run", revision=revision)
    for revision in "nowhere", "HEAD..HEAD", "HEAD:src", "--all":
        assert "no such commit" in unwrapped(against(code=2, revision=revision)), revision


def noting(version):
    """A library that notes when it is loaded."""
    return f"def acquire(): pass\nopen('{folder}/loaded', 'a').write('{version} ')\n"


def loaded(revision="HEAD", file="bench/mine.ini", before="", cwd=REPOSITORY):
    """Run one pair of runs that must cause no doubt. Returns the versions that were loaded, and the output."""
    Path(folder, "loaded").write_text("")
    text = unwrapped(shell(f"{before} performance_test run --no-plots -o {folder}/results {ONE_PAIR} --metric CPU/op "
                           f"--against {revision} {file}", cwd, code=4))
    assert '"doubt"' not in Path(LATEST, "manifest.json").read_text(), text
    return " ".join(sorted(set(Path(folder, "loaded").read_text().split()))), text


def start_again():
    shell(f"rm -rf '{REPOSITORY}' job library inner", folder)


HOSTILE_SETTINGS = ("color.ui=always color.grep=always core.quotePath=true core.pager=false pager.grep=false grep.fullName=true "
                    "grep.patternType=fixed grep.lineNumber=true diff.noprefix=true diff.relative=true diff.external=false "
                    "log.showSignature=true status.branch=true status.showUntrackedFiles=no submodule.recurse=true core.abbrev=4 "
                    "core.warnAmbiguousRefs=false diff.ignoreSubmodules=all core.splitIndex=true core.fsmonitor=/bin/false")
HOSTILE_VARIABLES = ("GIT_TRACE=1 GIT_OBJECT_DIRECTORY=/nowhere GIT_COMMON_DIR=/nowhere GIT_DIR=/nowhere GIT_ICASE_PATHSPECS=1 "
                     "GIT_CONFIG=/nowhere GIT_NAMESPACE=other LC_ALL=C.UTF-8 LANGUAGE=de")


def set_hostile_settings():
    shell(f"for setting in {HOSTILE_SETTINGS}; do git config ${{setting/=/ }}; done")


def test_git_settings_and_file_names_do_not_keep_the_old_engine_source():
    engine = 'bench/"é\tn\\gine\n.c'
    commit({"src/quick.c": c_library(FAST), engine: "const int dmonitor_engine = does not compile", ".gitignore": "*.so",
            "bench/mine.ini": scenario("file = mine.so", "build = cc -shared -fPIC -o mine.so *.c ../src/quick.c")})
    put({engine: '#include "né w.h"\n' + C_ENGINE, "bench/né w.h": ""})
    set_hostile_settings()
    assert ", modified)" in loaded(before=HOSTILE_VARIABLES)[1]


def test_a_failure_of_git_ends_the_comparison():
    slower_library(python_bench("path = ../src"))
    for pattern in "for-each-ref*", "ls-tree*", "read-tree?--reset*", "diff-files*", "ls-files*--directory", "ls-files*standard":
        put({"git": f'#!/bin/sh\ncase "$*" in *{pattern}) echo broken >&2; exit 128; esac\nexec {shutil.which("git")} "$@"\n'},
            INSTALLED)
        text = shell(f"chmod +x {INSTALLED}/git; PATH={INSTALLED}:$PATH performance_test run --against HEAD bench/mine.ini", code=1)
        assert "broken" in text and "cannot check out HEAD" in text, (pattern, text)


def test_an_unreadable_repository_is_not_replaced_by_the_current_one():
    commit({"README": ""})
    commit(python_bench(), REPOSITORY / "inner")
    put({"inner/.git/config": "[broken"})
    assert "bad config" in against(code=2, file="inner/bench/mine.ini")


def test_the_commit_of_a_build_does_not_depend_on_git_settings():
    own = commit({"monitor/dmonitor.h": "", ".gitignore": "performance_test"})
    shutil.copy(PROGRAM, REPOSITORY)
    set_hostile_settings()
    assert f"commit {own}\n" in shell(f"{HOSTILE_VARIABLES} ./performance_test --version")
    put({"new.c": ""})
    assert f"commit {own}, with uncommitted changes" in shell("./performance_test --version")


def test_an_ambiguous_name_is_refused():
    first = commit(python_bench())
    shell("git tag main")
    commit({})
    shell(f"git branch {first[:7]} HEAD && git branch origin/next HEAD && git update-ref refs/remotes/origin/next HEAD^")
    set_hostile_settings()
    for name in "main", "main~0", "main^{commit}", first[:7], "origin/next":
        text = against("--dry-run", code=2, revision=name)
        assert "is ambiguous" in text and "refs/heads/" in text, text
    assert f"({first[:8]})" in against("--dry-run", revision="refs/tags/main")


def test_each_side_follows_its_own_links():
    for link, target in (("src", "{}"), ("src", f"{REPOSITORY}/{{}}"), ("src/quicklock.py", "../{}/quicklock.py"),
                         ("bench/quicklock.py", "../{}/quicklock.py")):
        start_again()
        put({"old/quicklock.py": noting("old"), "new/quicklock.py": noting("new")} | python_bench("path = ../src"))
        shell(f"mkdir -p {'' if link == 'src' else 'src'} bench && ln -s '{target.format('old')}' {link}")
        commit({})
        shell(f"ln -sfn '{target.format('new')}' {link}")
        versions, text = loaded()
        assert versions == "new old" and "same code" not in text, (link, target, versions, text)
    shell("ln -sfn ../old/quicklock.py bench/quicklock.py")
    assert "bench/quicklock.py has changed" in run(f"--resume {LATEST}", code=2)


def test_no_link_leads_the_old_side_to_the_working_tree():
    Path(folder, "alias").symlink_to(REPOSITORY)
    for link, target, is_new in (("src/quicklock.py", f"{folder}/alias/lib/quicklock.py", False), ("src", "../my repo/lib", False),
                                 ("bench/quicklock.py", "../lib/quicklock.py", False),
                                 ("bench/quicklock.py", f"{REPOSITORY}/lib/quicklock.py", True)):
        start_again()
        commit({"lib/quicklock.py": noting("old")} | python_bench("path = ../src"))
        shell(f"mkdir -p {'' if link == 'src' else 'src'} bench && ln -s '{target}' {link}")
        if not is_new:
            commit({})
        put({"lib/quicklock.py": noting("new")})
        same(loaded()[0], "new old", (link, target))


def test_a_link_to_the_output_of_a_build_is_kept():
    commit({"quick.c": c_library(FAST), "bench/engine.c": C_ENGINE, ".gitignore": "out.so",
            "bench/mine.ini": scenario("file = mine.so", "build = cc -shared -fPIC -o ../out.so engine.c ../quick.c")})
    shell("ln -s ../out.so bench/mine.so")
    commit({})
    put({"quick.c": c_library(SLOW)})
    same(cpu_us(), [FAST, SLOW])


def test_a_scenario_behind_a_changed_link_does_not_pass():
    for version, cost in ("v1", FAST), ("v2", SLOW):
        put({"quicklock.py": python_library(cost), "mine.py": PYTHON_ENGINE, "mine.ini": scenario("file = mine.py", "path = .")},
            REPOSITORY / version)
    shell("ln -s v1 current")
    commit({})
    shell("ln -sfn v2 current")
    is_undecided("The link current has changed", file="current/mine.ini")


FINDER = """import importlib.machinery, sys
class Finder:
    def find_spec(name, path=None, target=None): return importlib.machinery.PathFinder.find_spec(name, [%r])
sys.meta_path.append(Finder)
"""


def test_a_new_module_from_an_installation_does_not_pass():
    source = str(REPOSITORY / "src")
    for engine, keys, new, installation in (
            (PYTHON_ENGINE, "file = mine.py", "src/newlock.py", {"editable.pth": source}),
            (PYTHON_ENGINE, "file = mine.py", "src/newlock/__init__.py", {"hook.pth": "import hook", "hook.py": FINDER % source}),
            (PROGRAM_ENGINE, "command = python3 mine.py", "src/newlock.py", {"editable.pth": source}),
            (PROGRAM_ENGINE, "command = python3 mine.py", "src/newlock.py", {"newlock.py": python_library(SLOW)})):
        start_again()
        shell(f"rm -rf {INSTALLED}", folder)
        put(installation | {"sitecustomize.py": f"import site; site.addsitedir('{INSTALLED}')"}, INSTALLED)
        either = "import common\ntry: import newlock as quicklock\nexcept ImportError: import quicklock\n"
        commit({"src/quicklock.py": python_library(FAST), "src/common.py": "", "bench/mine.ini": scenario(keys, "path = ../src"),
                "bench/mine.py": either + engine.replace("import quicklock\n", "").replace(", quicklock", "")})
        put({new: python_library(SLOW)})
        is_undecided(f"{new.removeprefix('src')}, which is not code of HEAD")


def test_dependencies_within_the_repository_cause_no_doubt():
    commit({"src/quicklock.py": "import one, two\n" + noting("old"), ".gitignore": "deps"} | python_bench("path = .., ../src"))
    put({"deps/one.py": "", "venv/lib/python3/site-packages/two.py": ""})
    same(loaded(before="PYTHONPATH=$PWD/deps:$PWD/venv/lib/python3/site-packages")[0], "old")


def test_files_that_git_calls_unchanged_are_not_named():
    commit({"src/quicklock.py": noting("old"), "other/tool.py": "x = 1\n"} | python_bench("path = ../src"))
    for command in "git config core.autocrlf true", "git config core.autocrlf false && git sparse-checkout set src bench":
        shell(command)
        text = loaded()[1]
        assert not re.search("[cC]hanges (are )?in", text), text
    shell("git sparse-checkout disable && git update-index --skip-worktree other/tool.py && echo >>other/tool.py")
    assert "the changes are in other/tool.py" in loaded()[1]


def test_a_header_is_not_taken_for_a_library_of_its_name():
    put({"other.c": "void other(void) {}", "quick.c": c_library(SLOW)}, INSTALLED)
    shell("for name in other quick; do cc -shared -fPIC -o lib$name.so $name.c; done; cp libother.so libatomic.so", INSTALLED)
    build = f"build = cc -shared -fPIC -o mine.so engine.c -L{INSTALLED} -Wl,--no-as-needed"
    commit({"src/quick.c": '#include "atomic.h"\n#include "other.h"\n' + c_library(FAST), "src/atomic.h": "int a;",
            "src/other.h": "int b;", "src/quick.h": "int c;", "bench/engine.c": '#include "../src/quick.h"\n' + C_ENGINE,
            "bench/mine.ini": scenario("file = mine.so", f"{build} ../src/quick.c -latomic -lother")})
    loaded()
    put({"src/quick.c": c_library(SLOW), "bench/mine.ini": scenario("file = mine.so", f"{build} -lquick")})
    is_undecided(f"loaded {INSTALLED}/libquick.so instead")


def add_nested_submodules():
    """Commit the submodule `outer`, whose submodule `src` has the old library. Both are several commits behind their origins."""
    library, inner = Path(folder, "library"), Path(folder, "inner")
    commit({"quicklock.py": noting("old")}, inner)
    commit({"README": ""}, library)
    shell("git submodule -q add ../inner src && git commit -qm add", library)
    commit(python_bench("path = ../outer/src"))
    shell("git submodule -q add ../library outer && git submodule -q update --init --recursive && git commit -qm add")
    for number in range(3):
        commit({"quicklock.py": noting("new"), "NEWS": str(number)}, inner)
        shell("git -C src pull -q && git commit -qam update", library)


UPDATE = "git -C outer pull -q && git -C outer submodule -q update"
MOVE = "git mv outer moved && sed -i 's|path = |&../moved/src, |' bench/mine.ini && mkdir -p outer/src && touch outer/src/keep"
REMOVE = "git rm -q outer && mkdir -p outer/src && cp ../inner/quicklock.py outer/src"


@slow
def test_moved_and_removed_submodules_need_no_network():
    for change in f"{UPDATE} && {MOVE}", REMOVE:
        start_again()
        add_nested_submodules()
        shell(f"{change} && rm -rf ../library ../inner")
        set_hostile_settings()
        same(loaded()[0], "new old", change)


def test_a_moved_submodule_may_contain_its_repository():
    commit({"quicklock.py": noting("old")}, REPOSITORY / "my é [lib]")
    commit(python_bench("path = ../my é [lib], ../src") | {"src/keep": ""})
    shell("git config -f .gitmodules submodule.a.b.path 'my é [lib]' && git config -f .gitmodules submodule.a.b.url ../gone")
    commit({})
    shell("git rm -qr src && git mv 'my é [lib]' src && mkdir 'my é [lib]'")
    put({"src/quicklock.py": noting("new")})
    same(loaded()[0], "new old")


@slow
def test_the_ci_job_gets_the_submodules_of_the_base():
    depth, = re.findall(r"fetch-depth: (\d+), submodules: recursive", (ROOT / "docs/regressions.md").read_text())
    job = Path(folder, "job")
    for change in REMOVE, f"{UPDATE} && {MOVE}", UPDATE:
        start_again()
        add_nested_submodules()
        shell(f"{change} && git add . && git commit -qm change && git clone -q --depth {depth} 'file://{REPOSITORY}' ../job")
        shell(f"git submodule -q update --init --force --depth {depth} --recursive", job)
        before = snapshot(job)
        same(loaded("HEAD^1", cwd=job)[0], "new old", change)
        same(snapshot(job), before)

    shell("rm -rf inner", folder)
    text = run("--against HEAD^1 bench/mine.ini", 1, job)
    assert "cannot find or fetch commit" in text and "submodule outer/src" in text, text
    shell("git -C outer config submodule.src.update none", job)
    assert "lacks the submodule outer/src" in run(f"--against HEAD^1 bench/mine.ini {ONE_PAIR}", 1, job)


@slow
def test_a_submodule_that_is_stale_or_absent_is_reported():
    add_nested_submodules()
    shell(f"{UPDATE} && git commit -qam update && git -C outer checkout -q --recurse-submodules HEAD~3")
    assert "run git submodule update" in loaded("HEAD^")[1]
    shell("git submodule -q deinit --force outer")
    put({"src/quicklock.py": noting("old")} | python_bench("path = ../src"))
    commit({})
    assert "neither side has the submodule outer" in loaded()[1]


if __name__ == "__main__":
    main(in_folder)
