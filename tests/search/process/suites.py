"""Runs the tests of the installed CPython or Go on Linux and inside the simulation, and compares the verdicts.

A test must have the same verdict, be refused by name, or be listed in docs/reference/processes.md. The script
moves into a network namespace that has only loopback.
"""
import argparse
import collections
import fnmatch
import glob
import os
import re
import shutil
import subprocess
import sys
import tempfile

HERE = os.path.dirname(os.path.abspath(__file__))
SKIPPED = 77
REFUSALS = ("process.system_call", "process.address", "process.limit", "process.start", "process.stuck")

# These set the machine's clock or name, need another host or a protocol that the simulation lacks, or measure
# the real machine for many seconds.
PYTHON_LEFT_OUT = re.compile(
    "settime|sethostname|UDP|udp|[vV]6|tcp6|SCTP|CAN|ISOTP|J1939|RDS|VSOCK|QIPCRTR|Bluetooth|TIPC|CryptoAPI|dual_?stack|"
    "[gG]et(addr|[nN]ame)[iI]nfo|HostnameRes|host_resolution|getfqdn|idna|flowinfo|InterpreterCrash|StressTest")
GO_LEFT_OUT = re.compile("Resolve|IPv6|UDP|Dial|Packet|Noexec")
GO_NET_FILES = "conn file net pipe rawconn sendfile server splice_linux tcpsock timeout unixsock writev".split()


class Python:
    parts = ["test_" + name for name in
             "epoll poll select selectors threading queue signal sqlite3 socket os time fcntl posix".split()]

    def __init__(self, part, folder):
        self.start = [self.program_with(part) or sys.executable, "-B", f"{HERE}/python/suite.py", part]
        self.file = f"{folder}/names"
        listing = subprocess.check_output([*self.start, "list"], cwd=folder, text=True)
        self.names = [name for name in listing.split() if not PYTHON_LEFT_OUT.search(name)]

    # Most builds of Python leave out its tests. Debian has a package with all but those of sqlite3.
    @staticmethod
    def program_with(part):
        probe = f"import importlib.util, sys; sys.exit(importlib.util.find_spec('test.{part}') is None)"
        return next((program for program in (sys.executable, "/usr/bin/python3") if shutil.which(program)
                     and subprocess.call([program, "-Bc", probe], stderr=subprocess.DEVNULL) == 0), None)

    @staticmethod
    def is_installed():
        return Python.program_with("test_epoll") is not None

    def command(self, names):
        with open(self.file, "w") as file:
            file.write("\n".join(names))
        return [*self.start, self.file]


class Go:
    parts = ["sync", "context", "time", "os", "os/signal", "os/exec", "net"]

    def __init__(self, part, folder):
        self.sources = subprocess.check_output(["go", "list", "-f", "{{.Dir}}", part], text=True).strip()
        self.program = f"{folder}/suite.test"
        subprocess.check_call(["go", "test", "-c", "-vet=off", "-o", self.program, part], cwd=folder)
        names = subprocess.check_output([self.program, "-test.list", "^Test"], cwd=self.sources, text=True).split()
        text = ""
        for stem in GO_NET_FILES if part == "net" else ["*"]:
            for path in glob.glob(f"{self.sources}/{stem}_test.go"):
                with open(path) as file:
                    text += file.read()
        self.names = [name for name in names if f"func {name}(" in text and not GO_LEFT_OUT.search(name)]

    @staticmethod
    def is_installed():
        return shutil.which("go") is not None

    # Some tests would compile programs if they found Go's tools. Each big subtest of splice moves a gibibyte.
    def command(self, names):
        return ["sh", "-c", 'cd "$0" && PATH=/usr/bin:/bin exec "$@"', self.sources,
                self.program, "-test.v", "-test.short", "-test.parallel=1", "-test.skip=^TestSplice$//^big$",
                f"-test.run=^({'|'.join(names)})$"]


def run_suite(suite, prefix, folder):
    """Returns the verdict and the output of each test. After a test that ends the process, the rest runs anew."""
    verdicts, outputs = {}, collections.defaultdict(str)
    while names := [name for name in suite.names if name not in verdicts]:
        text = subprocess.run([*prefix, *suite.command(names)], cwd=folder, stdin=subprocess.DEVNULL, text=True,
                              stdout=subprocess.PIPE, stderr=subprocess.DEVNULL, errors="replace", timeout=900).stdout
        current = names[0]
        for line in text.splitlines():
            if begin := re.match(r"=== (?:RUN|CONT|NAME) +([^\s/]+)", line):
                current = begin[1]
            elif end := re.match(r"--- (PASS|FAIL|SKIP): (\S+)", line):
                verdicts[end[2]] = end[1]
            outputs[current] += line + "\n"
        is_refused = text.strip().rpartition("\n")[2].startswith(tuple("=== " + check for check in REFUSALS))
        if current not in verdicts or not any(name in verdicts for name in names):
            verdicts[current if current in names else names[0]] = "REFUSED" if is_refused else "FAIL"
    return verdicts, outputs


def listed_patterns():
    with open(f"{HERE}/../../../docs/reference/processes.md") as file:
        section = file.read().partition("## Differences from Linux")[2].partition("\n## ")[0]
    cells = [line.rstrip(" |").rpartition("|")[2] for line in section.splitlines() if line.startswith("|")]
    return [pattern for cell in cells for pattern in re.findall("`([^`]+)`", cell)]


def compare(kind, part, inside):
    """Prints the differences of one module or package, and returns how many of them are silent."""
    if part == "test_sqlite3" and Python.program_with(part) is None:
        print(f"{part}: not run, because no installed Python has these tests", flush=True)
        return 0
    with tempfile.TemporaryDirectory() as folder:
        suite = kind(part, folder)
        real, _ = run_suite(suite, [], folder)
        simulated, outputs = run_suite(suite, inside, folder)
    counts = collections.Counter()
    patterns = listed_patterns()
    for name in suite.names:
        if real[name] == simulated[name] or real[name] != "PASS":
            outcome = "same" if real[name] == simulated[name] else "not passing on Linux"
        elif simulated[name] == "REFUSED":
            outcome = "refused"
            print(f"refused: {name}: {outputs[name].strip().splitlines()[-1][:160]}")
        elif any(fnmatch.fnmatchcase(name, "*" + pattern) for pattern in patterns):
            outcome = "listed"
        else:
            outcome = "silent"
            print(f"SILENT: {name} is {simulated[name]} inside\n{outputs[name].strip()[-700:]}")
        counts[outcome] += 1
    print(f"{part}: " + ", ".join(f"{count} {outcome}" for outcome, count in sorted(counts.items())), flush=True)
    return counts["silent"]


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("language", choices=["python", "go"])
    parser.add_argument("parts", nargs="*", help="only these modules or packages")
    parser.add_argument("--isolated", action="store_true", help=argparse.SUPPRESS)
    options = parser.parse_args()
    kind = Python if options.language == "python" else Go
    if not options.isolated:
        isolate = ["unshare", "--map-root-user", "--net", "sh", "-c", 'ip link set lo up && exec "$@"', "sh"]
        if not kind.is_installed() or subprocess.call([*isolate, "true"]) != 0:
            print("skipped: It needs the language's own tests and a network namespace.")
            return SKIPPED
        return subprocess.call([*isolate, sys.executable, "-B", *sys.argv, "--isolated"])
    inside = [os.path.join(os.environ["WT_BUILD_DIR"], "bin", "run_inside"), "1", "1"]
    return 1 if sum(compare(kind, part, inside) for part in options.parts or kind.parts) else 0


if __name__ == "__main__":
    sys.exit(main())
