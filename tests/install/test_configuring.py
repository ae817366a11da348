"""What cannot link is found while configuring, before anything of Wavetank is compiled."""

import subprocess
import tempfile
import unittest
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]


class Linking(unittest.TestCase):
    def test_pip_falls_back_from_a_bad_archive_and_stops_at_a_bad_library(self):
        with tempfile.TemporaryDirectory() as scratch:
            folder = Path(scratch)

            def configure(re2):
                return subprocess.run(
                    [
                        "cmake",
                        "-GNinja",
                        "-S",
                        ROOT,
                        "-B",
                        folder / "build",
                        "-DSKBUILD=2",
                        "-DWT_TESTS=OFF",
                        f"-DWT_RE2={re2}",
                    ],
                    capture_output=True,
                    text=True,
                    check=False,
                )

            def program_of_wheel(re2):
                done = configure(re2)
                self.assertEqual(0, done.returncode, done.stderr)
                return (folder / "build/harness/cmake_install.cmake").read_text().partition('RENAME "wavetank"')[2]

            real = Path(subprocess.check_output(["c++", "-print-file-name=libre2.so"], text=True).strip())
            (folder / "libre2.so").symlink_to(real)
            (folder / "pkgconfig").symlink_to(real.with_name("pkgconfig"))
            (folder / "libre2.a").write_text("!<arch>\n")
            self.assertIn("a small program does not link", configure(folder / "libre2.a").stderr)
            self.assertIn('/bin/wavetank"', program_of_wheel(folder / "libre2.so"))
            self.assertIn('/bin/wavetank_portable"', program_of_wheel(real))


if __name__ == "__main__":
    unittest.main()
