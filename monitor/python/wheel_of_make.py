"""Makes the wheel that pip installs: what `make build/python` builds, packed.

The usual tools would have to be downloaded for this, and would know nothing of make."""

import base64
import hashlib
import re
import subprocess
import sysconfig
import zipfile
from pathlib import Path


def _metadata() -> dict[str, str]:
    # Python 3.10 has no tomllib.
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


def _build() -> Path:
    built = Path("build/python")
    for goal in "headers", str(built):  # the first names packages that are missing
        if subprocess.run(["make", "-s", "-j2", "CFLAGS=-O2", goal]).returncode != 0:
            raise SystemExit("cannot build libdmonitor: see the errors above")
    return built


def build_wheel(wheel_directory: str, config_settings: object = None, metadata_directory: object = None) -> str:
    """What pip calls; see PEP 517."""
    metadata = _metadata()
    stem = f"{metadata['Name']}-{metadata['Version']}"
    tag = "py3-none-" + re.sub(r"\W", "_", sysconfig.get_platform())
    built = _build()
    files = {str(path.relative_to(built)): path.read_bytes() for path in sorted(built.glob("dmonitor/*"))}
    files[f"{stem}.dist-info/METADATA"] = _lines(metadata)
    files[f"{stem}.dist-info/WHEEL"] = _lines({"Wheel-Version": "1.0", "Root-Is-Purelib": "false", "Tag": tag})
    record = f"{stem}.dist-info/RECORD"
    files[record] = "".join(
        f"{name},sha256={base64.urlsafe_b64encode(hashlib.sha256(data).digest()).rstrip(b'=').decode()},{len(data)}\n"
        for name, data in files.items()
    ).encode() + f"{record},,\n".encode()
    wheel = f"{stem}-{tag}.whl"
    with zipfile.ZipFile(Path(wheel_directory) / wheel, "w", zipfile.ZIP_DEFLATED) as packed:
        for name, data in files.items():
            packed.writestr(name, data)
    return wheel


def build_sdist(sdist_directory: str, config_settings: object = None) -> str:
    raise SystemExit("dmonitor has no source distribution: install it from its repository with pip install git+URL")
