"""Boots the stock kernel of Debian unstable in QEMU, without a network or a disk, and lets a search find a bug."""
import re
import shutil
import subprocess
import sys
import tempfile
from pathlib import Path

from debian_kernel import KEYRING, image_in, pack_initrd, unpack_kernel
from machine import BUILD, PROGRAM

INIT = """#!/bin/sh
export PATH=/bin
for name in mount rm uname poweroff; do busybox ln -s busybox /bin/$name; done
mount -t proc proc /proc
mount -t devtmpfs dev /dev
cd /work
printf '1\\n2\\n3\\n' > orders
wavetank explore --brokers 1 --set offsets.topic.num.partitions=1 --topic invoices --repeats 1 \\
  --load orders=orders --service 'billing relay faulty' --only 'kill before Produce invoices by billing #1'
echo "exit code $? on Linux $(uname -r)"
poweroff -f
"""


def pack_guest(root, archive):
    for name in "bin", "etc", "proc", "dev", "tmp", "work":
        (root / name).mkdir(parents=True)
    programs = {"wavetank": PROGRAM, "billing": BUILD / "bin/process_billing", "sh": "/bin/sh",
                "busybox": shutil.which("busybox")}
    for name, path in programs.items():
        subprocess.run(["strip", "-o", root / "bin" / name, path], check=True)
        libraries = subprocess.run(["ldd", path], capture_output=True, text=True, check=False).stdout
        for library in re.findall(r"\s/(\S+) \(", libraries):
            (root / library).parent.mkdir(parents=True, exist_ok=True)
            shutil.copy("/" + library, root / library)
    shutil.copy("/etc/ld.so.cache", root / "etc")  # The C++ runtime may be outside the loader's default folders.
    pack_initrd(root, INIT, archive)


def main():
    if not KEYRING.exists() or not all(map(shutil.which, ["qemu-system-x86_64", "busybox", "cpio", "apt-get"])):
        print("skipped: It needs Debian with qemu-system-x86, busybox-static and cpio.")
        return 77
    image = image_in(unpack_kernel(BUILD / "kernel", "unstable", "amd64"))
    with tempfile.TemporaryDirectory() as name:
        pack_guest(Path(name, "root"), Path(name, "initrd"))
        console = subprocess.check_output(
            ["qemu-system-x86_64", "-cpu", "max", "-m", "2G", "-nographic", "-no-reboot", "-nic", "none", "-kernel",
             image, "-initrd", f"{name}/initrd", "-append", "console=ttyS0 quiet panic=-1"],
            stdin=subprocess.DEVNULL, text=True, errors="replace", timeout=1500)
    print(console.replace("\x1b", ""))
    return 0 if "exit code 5 on" in console and "LOST" in console and "cannot be patched" not in console else 1


if __name__ == "__main__":
    sys.exit(main())
