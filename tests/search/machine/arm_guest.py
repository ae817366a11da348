"""Boots Debian for aarch64 in QEMU, without a network, and runs shell text there as an ordinary user.

The guest sees the checkout and the folder of `./dev port arm` at their own paths, and can write only to its /tmp."""
import argparse
import base64
import lzma
import os
import shlex
import shutil
import subprocess
import sys
import tempfile
import threading
from pathlib import Path

from debian_kernel import image_in, pack_initrd, unpack_kernel

CHECKOUT = Path(__file__).resolve().parents[3]
PORTS = (CHECKOUT / os.environ.get("WT_BUILD_ROOT", "build") / "ports").resolve()
ROOT, BUILD = PORTS / "arm-root", PORTS / "arm"
# They are in the order of their dependencies. A kernel may have some built in.
MODULES = ("virtio", "virtio_ring", "virtio_mmio", "netfs", "fscache", "9pnet", "9pnet_virtio", "9p")
END = "=== the guest's exit code:"
INIT = """#!/busybox sh
/busybox mkdir -p /proc /dev /tmp /debian /usr /lib /bin /sbin
/busybox mount -t proc proc /proc; mount -t devtmpfs dev /dev; ln -s /proc/self/fd /dev/fd
mkdir /dev/shm; mount -t tmpfs shm /dev/shm; mount -t tmpfs tmp /tmp
for module in /modules/*; do insmod $module; done
share() {{ mkdir -p "$2"; mount -t 9p -o ro,trans=virtio,cache=loose,msize=512000 $1 "$2" || exit; }}
share share0 /debian; share share1 {checkout}; share share2 {ports}
for name in usr lib bin sbin; do mount --bind /debian/$name /$name; done
cp -a /debian/etc /; chmod 755 /
echo tester:x:{user}:{user}::/tmp:/bin/sh >/etc/passwd; echo 127.0.0.1 localhost >/etc/hosts
ip link set lo up; stty raw -echo; cd /tmp; set -o pipefail
export HOME=/tmp LANG=C.UTF-8 WT_BUILD_DIR={build} PATH={build}/bin:/usr/bin:/bin
echo "{end} 0"
while read -r text; do
  text=$(echo $text | base64 -d)
  /usr/bin/setpriv --reuid {user} --regid {user} --clear-groups bash -c "$text" </dev/null 2>&1 | cat
  echo "{end} $?"
done
"""


class Guest:
    def __init__(self, suite="trixie", flavour="arm64", processor="neoverse-n1"):
        files = unpack_kernel(PORTS / "arm-kernels", suite, flavour, ("vmlinuz*", *(f"{name}.ko*" for name in MODULES)))
        shares = [word for index, folder in enumerate((ROOT, CHECKOUT, PORTS)) for word in (
            "-fsdev", f"local,id=share{index},path={folder},security_model=none,readonly=on,multidevs=remap",
            "-device", f"virtio-9p-device,fsdev=share{index},mount_tag=share{index}")]
        with tempfile.TemporaryDirectory() as name:
            self._pack(files, Path(name, "root"), Path(name, "initrd"))
            self._qemu = subprocess.Popen(
                ["qemu-system-aarch64", "-M", "virt", "-cpu", processor, "-m", "4G", "-nodefaults", "-display", "none",
                 "-serial", "stdio", "-no-reboot", "-kernel", image_in(files), "-initrd", f"{name}/initrd", *shares,
                 "-append", "loglevel=1 panic=-1 mitigations=off cryptomgr.notests init_on_alloc=0"],
                stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True, errors="replace")
            self._await_end(600)

    @staticmethod
    def _pack(files, root, archive):
        (root / "modules").mkdir(parents=True)
        shutil.copy(ROOT / "bin/busybox", root)
        for index, name in enumerate(MODULES):
            for module in files.glob(f"{name}.ko*"):
                code = module.read_bytes()
                (root / f"modules/{index}.ko").write_bytes(lzma.decompress(code) if module.suffix == ".xz" else code)
        paths = {"checkout": CHECKOUT, "ports": PORTS, "build": BUILD}
        pack_initrd(root, INIT.format(user=os.getuid() or 1000, end=END,
                                      **{name: shlex.quote(str(path)) for name, path in paths.items()}), archive)

    def _await_end(self, limit_s, echoes=False):
        timer = threading.Timer(limit_s, self._qemu.kill)
        timer.start()
        output = ""
        try:
            for line in self._qemu.stdout:
                text, has_ended, code = line.partition(END)
                output += text
                if echoes:
                    print(text, end="", flush=True)
                if has_ended:
                    return int(code), output
        finally:
            timer.cancel()
        raise AssertionError(f"The guest has crashed, or has taken more than {limit_s} s. It printed:\n{output}")

    def run(self, text, limit_s=1200, echoes=False):
        """Returns the exit code and both outputs together."""
        print(base64.b64encode(text.encode()).decode(), file=self._qemu.stdin, flush=True)
        return self._await_end(limit_s, echoes)

    def close(self):
        self._qemu.kill()
        self._qemu.communicate()


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.ArgumentDefaultsHelpFormatter)
    parser.add_argument("text")
    parser.add_argument("--suite", default="trixie", help="the release of Debian whose kernel boots")
    parser.add_argument("--flavour", default="arm64", help="arm64-16k has larger pages")
    parser.add_argument("--processor", default="neoverse-n1", help="QEMU's name for it")
    parser.add_argument("--limit", type=int, default=1200, help="seconds")
    options = parser.parse_args()
    guest = Guest(options.suite, options.flavour, options.processor)
    try:
        return guest.run(options.text, options.limit, echoes=True)[0]
    finally:
        guest.close()


if __name__ == "__main__":
    sys.exit(main())
