"""Builds the wheel of `./dev package python` around a finished program; needs nothing but Python.

The program is the file that WAVETANK_PROGRAM names, its licences lie beside it. WAVETANK_ARCHITECTURE names its
processor, if that is not this machine's. WAVETANK_WASM names the folder of the WebAssembly module, if there is one.
The version is that of the project."""
import base64
import hashlib
import os
import pathlib
import platform
import re
import tomllib
import zipfile

HERE = pathlib.Path(__file__).resolve().parent
ARCHITECTURE = os.environ.get("WAVETANK_ARCHITECTURE") or platform.machine()
LINUX = os.environ.get("WT_LINUX_TAG", "manylinux_2_34")  # packages/making reads it from the program.
# With the module the wheel serves every system.
PLATFORMS = ["any"] if os.environ.get("WAVETANK_WASM") else [f"{LINUX}_{ARCHITECTURE}"]
# Without it, tests on macOS and Windows can still attach to a cluster. A cross-compiled wheel is published beside
# one with the module, to which pip must not prefer it.
if PLATFORMS != ["any"] and platform.machine() == ARCHITECTURE:
    PLATFORMS = ["macosx_10_9_universal2", *PLATFORMS, "win_amd64", "win_arm64"]
DATE = (2026, 1, 1, 0, 0, 0)  # of all files: the same sources make the same wheel


def project_version():
    text = (HERE.parent.parent / "CMakeLists.txt").read_text()
    return os.environ.get("WAVETANK_VERSION") or re.search(r"project\(wavetank VERSION ([0-9.]+)", text).group(1)


def metadata(project, version):
    lines = ["Metadata-Version: 2.1", f"Name: {project['name']}", f"Version: {version}",
             f"Summary: {project['description']}", f"License: {project['license']}",
             f"Requires-Python: {project['requires-python']}", f"Keywords: {','.join(project['keywords'])}",
             *(f"Classifier: {classifier}" for classifier in project["classifiers"]),
             "Description-Content-Type: text/markdown", "", (HERE / "README.md").read_text()]
    return "\n".join(lines)


def entry_points(project):
    groups = {"console_scripts": project["scripts"], **project["entry-points"]}
    return "".join(f"[{group}]\n" + "".join(f"{name} = {value}\n" for name, value in points.items()) + "\n"
                   for group, points in groups.items())


def contents(version):
    """Names, bytes and modes of all files of the wheel but its record."""
    project = tomllib.loads((HERE.parent.parent / "pyproject.toml").read_text())["project"]
    program = pathlib.Path(os.environ["WAVETANK_PROGRAM"])
    info = f"wavetank-{version}.dist-info"
    for path in sorted((HERE / "wavetank").iterdir()):
        if path.is_file():
            yield f"wavetank/{path.name}", path.read_bytes(), 0o644
    yield "wavetank/bin/wavetank", program.read_bytes(), 0o755
    if wasm := os.environ.get("WAVETANK_WASM"):
        for path in sorted(pathlib.Path(wasm).iterdir()):
            yield f"wavetank/wasm/{path.name}", path.read_bytes(), 0o644
    for licence in ("LICENSE", "THIRD-PARTY-NOTICES.txt"):
        yield f"{info}/licenses/{licence}", (program.parent / licence).read_bytes(), 0o644
    yield f"{info}/METADATA", metadata(project, version).encode(), 0o644
    yield f"{info}/entry_points.txt", entry_points(project).encode(), 0o644
    tags = "".join(f"Tag: py3-none-{name}\n" for name in PLATFORMS)
    yield f"{info}/WHEEL", f"Wheel-Version: 1.0\nGenerator: wavetank\nRoot-Is-Purelib: false\n{tags}".encode(), 0o644


def build_wheel(wheel_directory, config_settings=None, metadata_directory=None):
    version = project_version()
    name = f"wavetank-{version}-py3-none-{'.'.join(PLATFORMS)}.whl"
    record = ""
    with zipfile.ZipFile(pathlib.Path(wheel_directory) / name, "w", zipfile.ZIP_DEFLATED) as wheel:
        def add(path, content, mode):
            entry = zipfile.ZipInfo(path, DATE)
            entry.external_attr = (0o100000 | mode) << 16
            entry.compress_type = zipfile.ZIP_DEFLATED
            wheel.writestr(entry, content)

        for path, content, mode in contents(version):
            digest = base64.urlsafe_b64encode(hashlib.sha256(content).digest()).rstrip(b"=").decode()
            record += f"{path},sha256={digest},{len(content)}\n"
            add(path, content, mode)
        path = f"wavetank-{version}.dist-info/RECORD"
        add(path, f"{record}{path},,\n".encode(), 0o644)
    return name
