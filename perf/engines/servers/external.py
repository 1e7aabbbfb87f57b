#!/usr/bin/python3
"""external.py: loads the Python file of an external engine.

python_engine.c imports this module in each worker. As a program, it starts the engine's server with the file's launch().
The first line names the interpreter that the workers embed, so that both find the same packages.
"""

import contextlib
import glob
import importlib.machinery
import importlib.util
import os
import site
import sys
import traceback
from types import ModuleType, SimpleNamespace, TracebackType
from typing import Any, Callable, Sequence

VERSION = "%d.%d" % sys.version_info[:2] + ("t" if "t" in sys.abiflags else "")  # t: free-threaded
# The path of the engine's file, the modules that were there before it, and the advice to print if a module is missing (hint) or
# cannot be loaded (library_hint).
loaded = SimpleNamespace(path="", before=set(), hint="", library_hint="")


class EnginePathFinder:
    """Finds the modules in the engine's `path`. PYTHONPATH alone would lose to the import hook of an editable installation."""

    def __init__(self, directories: list[str]) -> None:
        self.directories = directories

    def find_spec(self, name: str, path: Sequence[str] | None, target: object = None) -> importlib.machinery.ModuleSpec | None:
        places = self.directories
        if path is not None:
            places = [place for place in path if place.startswith(tuple(top + os.sep for top in self.directories))]
        spec = importlib.machinery.PathFinder.find_spec(name, places)
        return spec if spec and spec.loader and name not in sys.builtin_module_names else None


def prefer(packages: str) -> None:
    """Put a directory of packages before those of the system, unless it is on the path already."""
    system = sys.path[:]
    site.addsitedir(packages)
    at = next((i for i, path in enumerate(system) if path.endswith("-packages")), len(system))
    sys.path[:] = system[:at] + sys.path[len(system):] + system[at:]


def use_active_environment() -> None:
    root = os.environ.get("VIRTUAL_ENV") or os.environ.get("CONDA_PREFIX") or ""
    packages = os.path.join(root, "lib", f"python{VERSION}", "site-packages")
    if root and os.path.isdir(packages):
        prefer(packages)
        sys.executable = os.path.join(root, "bin", "python")  # for the engine's child processes
        loaded.hint = f"; install it in {root}"
        if os.path.isdir(os.path.join(root, "conda-meta")):
            loaded.library_hint = f"; to use the libraries of {root}, install dmonitor there with pip"
    elif root:
        versions = [path.rpartition("python")[2] for path in glob.glob(glob.escape(root) + "/lib/python3.*")
                    if not os.path.islink(path)]
        loaded.hint = (f"; engines run in Python {VERSION}, but the environment {root} is for "
                       f"Python {' and '.join(versions) or 'of an unknown version'}; install dmonitor there with pip")


def use_own_environment() -> None:
    """If pip has installed this file in ROOT/share/dmonitor/engines, prefer the packages that it installs under ROOT."""
    root = os.path.realpath(os.path.join(os.path.dirname(__file__), "../../.."))

    def has_dmonitor(packages: str) -> list[str]:
        found = glob.glob(os.path.join(glob.escape(root), packages, "dmonitor-*.dist-info"))
        return [os.path.dirname(path) for path in found]

    if usable := has_dmonitor(f"lib*/python{VERSION}/*-packages") or has_dmonitor(""):  # the latter with pip --target
        prefer(min(usable))
        loaded.hint, loaded.library_hint = f"; install it in {min(usable)}", ""
        if os.path.exists(os.path.join(root, "pyvenv.cfg")):
            sys.executable = os.path.join(root, "bin", "python")
    elif other := has_dmonitor("lib*/python3*/*-packages"):
        loaded.hint = (f"; engines run in Python {VERSION} and cannot use {min(other)}; "
                       "rebuild dmonitor with that Python, which needs its headers and libpython")


def load(path: str) -> ModuleType:
    loaded.path = path
    loaded.hint = f"; install it for Python {VERSION}, or activate a virtual environment that has it"
    use_active_environment()
    use_own_environment()
    if directories := os.environ.get("DMONITOR_ENGINE_PATH"):
        sys.meta_path.insert(0, EnginePathFinder(directories.split(":")))
        loaded.hint = "; check the engine's path, and set build if the module is generated" + loaded.hint.replace(
            "; install", "; if it is a dependency, install", 1)
    loaded.before = set(sys.modules)
    sys.path.append(os.path.dirname(path))  # last, so that an engine named redis.py can import redis
    # Child processes of multiprocessing import the module by its name, unless another module has that name.
    name = os.path.basename(path)[:-len(".py")]
    found = importlib.util.find_spec(name) if name.isidentifier() and name not in sys.modules else None
    spec = importlib.util.spec_from_file_location(name if found and found.origin == path else "dmonitor_engine", path)
    assert spec is not None and spec.loader is not None
    module = sys.modules[spec.name] = importlib.util.module_from_spec(spec)
    # Compile the source directly: cached bytecode could be older than the file whose hash the results record.
    with open(path, "rb") as source:
        exec(compile(source.read(), path, "exec"), vars(module))
    return module


def report_modules() -> None:
    """List the engine's modules as loaded_code.h describes, except for the standard library. Its direct imports come first."""
    if not loaded.path or "DMONITOR_LOADED_CODE" not in os.environ:
        return
    with open(loaded.path, errors="replace") as source:
        text = source.read()

    standard = os.path.dirname(os.__file__) + os.sep
    found = []
    for name, module in list(sys.modules.items()):
        with contextlib.suppress(AttributeError, KeyError):
            file = object.__getattribute__(module, "__dict__")["__file__"]  # getattr() would load a lazy module
            is_standard = isinstance(file, str) and file.startswith(standard) and "-packages" not in file
            if isinstance(file, str) and file != loaded.path and name not in loaded.before and not is_standard:
                package = name.partition(".")[0]
                found.append((package not in text, name, f"{package}\t{os.path.realpath(file)}\n"))

    with open(os.environ["DMONITOR_LOADED_CODE"], "ab", buffering=0) as report:
        report.write(os.fsencode("".join(line for _, _, line in sorted(found))))


def load_class(path: bytes, has_command: int) -> Any:
    """Return the file's Client. Beside a command, the file serves only for the clean-up, and a function remove(setup) is enough."""
    module = load(os.fsdecode(path))

    class Remover:
        def __init__(self, setup: SimpleNamespace) -> None:
            self.setup = setup

        def remove(self) -> None:
            module.remove(self.setup)

    if has_command and not hasattr(getattr(module, "Client", None), "remove"):
        return Remover if hasattr(module, "remove") else object
    if not hasattr(module, "Client"):
        raise NameError(f"{os.path.basename(loaded.path)} does not define a class Client")
    return module.Client


def connect(client: Any, host: str, port: int, name: str, role: str, options: str, ack: int, capacity: int,
            item_bytes: int) -> Any:
    return client(SimpleNamespace(host=host, port=port, name=name, role=role, ack=bool(ack), capacity=capacity,
                                  options=dict(pair.split("=", 1) for pair in options.split()), item_bytes=item_bytes))


def method(client: Any, name: str) -> Callable[..., Any]:
    def missing(*_: Any) -> None:
        hint = "; to measure its lock, set workload = lock" if name in ("put", "get") and hasattr(client, "lock") else ""
        raise NotImplementedError(f"the class Client has no method {name}{hint}")

    return getattr(client, name, missing)


def describe(error: BaseException, trace: TracebackType | None) -> str:
    """Return a one-line message with the exception and the line of the engine's file that caused it."""
    lines = [line for frame, line in traceback.walk_tb(trace) if frame.f_code.co_filename == loaded.path]
    text = str(error) or ", ".join(repr(argument) for argument in error.args)
    if isinstance(error, SyntaxError) and error.filename == loaded.path:
        lines, text = [error.lineno or 1], error.msg
    place = f"{os.path.basename(loaded.path)}:{lines[-1]}: " if lines else ""
    hint = loaded.hint if isinstance(error, ModuleNotFoundError) else loaded.library_hint if isinstance(error, ImportError) else ""
    whole = f"{place}{type(error).__name__}{': ' if text else ''}{text}{hint}"
    if hasattr(error, "is_complete_message"):
        whole = text
    return " ".join(whole.split()).encode(errors="replace").decode()


def main() -> None:
    import serve

    serve.adopt_descendants()  # loading the file may start processes
    with contextlib.suppress(ValueError):
        sys.path.remove(os.path.dirname(os.path.realpath(__file__)))
    try:
        with contextlib.redirect_stdout(sys.stderr):  # the harness reads standard output
            module = load(sys.argv[sys.argv.index("--file") + 1])
    except BaseException as error:
        serve.kill_descendants()
        print("absent" if isinstance(error, ModuleNotFoundError) else "failed", describe(error, error.__traceback__))
        return
    if hasattr(module, "launch"):
        serve.run(module.launch)
    else:
        serve.kill_descendants()
        print(f"absent {os.path.basename(loaded.path)} defines no launch(); set server = tcp://HOST:PORT, "
              "or add the feature serverless")


if __name__ == "__main__":
    sys.dont_write_bytecode = True
    main()
