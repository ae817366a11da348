#!/usr/bin/env python3
"""`./dev setup` beside another package manager: it waits for the lock, and for nothing else.
`./dev package wasm` shows Emscripten's folder only to the build of the module.
`./dev run` and `./dev test` need only the tools of a Mac. WT_BASH names the shell for that, such as a Bash 3.2.

Packages, root and the build tools are played by small programs on PATH; nothing is installed.
"""
import os
import pathlib
import shutil
import subprocess
import sys
import tempfile

ROOT = os.path.dirname(os.path.dirname(os.path.dirname(os.path.abspath(__file__))))

# The first word is counted; what it says each time is in the file of that name, a line for each call, the last one
# for ever. A line that begins with E: is an error.
APT = """#!/bin/sh
case "$1" in -*) exit 0 ;; esac
echo x >>"$PLAY/$1.calls"
said=$(sed -n "$(wc -l <"$PLAY/$1.calls")p" "$PLAY/$1")
[ -n "$said" ] || exit 0
echo "$said" >&2
exit 100
"""
LOCKED = "E: Could not get lock /var/lib/dpkg/lock-frontend. It is held by process 7 (apt-get)\n"
BROKEN = "E: Unable to locate package ninja-build\n"


def setup(update, install):
    """Exit code, output and number of install calls when apt-get answers like this."""
    with tempfile.TemporaryDirectory() as play:
        programs = {"apt-get": APT, "dpkg-query": "#!/bin/sh\n", "sleep": "#!/bin/sh\n",
                    "sudo": '#!/bin/sh\nexec "$@"\n'}
        for name, text in programs.items():
            with open(os.path.join(play, name), "w", encoding="utf-8") as file:
                file.write(text)
            os.chmod(file.name, 0o755)
        for name, said in (("update", update), ("install", install)):
            with open(os.path.join(play, name), "w", encoding="utf-8") as file:
                file.write(said)
        environment = {**os.environ, "PATH": play + ":" + os.environ["PATH"], "PLAY": play, "WT_SKIP_SETUP": "",
                       "WT_BUILD_ROOT": play}
        done = subprocess.run([os.path.join(ROOT, "dev"), "setup", "docs"], env=environment, text=True,
                              stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, check=False)
        calls = os.path.join(play, "install.calls")
        count = len(open(calls, encoding="utf-8").readlines()) if os.path.exists(calls) else 0
        return done.returncode, done.stdout, count


def builds_with_emscripten():
    """Returns, for each build folder of `./dev package`, whether Emscripten is on the PATH of ninja."""
    with tempfile.TemporaryDirectory() as play:
        tools = "emscripten-4.0.9/bin"
        programs = {"ninja": f'case "$PATH" in */{tools}*) echo "saw ${{2##*/}} yes" ;; *) echo "saw ${{2##*/}} no" ;; esac',
                    "cmake": "", "python3": "", "emcmake": "", f"{tools}/emcc": ""}
        pathlib.Path(play, tools).mkdir(parents=True)
        for name, text in programs.items():
            pathlib.Path(play, name).write_text(f"#!/bin/sh\n{text}\n", encoding="utf-8")
            pathlib.Path(play, name).chmod(0o755)
        environment = {**os.environ, "PATH": play + ":" + os.environ["PATH"], "WT_SKIP_SETUP": "1", "WT_BUILD_ROOT": play}
        said = subprocess.run([os.path.join(ROOT, "dev"), "package", "--quick", "wasm", "program"], env=environment,
                              text=True, stdout=subprocess.PIPE, check=False).stdout
        return dict(line.split()[1:] for line in said.splitlines() if line.startswith("saw "))


def on_a_mac(formulae, *arguments):
    """Returns the exit code and the output of ./dev where Homebrew has these packages."""
    with tempfile.TemporaryDirectory() as play:
        programs = {"uname": "echo Darwin", "sysctl": 'case "$2" in hw.ncpu) echo 8 ;; *) echo 8589934592 ;; esac',
                    "brew": f"printf '%s\\n' {formulae}", "cmake": f'echo "cmake $*" >{play}/said', "python3": "",
                    "ninja": 'echo "wavetank: ninja $*"', "dev/bin/wavetank": 'echo "wavetank $*"',
                    "ctest": f'echo "ctest $*"; : >{play}/dev/test-results.xml', "said": ""}
        pathlib.Path(play, "dev/bin").mkdir(parents=True)
        pathlib.Path(play, "dev/edited_sources.txt").touch()
        for name, text in programs.items():
            pathlib.Path(play, name).write_text(f"#!/bin/sh\n{text}\n", encoding="utf-8")
            pathlib.Path(play, name).chmod(0o755)
        for tool in "awk cat cksum dirname git grep mkdir rm sort touch".split():
            pathlib.Path(play, tool).symlink_to(shutil.which(tool))
        done = subprocess.run([shutil.which(os.environ.get("WT_BASH", "bash")), os.path.join(ROOT, "dev"), *arguments],
                              env={"PATH": play, "WT_BUILD_ROOT": play}, text=True, stdout=subprocess.PIPE,
                              stderr=subprocess.STDOUT, check=False)
        return done.returncode, done.stdout + pathlib.Path(play, "said").read_text(encoding="utf-8")


def failures_on_a_mac():
    named = on_a_mac("", "test")[1].partition("brew install ")[2].partition("\n")[0]
    for formulae, arguments, expected_code, expected in (
            (named.replace("boost", ""), ["run"], 1, "brew install boost\n"),
            (named, ["run", "--once"], 0, "-j 3 wavetank\nwavetank demo --once\n"),
            (named, ["run"], 0, "-DCMAKE_CXX_COMPILER=clang++ "),
            (named, ["test"], 0, ".xml -L ^quick$\n"),
            (named, ["test", "unit"], 0, ".xml -R unit -LE ^registry$\n"),
            (named, ["sanitize"], 1, "needs Linux")):
        code, said = on_a_mac(formulae, *arguments)
        if code != expected_code or expected not in said or "not found" in said:
            yield f"{arguments} on a Mac: exit code {code}\n{said}"


def main():
    failures = list(failures_on_a_mac())
    code, said, calls = setup(update=LOCKED, install=LOCKED * 3)
    if code != 0 or calls != 4 or said.count("waiting for another package manager") != 2:
        failures.append(f"a lock that is released: exit code {code}, {calls} calls\n{said}")
    code, said, calls = setup(update="", install=BROKEN)
    if code == 0 or calls != 1 or BROKEN not in said:
        failures.append(f"an error that is no lock: exit code {code}, {calls} calls\n{said}")
    if (seen := builds_with_emscripten()) != {"wasm": "yes", "dev": "no"}:
        failures.append(f"Emscripten on the PATH of these builds: {seen}")
    print("\n".join(failures + [f"{len(failures)} failures"]))
    return 1 if failures else 0


if __name__ == "__main__":
    sys.exit(main())
