"""The parts of `.ci/run`: their commands, and the files that they depend on. See tools/ci/README.md."""
from __future__ import annotations

import dataclasses
import fnmatch

_PAGES = ("*.md", "docs/*", "tools/site/*")
_NOT_BUILT = (*_PAGES, ".github/*", "tools/lint/*", "tests/lint/*", "tests/source/*", "tests/suites/*")
_CATCH_TESTS = ("tests/unit/*", "tests/property/*")


@dataclasses.dataclass(frozen=True)
class Part:
    summary: str
    checks: tuple[str, ...]
    # These make what the checks use, so they run again as long as any check is left.
    preparations: tuple[str, ...] = ()
    setup: str = "./dev setup"
    # A part depends on every file that it does not ignore, so that a new folder cannot be forgotten.
    ignores: tuple[str, ...] = (*_NOT_BUILT, *_CATCH_TESTS)
    reads: tuple[str, ...] = ()

    def depends_on(self, name: str) -> bool:
        return name in self.reads or not any(fnmatch.fnmatchcase(name, pattern) for pattern in self.ignores)


def _tests(label: str) -> str:
    return f"./dev test -L '^{label}$'"


def _clients(summary: str, label: str) -> Part:
    return Part(summary, (f"WT_REPLAY_WITH='gcc asan' ./dev interop -L '^{label}$'",),
                preparations=("./dev build gcc wavetank", "./dev build asan wavetank"))


def _sanitized(summary: str, selection: str) -> Part:
    return Part(f"Under sanitizers: {summary}", (f"./dev test asan --all {selection}",), ignores=_NOT_BUILT)


_SEARCHES = r"explore|^unit\.(search|process|check\.oracle)"
_UNITS = r"^(unit|property)\."
_SIMULATION = r"^(scenario|conformance|fuzz|sanitizers)\."
_PACKAGES = ("./dev package --quick",)
_BUILD_ROOT = '"${WT_BUILD_ROOT:-build}"'
_PROGRAM = f"{_BUILD_ROOT}/dev/bin/wavetank"
_IN_MODULE = "--against sockets --program node \"$(printf '%s\\n' dist/wavetank-*-wasm | sort -V | tail -n 1)/main.js\""

PARTS = {
    "merge": Part("What must hold before a change is merged",
                  ("./dev test", _tests("merge"), "./dev package --quick --check python", "./dev lint"),
                  preparations=("./dev build dev wavetank",), setup="./dev setup merge", ignores=()),
    "sweeps": Part("Sweeps, fixed seeds, fuzz corpora and long test cases", (_tests("sweeps"),), ignores=_NOT_BUILT,
                   reads=("tests/conformance/differences.md",)),
    "searches": Part("Whole searches and campaigns on services", (_tests("searches"),), ignores=_NOT_BUILT),
    "runtimes": Part("Languages and servers in virtual time", (_tests("runtimes"),),
                     setup="./dev setup && ./dev setup extended", reads=("docs/reference/processes.md",)),
    "compilers": Part("Every target with clang, and equal trace hashes with g++", ("./dev build", "./dev hashes"),
                      ignores=_NOT_BUILT),
    "replays": Part("The clients of a merge on the build with g++, whose recordings three builds replay",
                    ("WT_REPLAY_WITH='dev asan' ./dev test gcc -L '^(quick|merge)$' -R '^interop' -E 'explore|bugs'",),
                    preparations=("./dev build dev wavetank", "./dev build asan wavetank")),
    "sanitize-sim": _sanitized("scenarios, conformance and fuzzing", f"-R '{_SIMULATION}' -E '{_SEARCHES}'"),
    "sanitize-units": _sanitized("unit and property tests", f"-R '{_UNITS}' -E '{_SEARCHES}'"),
    "sanitize-explore": _sanitized("explore and the oracle", f"-R '{_SEARCHES}'"),
    "sanitize-harness": _sanitized("the other tests", f"-E '{_SIMULATION}|{_UNITS}|{_SEARCHES}'"),
    "clients": _clients("Further client libraries, whose recordings three builds replay", "clients"),
    "more-clients": _clients("The same for older and rarer clients, and for command-line tools", "more-clients"),
    "real-bugs": Part("The bugs of released clients and programs", (_tests("real-bugs"),),
                      reads=("examples/real-bugs/programs/README.md", "docs/embed/real-bugs.md")),
    "packages": Part("The other packages, and projects that use the library",
                     (_tests("packages"), "./dev package --quick --check program library node java go deb container"),
                     ignores=_CATCH_TESTS),
    "pages": Part("The site, the live page, the README, the tutorials and the examples",
                  ("./dev docs --check", _tests("pages"), "python3 -B tests/docs/examples.py --all"),
                  preparations=_PACKAGES, ignores=_CATCH_TESTS),
    "optimised": Part("The packages that users get, with their own checks and the development build's trace hashes",
                      (f"WT_REFERENCE={_PROGRAM} ./dev package --check",),
                      preparations=("./dev build dev wavetank",), ignores=_CATCH_TESTS),
    "release-preset": Part("The optimised build with g++, and its trace hashes",
                           (f"python3 -B tools/ci/hashes.py scenarios {_PROGRAM} {_BUILD_ROOT}/release/bin/wavetank",),
                           preparations=("./dev build dev wavetank", "./dev build release")),
    "threads": Part("The library under ThreadSanitizer, used from several threads", ("./dev threads",)),
    "toolchain": Part("The newest compiler and libraries", ("./dev current",), ignores=_NOT_BUILT),
    "debian-13": Part("The README, followed by an ordinary user in a minimal Debian 13",
                      ("python3 -B tests/install/follow.py readme",), setup="./dev setup chroot", ignores=_NOT_BUILT,
                      reads=("README.md", "docs/start/tutorial-python.md")),
    "windows": Part("The build with MinGW, and its tests under Wine", ("./dev port windows",), ignores=_NOT_BUILT),
    "macos": Part("The link for macOS, and the tests of its configuration on Linux",
                  ("./dev port macos", "./dev port libcxx"), ignores=_NOT_BUILT),
    "arm": Part("Virtual time on aarch64, under QEMU", ("./dev port arm",)),
    "seccomp": Part("The tests of processes and runtimes with the trap that aarch64 uses",
                    (r"WT_TRAP=seccomp ./dev test -L '^(quick|merge|runtimes)$' -E 'kernel|seccomp' "
                     r"-R '^(process|machine|deterministic)\.|debuggers'",),
                    setup="./dev setup && ./dev setup extended",
                    reads=("docs/reference/processes.md",)),
    "wasm": Part("The WebAssembly module",
                 ("./dev package --quick --check wasm python node java go", f"./dev conformance {_IN_MODULE}",
                  f"./dev conformance --pulsar {_IN_MODULE}"),
                 preparations=("./dev package --quick wasm",), ignores=_CATCH_TESTS),
    "lint": Part("The linters on all new files, and on planted mistakes",
                 ("./dev lint --all", "./dev lint --self-test"), ignores=("*.md", "tools/lint/passed.txt")),
}

# The parts that need the same builds. The workflow runs each group on one machine, and `--full` keeps this order.
PUSH_GROUPS = {
    "merge": ("merge",),
    "dev": ("sweeps", "searches", "runtimes", "seccomp", "real-bugs", "packages", "pages", "wasm"),
    "sanitizers": ("sanitize-sim", "sanitize-units", "sanitize-explore", "sanitize-harness", "compilers", "replays",
                   "clients", "more-clients"),
    "optimised": ("release-preset", "optimised"),
    "threads": ("threads",),
    "lint": ("lint",),
}
# The workflow runs these only weekly and for a release.
WEEKLY_GROUPS = {name: (name,) for name in ("toolchain", "debian-13", "windows", "macos", "arm")}
GROUPS = PUSH_GROUPS | WEEKLY_GROUPS
