"""Installs Wavetank as a newcomer would, in a minimal Debian 13 below the build folder. Each way compiles everything.

readme      An ordinary user with sudo follows the README word for word, and then the Python tutorial's search.
conda       A user without root runs `./dev run --once` and `./dev test` with micromamba.
pip         pip installs from a git URL, once the packages that its error names are there.
dockerfile  Root runs the commands of the Dockerfile.
"""

import argparse
import os
import re
import shlex
import shutil
import subprocess
import sys
from pathlib import Path

import debian_root
from debian_root import CLONE, ROOT, USER

sys.path[:0] = [str(ROOT / "packages"), str(ROOT / "tests/docs")]
from making.pages import script_of, section_of  # noqa: E402
from making.place import CheckFailed  # noqa: E402
from shown import require_printed  # noqa: E402

README = ROOT / "README.md"
TUTORIAL = ROOT / "docs/start/tutorial-python.md"
SEARCH = "Search for the other faults"
TOOLCHAIN = "apt-get update; apt-get install --no-install-recommends libc6-dev binutils; cmake/toolchain.sh"
IMPORT_IN_VIRTUAL_TIME = "wavetank test --allow no-test -- python -c 'import wavetank'"
PIP = f"""cd; python3 -m venv venv; . venv/bin/activate
if pip install git+file://{CLONE} >refusal 2>&1; then exit 1; fi
hint=$(grep -o -m 1 'sudo apt-get install .*' refusal); $hint
pip install -v git+file://{CLONE}
wavetank demo --once; {IMPORT_IN_VIRTUAL_TIME}"""


def commands_of(page, heading):
    return re.search(r"(?s)```\w+\n(.*?)```", section_of(page, heading))[1]


def readme(is_fedora):
    """Returns the script, and the text whose output it must print."""
    text, install = README.read_text(), commands_of(README, "Install")
    headings = [one for one in re.findall(r"(?m)^## (.*)", text)[1:] if "```sh" in section_of(README, one)]
    if is_fedora:
        install = install.partition("sudo apt")[0] + commands_of(ROOT / "docs/reference/systems.md", "Fedora")
        headings = [one for one in headings if "-lrapidcheck" not in section_of(README, one)]
        print("The campaign is left out, because it needs RapidCheck, of which Fedora has no package.")
    steps = [
        commands_of(README, ""),
        install,
        'samples=$(mktemp -d); cp -R examples/tutorial-python/. "$samples"; cd "$samples"',
        *(script_of(README, heading) for heading in headings),
        re.search(r"`(wavetank test -- .*?)`", text)[1],
        commands_of(TUTORIAL, ""),
        script_of(TUTORIAL, SEARCH),
    ]
    shown = [text.partition("\n## ")[0], *(section_of(README, one) for one in headings), section_of(TUTORIAL, SEARCH)]
    return "\n".join(steps), "".join(shown)


def dockerfile():
    """All stages share one system here, so this cannot show that the last stage lacks a package."""
    steps = []
    for instruction, rest in re.findall(r"(?m)^([A-Z]+) (.*)", (ROOT / "Dockerfile").read_text().replace("\\\n", "")):
        if instruction == "RUN":
            steps.append(f"sh -c {shlex.quote(rest)}")
        elif instruction == "COPY":
            source, target = rest.split()[-2:]
            if not rest.startswith("--from=") or rest.startswith("--from=build "):  # Other images cannot be had.
                steps.append(f"mkdir -p {target}; cp -R {Path(CLONE, source)}/. {target}")
        else:
            steps.append(
                {"FROM": "cd /", "WORKDIR": f"mkdir -p {rest}; cd {rest}", "ENV": f"export {rest}"}[instruction]
            )
    return "\n".join([*steps, IMPORT_IN_VIRTUAL_TIME])


def run(command, shown):
    lines = []
    with subprocess.Popen(
        command,
        cwd=ROOT,
        stdin=subprocess.DEVNULL,
        stdout=subprocess.PIPE,
        stderr=subprocess.STDOUT,
        encoding="utf-8",
        errors="replace",
    ) as process:
        for line in process.stdout:
            print(line, end="", flush=True)
            lines.append(line)
    if process.returncode != 0:
        raise CheckFailed(f"a command ended with {process.returncode}")
    require_printed("README.md", shown, "".join(lines))


def follow_in_debian(way):
    root = ROOT / (os.environ.get("WT_BUILD_ROOT") or "build") / "debian-13" / way
    debian_root.make(root, has_sudo=way != "conda")
    shutil.copy(shutil.which("micromamba"), root / "usr/local/bin")
    if way in ("readme", "pip"):
        run([*debian_root.command_in(root, "root"), TOOLCHAIN], "")
    script, shown = {
        "readme": readme(is_fedora=False),
        "conda": ("./dev run --once; ./dev test", ""),
        "pip": (PIP, ""),
        "dockerfile": (dockerfile(), ""),
    }[way]
    run([*debian_root.command_in(root, "root" if way == "dockerfile" else USER), script], shown)
    shutil.rmtree(root)  # After a failure it stays for a look.


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("way", choices=["readme", "conda", "pip", "dockerfile"])
    parser.add_argument("--here", action="store_true", help="follow the README on this machine, and install into it")
    arguments = parser.parse_args()
    if arguments.here and arguments.way != "readme":
        parser.error("--here is only for readme")
    if not arguments.here and (os.geteuid() != 0 or not shutil.which("debootstrap")):
        parser.error("this needs root, and debootstrap, which './dev setup chroot' installs")
    if arguments.way == "conda" and not shutil.which("micromamba"):
        parser.error("conda needs micromamba on PATH")
    try:
        if arguments.here:
            script, shown = readme(is_fedora=not shutil.which("apt"))
            run(["bash", "-ec", script], shown)
        else:
            follow_in_debian(arguments.way)
    except CheckFailed as failure:
        sys.exit(f"FAILED: {failure}\n0 passed, 1 failed")
    print("1 passed, 0 failed")


if __name__ == "__main__":
    main()
