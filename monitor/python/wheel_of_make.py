"""The build back end for pip. The wheel contains the Python package and the programs of `make install`.

The programs go to the environment's bin/, and their data files to its share/. A standard back end would have to be downloaded, and
could not use the Makefile.
"""

import base64
import hashlib
import os
import re
import shlex
import shutil
import subprocess
import sys
import sysconfig
import tempfile
import zipfile
from pathlib import Path

# Each key has a target install-KEY in the Makefile, which installs the listed programs.
PROGRAMS = {"monitor_server": ("monitor_server", "monitor_check"), "dmonitor": ("dmonitor",),
            "performance_test": ("performance_test", "producer_consumer")}


def _metadata() -> dict[str, str]:
    # Parse with a regular expression, because Python 3.10 has no tomllib.
    project = dict(re.findall(r'^([\w-]+) = "(.*)"$', Path("pyproject.toml").read_text(), re.MULTILINE))
    version = re.search(r'#define DMONITOR_VERSION "(.*)"', Path("monitor/dmonitor.h").read_text())
    assert version is not None
    return {
        "Metadata-Version": "2.1",
        "Name": project["name"],
        "Version": version[1],
        "Summary": project["description"],
        "Requires-Python": project["requires-python"],
    }


def _lines(fields: dict[str, str]) -> bytes:
    return "".join(f"{name}: {value}\n" for name, value in fields.items()).encode()


def _links_and_starts(build: Path, flags: list[str]) -> bool:
    """Whether a program that uses libzmq, and so the system's C++ library, works with these linker flags."""
    (build / "probe.c").write_text("int main(void) { return 0; }\n")
    compiler = shlex.split(f"{os.environ.get('CC') or 'gcc'} {os.environ.get('LDFLAGS', '')}")
    link = [*compiler, "-o", f"{build}/probe", f"{build}/probe.c", "-Wl,--no-as-needed", "-lzmq", *flags]
    return all(subprocess.run(command).returncode == 0 for command in (link, [f"{build}/probe"]))


def _embed_this_python(build: Path) -> list[str]:
    """Make the benchmark harness embed the running Python, by pointing pkg-config at it. Return the additional linker flags."""
    config = sysconfig.get_config_vars()
    version = config["LDVERSION"]  # for example 3.14t for a free-threaded Python
    # If Python was moved after it was built, LIBDIR may not exist, so fall back to the current prefix.
    libraries = Path(config["LIBDIR"] if os.path.isdir(config["LIBDIR"]) else f"{sys.base_exec_prefix}/lib")
    headers = sysconfig.get_path("include")
    shared, archive = libraries / f"libpython{version}.so", Path(config["LIBPL"], config["LIBRARY"])
    flags = []
    if not shared.exists():  # a static libpython is not position-independent, so link it into the executable
        flags = ["-no-pie", "-rdynamic", "-Wl,--whole-archive", str(archive), "-Wl,--no-whole-archive", f"-L{libraries}",
                 *re.findall(r"(?<!\S)-[lL]\S+", "{LIBS} {MODLIBS} {SYSLIBS}".format_map(config))]
    if not Path(headers, "Python.h").exists() or (flags and not _links_and_starts(build, flags)):
        print(f"{sys.executable} has no Python.h or no usable libpython, so engines can only use the system's Python", flush=True)
        return []
    (build / "python3-embed.pc").write_text(
        f'exec_prefix={sys.base_exec_prefix}\nName: Python\nDescription: Python\nVersion: {version}\nCflags: -I"{headers}"\n'
        + (f'Libs: "{shared}" -Wl,-rpath,"{libraries}"\n' if shared.exists() else ""))
    os.environ["PKG_CONFIG_PATH"] = f"{build}:{os.environ.get('PKG_CONFIG_PATH', '')}"
    if sys.base_exec_prefix == "/usr":
        return flags
    # Search this Python's library directory first: a process loads only one library of each name, and Python's modules may need
    # their own version, such as conda's libstdc++. Use DT_RPATH, which unlike DT_RUNPATH also covers indirect dependencies.
    search = ["-Wl,--disable-new-dtags", "-Xlinker", f"-rpath={libraries}"]
    if _links_and_starts(build, search):
        return flags + search
    print(f"The libraries in {libraries} do not work with libzmq, so the harness uses the system's", flush=True)
    return flags


def _set_interpreters(engines: Path) -> None:
    """Rewrite the #! lines of the engine scripts. external.py gets the Python that the benchmark workers embed. All scripts
    disable bytecode files, which `pip uninstall` would leave behind."""
    def query(option: str) -> str:
        return subprocess.check_output(["pkg-config", option, "python3-embed"], text=True).strip()

    for script in engines.glob("*.py"):
        python = "python3"
        if script.name == "external.py" and (engines / "python.so").exists():
            python = f"{query('--variable=exec_prefix')}/bin/python{query('--modversion')}"
        first, rest = script.read_bytes().split(b"\n", 1)
        if first.startswith(b"#!"):
            script.write_bytes(os.fsencode(f"#!/usr/bin/env -S PYTHONDONTWRITEBYTECODE=1 {shlex.quote(python)}\n") + rest)


def _obstacle(make: list[str], part: str) -> str:
    """Tell the user what a key of PROGRAMS needs. Return "" if it can be built."""
    if part == "performance_test" and subprocess.run([*make, "require-64-bit"], capture_output=True).returncode != 0:
        return "It needs a 64-bit system."
    packages = subprocess.check_output([*make, "-s", f"missing-{part}"], text=True).split()
    if not packages:
        return ""
    return (f"To build it on Debian:\n  sudo apt install {' '.join(packages)}\n"
            "  pip install --force-reinstall --no-cache-dir git+URL    # pip freeze shows the URL")


def _build(build: Path, root: Path, data: Path) -> None:
    """Fill `root` with the wheel's files. `data` is the directory in it that pip copies into the environment."""
    if not shutil.which("make") or not shutil.which(shlex.split(os.environ.get("CC") or "gcc")[0]):
        raise SystemExit("Cannot build libdmonitor without make, and GCC 16 or clang 22. See docs/installing.md.")
    prefix = data / "data"
    make = ["make", "--no-print-directory", f"-j{len(os.sched_getaffinity(0))}", f"B={build}", "CFLAGS=-O2"]

    def run(*goals: str) -> None:
        if subprocess.run([*make, *goals]).returncode != 0:
            raise SystemExit("cannot build dmonitor: see the errors above")

    run("headers")  # fails with a list of packages to install if the library's build dependencies are missing
    obstacles = {name: _obstacle(make, name) for name in PROGRAMS}
    buildable = [name for name in PROGRAMS if not obstacles[name]]
    if "performance_test" in buildable:
        make.append("PYTHON_LDFLAGS=" + shlex.join(_embed_this_python(build)).replace("$", "$$"))
    print("Building the library", *buildable, sep=", ", flush=True)
    # PREFIX is compiled into the programs, so it must not be the temporary directory.
    run(f"{build}/python", "install-docs", *(f"install-{name}" for name in buildable), "PREFIX=/usr/local", f"INSTALLED={prefix}")
    shutil.copytree(build / "python", root, dirs_exist_ok=True)
    _set_interpreters(prefix / "share/dmonitor/engines")
    scripts = (prefix / "bin").rename(data / "scripts")
    placeholder = Path("monitor/python/placeholder.sh").read_text()
    for part, obstacle in obstacles.items():
        for name in PROGRAMS[part] if obstacle else ():
            print(f"{name} is only a placeholder. {obstacle}", flush=True)
            (scripts / name).write_text(placeholder.replace("@NAME@", name).replace("@OBSTACLE@", obstacle))
            (scripts / name).chmod(0o755)


def _read_tree(root: Path) -> dict[str, tuple[bytes, int]]:
    """The content and mode of each file. A wheel has no symbolic links, so they become copies."""
    paths = sorted(Path(directory, name) for directory, _, names in os.walk(root, followlinks=True) for name in names)
    return {str(path.relative_to(root)): (path.read_bytes(), path.stat().st_mode) for path in paths}


def prepare_metadata_for_build_wheel(metadata_directory: str, config_settings: object = None) -> str:
    """Write only the metadata (PEP 517). Without this hook, pip compiles everything just to learn the version."""
    metadata = _metadata()
    directory = Path(metadata_directory, f"{metadata['Name']}-{metadata['Version']}.dist-info")
    directory.mkdir()
    (directory / "METADATA").write_bytes(_lines(metadata))
    return directory.name


def build_wheel(wheel_directory: str, config_settings: object = None, metadata_directory: object = None) -> str:
    """Build the wheel and return its file name. pip calls this hook; see PEP 517."""
    metadata = _metadata()
    stem = f"{metadata['Name']}-{metadata['Version']}"
    tag = "py3-none-" + re.sub(r"\W", "_", sysconfig.get_platform())
    # Use a relative path, because make cannot handle spaces, and a new directory, to avoid objects built for another Python.
    with tempfile.TemporaryDirectory(prefix="build-wheel-", dir=".") as directory:
        build = Path(Path(directory).name)
        root = build / "wheel"
        _build(build, root, root / f"{stem}.data")
        files = _read_tree(root)
    plain = 0o100644
    files[f"{stem}.dist-info/METADATA"] = _lines(metadata), plain
    files[f"{stem}.dist-info/WHEEL"] = _lines({"Wheel-Version": "1.0", "Root-Is-Purelib": "false", "Tag": tag}), plain
    record = f"{stem}.dist-info/RECORD"
    files[record] = "".join(
        f"{name},sha256={base64.urlsafe_b64encode(hashlib.sha256(data).digest()).rstrip(b'=').decode()},{len(data)}\n"
        for name, (data, _) in files.items()
    ).encode() + f"{record},,\n".encode(), plain
    wheel = f"{stem}-{tag}.whl"
    with zipfile.ZipFile(Path(wheel_directory) / wheel, "w") as packed:
        for name, (data, mode) in files.items():
            entry = zipfile.ZipInfo(name)
            entry.external_attr = mode << 16
            packed.writestr(entry, data, zipfile.ZIP_DEFLATED, compresslevel=1)
    return wheel


def build_sdist(sdist_directory: str, config_settings: object = None) -> str:
    raise SystemExit("dmonitor has no source distribution: install it from its repository with pip install git+URL")
