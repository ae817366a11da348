"""A minimal Debian 13 in a folder, with an ordinary user and a clone of the checkout. It needs root."""

import os
import re
import shutil
import subprocess
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
USER = "newcomer"
CLONE = f"/home/{USER}/wavetank"
# These say how this machine reaches the registries, and how much of it a build may take.
INHERITED = re.compile(r"(?i)(https?|no)_proxy|WT_JOBS")
CERTIFICATES = "usr/local/share/ca-certificates"
# The mounts and all processes end with their namespaces, so the folder can be deleted safely.
ENTER = """mount --bind "$0" "$0" && mount -t proc proc "$0/proc" && mount --rbind /dev "$0/dev" &&
mount --rbind /sys "$0/sys" && chroot "$0" "$@"; exit"""


def command_in(root, user):
    """Returns the command that runs a script of Bash, which is its next argument, in the clone."""
    variables = {name: value for name, value in os.environ.items() if INHERITED.fullmatch(name)}
    variables |= dict.fromkeys(("PIP_CERT", "SSL_CERT_FILE", "CURL_CA_BUNDLE"), "/etc/ssl/certs/ca-certificates.crt")
    variables |= {"LANG": "C.UTF-8", "DEBIAN_FRONTEND": "noninteractive"}
    return [
        "unshare",
        "--mount",
        "--pid",
        "--kill-child",
        "sh",
        "-c",
        ENTER,
        str(root),
        "setpriv",
        "--reuid",
        user,
        "--regid",
        user,
        "--init-groups",
        "--reset-env",
        "env",
        f"--chdir={CLONE}",
        *(f"{name}={value}" for name, value in variables.items()),
        "bash",
        "-ec",
    ]


def bootstrap(base):
    if base.exists():
        return
    unfinished = base.with_suffix(".unfinished")
    shutil.rmtree(unfinished, ignore_errors=True)
    unfinished.mkdir(parents=True)
    subprocess.run(
        [
            "unshare",
            "--mount",
            "debootstrap",
            "--variant=minbase",
            "--include=sudo,git,ca-certificates",
            "trixie",
            unfinished,
        ],
        check=True,
    )
    unfinished.rename(base)


def copy_checkout(target):
    """Uncommitted changes count too, as in every other check."""
    listed = subprocess.check_output(["git", "ls-files", "-zco", "--exclude-standard"], cwd=ROOT, text=True)
    for name in listed.split("\0"):
        if (ROOT / name).is_file():
            (target / name).parent.mkdir(parents=True, exist_ok=True)
            shutil.copy(ROOT / name, target / name)


def make(root, has_sudo):
    """Replaces `root` by a fresh system. The result of debootstrap is kept beside it."""
    bootstrap(root.with_name("base"))
    shutil.rmtree(root, ignore_errors=True)
    subprocess.run(["cp", "-a", root.with_name("base"), root], check=True)
    for name in ("etc/hosts", "etc/resolv.conf"):
        shutil.copyfile(f"/{name}", root / name)
    for certificate in Path("/", CERTIFICATES).glob("*.crt"):
        shutil.copy(certificate, root / CERTIFICATES)
    (root / "etc/apt/apt.conf.d/yes").write_text('APT::Get::Assume-Yes "true";\n')
    (root / "usr/sbin/policy-rc.d").write_text("#!/bin/sh\nexit 101\n")  # No package starts a service.
    (root / "usr/sbin/policy-rc.d").chmod(0o755)
    if has_sudo:
        (root / "etc/sudoers.d" / USER).write_text(f'Defaults env_keep += "*_proxy"\n{USER} ALL=(ALL) NOPASSWD: ALL\n')
    copy_checkout(root / CLONE[1:])
    subprocess.run(
        [
            *command_in(root, "root"),
            f"""update-ca-certificates
        git init -q -b main; git add -A; git -c user.name=check -c user.email=check@localhost commit -qm Checkout
        useradd {USER}; chown -R {USER}: ..""",
        ],
        check=True,
    )
