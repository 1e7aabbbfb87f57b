"""The keys `path` and `build` without git, and what a comparison of two files says about the code that ran."""
import sys
from pathlib import Path

from checking import folder, in_folder
from repositories import (C_ENGINE, C_ENGINE_BUILD, C_LIBRARY_BUILD, INSTALLED, PROGRAM_ENGINE, PYTHON_ENGINE, REPOSITORY,
                          c_library, put, python_library, run, scenario, shell)
from runner import BUILD, ROOT, Skip, main, same
from stored_runs import read

LATEST = f"{folder}/results/latest"
BROKEN = "raise SystemExit('the installed copy')"


def once(*keys, code=0, words=""):
    put({"bench/mine.ini": scenario(*keys)})
    return run(f"--repetitions 1 {words} bench/mine.ini", code)


def test_a_path_precedes_installed_modules_and_their_import_hooks():
    hook = ("import sys, importlib.util as u\nclass Hook:\n    def find_spec(self, name, *_):\n"
            f"        return u.spec_from_file_location(name, '{INSTALLED}/quicklock.py') if name == 'quicklock' else None\n"
            "sys.meta_path.insert(0, Hook())")
    put({"quicklock.py": BROKEN, "sitecustomize.py": hook}, INSTALLED)
    put({"src/quicklock.py": python_library(10), "bench/mine.py": PYTHON_ENGINE})
    assert "the installed copy" in once("file = mine.py", code=1)
    assert "PASS" in once("file = mine.py", "path = ., ../src")


def test_a_path_has_programs():
    put({"src/quicklock.py": python_library(10), "src/true": f"#!{sys.executable}\n{PROGRAM_ENGINE}"})
    (REPOSITORY / "src/true").chmod(0o755)
    assert "PASS" in once("command = true", "path = ../src")


def test_an_ordinary_run_builds_its_engine():
    put({"src/quick.c": c_library(10), "bench/engine.c": C_ENGINE})
    keys = "file = mine.so", "path = ../src", f"build = {C_LIBRARY_BUILD} && {C_ENGINE_BUILD} && echo >>count"
    once(*keys, words="--dry-run")
    shell("performance_test plan bench/mine.ini")
    assert not (REPOSITORY / "bench/count").exists()
    assert "PASS" in once(*keys)
    run(f"--resume {LATEST}")
    same((REPOSITORY / "bench/count").read_text(), "\n")
    (REPOSITORY / "bench/mine.so").unlink()
    assert "PASS" in run(f"{LATEST}/resolved.ini")


def link_with_unpacked_libraries():
    """Link the harness as a build without root does. It needs libdirect, which needs libindirect. Returns the program."""
    build = Path(folder, "build")
    put({"run": Path(ROOT, ".ci/run-unpacked").read_text(), "root/usr/lib/empty.c": ""}, build / "deps")
    (build / "deps/run").chmod(0o755)
    shell("for name in indirect quick; do cc -shared -o lib$name.so empty.c; done; "
          "cc -shared -o libdirect.so empty.c -L. -Wl,--no-as-needed -lindirect", build / "deps/root/usr/lib")
    built = Path(BUILD).absolute()
    inputs = [built / "obj/perf/performance_test.o", *built.glob("*.a")]
    (build / "obj/perf").mkdir(parents=True)
    for path in *inputs, built / "engines", built / "monitor_server", *built.glob("deps/root/usr/lib/*-linux-*"):
        (build / path.relative_to(built)).symlink_to(path)
    (build / "external.py").symlink_to(f"{ROOT}/perf/engines/servers/external.py")
    unchanged = " ".join(f"-o {build / path.relative_to(built)}" for path in inputs)
    shell(f"make -s B={build} {unchanged} PYTHON_LDFLAGS='-Wl,--no-as-needed -ldirect' {build}/performance_test", ROOT)
    return build / "performance_test"


def test_a_path_precedes_unpacked_libraries():
    if b"__asan_init" in Path(BUILD, "performance_test").read_bytes():
        raise Skip("the harness is linked again without a sanitizer")
    harness = link_with_unpacked_libraries()
    put({"src/quick.c": c_library(10), "src/own.c": "void own(void) {}", "bench/engine.c": C_ENGINE,
         "bench/mine.py": PYTHON_ENGINE,
         "src/quicklock.py": "import ctypes\nacquire = ctypes.CDLL('libquick.so').quick_acquire\nctypes.CDLL(None).own"})
    shell(f"{C_LIBRARY_BUILD} && {C_ENGINE_BUILD} && cc -shared -o ../src/libindirect.so ../src/own.c", REPOSITORY / "bench")
    for file in "mine.so", "mine.py":
        put({"bench/mine.ini": scenario(f"file = {file}", "path = ../src")})
        shell(f"{harness} run --no-plots -o {folder}/results --repetitions 1 bench/mine.ini")
        same([row["status"] for row in read(LATEST)], ["ok"], file)


def test_two_engines_of_a_suite_have_their_own_paths():
    for name in "a", "b":
        put({f"{name}/quicklock.py": f"open('{folder}/log', 'a').write('{name}')\ndef acquire(): pass"})
    other = "[engine other]\nfile = mine.py\npath = b\nfeatures = lock, serverless\n"
    put({"mine.py": PYTHON_ENGINE, "s.ini": other + scenario("file = mine.py", "path = a").replace("= mine\n", "= mine, other\n")})
    run("--repetitions 1 s.ini")
    same((set(Path(folder, "log").read_text()), [row["status"] for row in read(LATEST)]), ({"a", "b"}, ["ok", "ok"]))


def test_a_wrong_path_starts_nothing():
    put({"bench/mine.py": PYTHON_ENGINE})
    assert "nowhere is not a directory" in once("file = mine.py", "path = nowhere", code=2)
    assert "names no directory" in once("file = mine.py", "path = ,", code=2)
    assert "cannot be used with --bind" in once("file = mine.py", "path = .", code=2, words="--bind tcp://127.0.0.1:*")
    assert "cannot read" in once("file = mine.so", "build = true", code=2)
    assert not Path(folder, "results").exists()


def two_files(*keys, engine=PYTHON_ENGINE, new_engine=""):
    for side, cpu_us in ("old", 10), ("new", 20):
        put({f"{side}/quicklock.py": python_library(cpu_us), f"{side}/mine.ini": scenario(*keys),
             f"{side}/mine.py": engine + (new_engine if side == "new" else "")})
    return run("--budget 1ms --against old/mine.ini new/mine.ini", 4)


def test_two_files_name_the_library_that_they_share():
    put({"quicklock/__init__.py": python_library(10)}, INSTALLED)
    text = two_files("file = mine.py")
    assert f"ran the same code, with one copy of quicklock ({INSTALLED}/quicklock). To give each side" in text, text
    assert "old version is old/mine.ini" in text, text
    text = two_files("file = mine.py", new_engine="# changed")
    assert "same code" not in text and "one copy of quicklock" in text, text
    assert "Both sides" not in two_files("file = mine.py", "path = .")
    text = two_files("command = python3 mine.py", engine=PROGRAM_ENGINE)
    assert "same code" not in text and "cannot see which scripts" in text, text


def test_two_c_engines_name_the_library_that_they_share():
    put({"quick.c": c_library(10), "engine.c": C_ENGINE}, INSTALLED)
    shell("cc -shared -fPIC -o libquick.so quick.c", INSTALLED)
    text = two_files("file = mine.so", f"build = cc -shared -fPIC -o mine.so {INSTALLED}/engine.c -L{INSTALLED} -lquick")
    assert f"ran the same code, with one copy of libquick.so ({INSTALLED}/libquick.so)" in text, text


def test_a_queue_for_threads_is_explained():
    engine = ("import queue\nclass Client:\n    def __init__(self, setup): self.items = queue.Queue({})\n"
              "    def put(self, item): self.items.put(item)\n    def get(self, timeout):\n"
              "        try: return self.items.get(timeout=timeout)\n        except queue.Empty: pass\n")
    for size, keys in (0, "items = 5"), (0, "mode = open\nrate = 100/s\nduration = 100 ms"), (2, "items = 5\ntimeout = 2 s"):
        put({"mine.py": engine.format(size), "s.ini": "[engine mine]\nfile = mine.py\nfeatures = serverless\n[scenario s]\n"
                                                      f"engine = mine\ndrain = 200 ms\nrepetitions = 1\n{keys}\n"})
        run("s.ini", code=1)
        assert "a queue for threads" in read(LATEST)[0]["status_reason"], read(LATEST)[0]["status_reason"]


if __name__ == "__main__":
    main(in_folder)
