"""What the tests of this folder share."""
import contextlib
import os
import re
import signal
import subprocess
import sys
import tempfile
import textwrap
import time
import unittest
from pathlib import Path

HERE = Path(__file__).resolve().parent
BUILD = Path(os.environ["WT_BUILD_DIR"])
PROGRAM = str(BUILD / "bin/wavetank")
DATE = "--date=2040-05-01"


def python(code):
    return [sys.executable, "-BS", "-c", textwrap.dedent(code)]


def python_with_pytest():
    sys.path.append(str(HERE.parent / "interop"))
    import clients
    python = clients.Python(str(HERE), "confluent-kafka", "pulsar-client", "pytest", "hypothesis",
                            "pytest-rerunfailures")
    return python.prepare("deterministic")[0]


class Inside(unittest.TestCase):
    def setUp(self):
        folder = tempfile.TemporaryDirectory()
        self.addCleanup(folder.cleanup)
        self.folder = Path(folder.name).resolve()
        self.environment = {**os.environ, "WAVETANK_RECORDINGS": str(self.folder / "kept"), "WAVETANK_PROGRAM": PROGRAM,
                            "RC_PARAMS": "seed=1", "TMPDIR": str(self.folder / "tmp")}
        (self.folder / "tmp").mkdir()

    def write(self, files):
        for name, text in files.items():
            (self.folder / name).parent.mkdir(parents=True, exist_ok=True)
            (self.folder / name).write_text(text)

    def outside(self, *words, code=0, text=""):
        done = subprocess.run(words, cwd=self.folder, env=self.environment, input=text, capture_output=True, text=True,
                              timeout=900, check=False)
        if code is not None:
            self.assertEqual(done.returncode, code, done.stdout + done.stderr)
        return done

    def inside(self, command, *options, **expected):
        """Most commands here only probe the simulated machine, and have neither a runner nor a client."""
        allowed = [] if "--faults" in options else ["--allow=no-test"]
        return self.judged(command, *allowed, *options, **expected)

    def judged(self, command, *options, **expected):
        return self.outside(PROGRAM, "test", DATE, *options, "--", *command, **expected)

    def leftovers(self):
        """Lists the temporary files of this test's commands, and their processes that nobody has killed."""
        found = [str(path) for path in self.folder.glob("tmp/*")]
        for process in Path("/proc").glob("[0-9]*"):
            with contextlib.suppress(OSError):
                words = (process / "cmdline").read_bytes() + (process / "environ").read_bytes()
                pending = int(re.search(r"ShdPnd:\s*(\w+)", (process / "status").read_text())[1], 16)
                if bytes(self.folder) in words and not pending >> (signal.SIGKILL - 1) & 1:
                    found.append(words[:200])
        return found

    def use_own_gradle_home(self):
        self.environment["GRADLE_USER_HOME"] = str(self.folder / "home")
        self.addCleanup(self.stop_gradle)

    def stop_gradle(self):
        """A daemon still writes to its home after `--stop` has returned."""
        self.outside("gradle", "--stop")
        for log in self.folder.glob("home/daemon/*/daemon-*.out.log"):
            status = Path("/proc", re.search("[0-9]+", log.name)[0], "status")
            with contextlib.suppress(OSError):
                for _ in range(600):
                    if "(zombie)" in status.read_text():
                        break
                    time.sleep(0.1)

    def repeat(self, output, code):
        [line] = [line for line in output.splitlines() if line.startswith("Repeat: ")]
        return self.outside("bash", "-c", line.removeprefix("Repeat: "), code=code)
