"""The image for containers: the program, the C library, and nothing else. `docker load` and `podman load` take the
archive as it is; no engine is needed to make it, and no image of others."""
import hashlib
import io
import json
import re
import tarfile

from . import compose
from .compose_check import check_compose
from .place import CheckFailed, examples, missing, run
from .root import emulated, make_root, run_inside

# What `docker run` does without a command of its own.
SERVE = ["serve", "--listen", "0.0.0.0", "--advertise", "localhost", "--port", "9092", "--pulsar-port", "6650",
         "--admin-port", "8090", "--control-port", "8080", "--registry-port", "8081"]
PORTS = (6650, 6651, 6652, 8080, 8081, 8090, 8091, 8092, 9092, 9093, 9094)


def missing_to_make():
    return missing("readelf", "busybox")


def missing_to_check():
    return missing("chroot", "unshare")


def as_root(entry):
    """The same files make the same image, whoever owned them."""
    entry.uid = entry.gid = entry.mtime = 0
    entry.uname = entry.gname = ""
    return entry


def make(place):
    root = place.empty("container-root")
    make_root(place, root)
    # The fuzzer saves its findings there.
    (root / "found").mkdir()
    (root / "found").chmod(0o1777)
    plain = write_image(place, root, "container", [place.version, "latest"], {
        "Entrypoint": ["/wavetank"], "Cmd": SERVE, "Env": ["PATH=/"], "StopSignal": "SIGTERM",
        "User": "65534:65534", "ExposedPorts": {f"{port}/tcp": {} for port in PORTS}})
    compose.add_commands(place, root)
    return [plain, write_image(place, root, "compose", [f"{place.version}-compose", "compose"], compose.CONFIG)]


def write_image(place, root, kind, tags, command):
    layer = io.BytesIO()
    with tarfile.open(fileobj=layer, mode="w") as archive:
        for path in sorted(root.rglob("*")):
            archive.add(path, path.relative_to(root).as_posix(), recursive=False, filter=as_root)
    digest = hashlib.sha256(layer.getvalue()).hexdigest()
    config = json.dumps({
        "architecture": place.architecture.debian, "os": "linux", "created": "2026-01-01T00:00:00Z",
        "config": command,
        "rootfs": {"type": "layers", "diff_ids": [f"sha256:{digest}"]},
        "history": [{"created": "2026-01-01T00:00:00Z", "created_by": "wavetank"}],
    }).encode()
    name = f"{hashlib.sha256(config).hexdigest()}.json"
    manifest = [{"Config": name, "RepoTags": [f"wavetank:{tag}" for tag in tags], "Layers": ["layer.tar"]}]
    image = place.dist / f"wavetank-{place.version}-{kind}.tar"
    with tarfile.open(image, "w") as archive:
        for file, content in ((name, config), ("layer.tar", layer.getvalue()),
                              ("manifest.json", json.dumps(manifest).encode())):
            entry = as_root(tarfile.TarInfo(file))
            entry.size = len(content)
            archive.addfile(entry, io.BytesIO(content))
    return image


def job_arguments(place):
    """Those of the first pod of the Kubernetes Job on the page."""
    job = examples(place.root / "docs/campaigns/fuzzing.md", "yaml")[0]
    arguments = re.search(r"args: \[(.+)\]", job).group(1).replace("$(JOB_COMPLETION_INDEX)", "0")
    return [argument.strip('"') for argument in arguments.split(", ")]


def unpack(place, kind):
    root = place.empty(kind)
    with tarfile.open(place.dist / f"wavetank-{place.version}-{kind}.tar") as image:
        manifest = json.load(image.extractfile("manifest.json"))[0]
        command = json.load(image.extractfile(manifest["Config"]))["config"]
        with tarfile.open(fileobj=image.extractfile(manifest["Layers"][0])) as layer:
            layer.extractall(root, filter="fully_trusted")  # The default would change the mode of /tmp.
    return root, command


def check(place):
    """Runs the image's own files as a container would, without an engine."""
    if not place.architecture.is_foreign:
        check_compose(*unpack(place, "compose"))
    root, command = unpack(place, "container")
    # The ports of the image may be taken on this machine.
    options = ["0" if word.isdecimal() else word for word in command["Cmd"]]
    told = run_inside(place, root, *command["Entrypoint"], *options,
                      "--", *emulated(place, root, "/wavetank", "version"), user=command["User"])
    if "wavetank" not in told:
        raise CheckFailed(f"the image's command says: {told}")
    time_s = 60 if place.architecture.is_foreign else 5  # At least one run must end, also on a busy machine.
    told = run_inside(place, root, *command["Entrypoint"], *job_arguments(place), "--time", time_s, user=command["User"])
    if '"planned"' not in told:
        raise CheckFailed(f"a pod of the Job says: {told}")
