"""Every path is private to its run."""
import json
import os
import subprocess
import time
from pathlib import Path

import operations
from machine import HERE, KILL, NAMELESS, Machine, counter, main, python


def state_of(tree):
    return {path: (path.lstat().st_mode, path.lstat().st_ctime_ns, path.lstat().st_mtime_ns,
                   not path.is_symlink() and path.is_file() and path.read_bytes()) for path in (tree, *tree.rglob("*"))}


class Operations(Machine):
    def setUp(self):
        super().setUp()
        first, end = map(int, os.environ.get("WT_SEEDS", "0-12").split("-"))
        for seed in range(first, end):
            operations.plant(self.work.parent, seed)
        self.script = python(HERE / "operations.py", self.work.parent, first, end)
        self.before = state_of(self.work.parent)

    def test_results_equal_those_on_linux(self):
        inside = self.inside(self.script).splitlines()
        self.assertEqual(state_of(self.work.parent), self.before)
        real = subprocess.check_output([*self.launcher, "sh", "-c", self.script], env=self.environment, text=True)
        self.assertNotEqual(state_of(self.work.parent), self.before)
        for number, line in enumerate(real.splitlines()):
            self.assertEqual(inside[number], line, "\n".join(inside[max(0, number - 80):number + 20]))

    def test_so_do_those_of_an_ordinary_user(self):
        self.launch_with(*NAMELESS)
        self.test_results_equal_those_on_linux()

    def test_sigkill_leaves_nothing(self):
        service = f"{self.script} > {self.seen}; while :; do :; done"
        with self.start("--outside-path", self.seen, "--service", service) as search:
            while search.poll() is None and not (self.seen.exists() and self.seen.stat().st_size > 30_000):
                time.sleep(0.01)
            search.kill()
        self.assertEqual(search.returncode, -9)
        deadline = time.monotonic() + 60
        while any(self.scratch.iterdir()) and time.monotonic() < deadline:
            time.sleep(0.05)
        self.assertEqual(list(self.scratch.iterdir()), [])
        self.assertEqual(state_of(self.work.parent), self.before)


class Files(Machine):
    def test_state_elsewhere_shows_a_double_count_and_is_named(self):
        self.work = Path("/")
        total, late = self.root / "total", self.root / "late"
        report = self.explore("--service", f"test -e {total} && touch {late}; {counter(total)}", KILL, "--jobs=2",
                              code=5)
        for path in total, late:
            self.assertIn(f"The changes to '{path}' were private", report)
            self.assertFalse(path.exists())

    def test_a_log_gets_the_lines_of_all_runs_and_a_file_that_is_read_gets_none(self):
        old, new = self.root / "old", self.root / "logs/new"
        old.write_text("mine")
        self.environment.update(OLD=str(old), NEW=str(new))
        look = f'seen="$(cat "$OLD") $(ls {self.root} | grep -c logs)"; mkdir {new.parent} && echo $seen >> "$NEW"; '
        self.explore("--service", look + counter(old), KILL, code=5)
        lines = new.read_text().splitlines()
        self.assertGreater(len(lines), 3)
        self.assertEqual(set(lines), {"mine 0"})
        self.assertEqual(old.read_text(), "mine")

    def test_only_a_move_copies_a_folder_and_too_large_a_copy_is_refused(self):
        (self.work / "data").mkdir()
        (self.work / "data/large").write_bytes(bytes(2 << 20))
        script = "chmod 710 data; touch data; rmdir data 2> /dev/null || stat -c %a data"
        self.assertEqual(self.inside(script, "--file-limit=1"), "710\n")
        self.assertRegex(self.explore("--file-limit=1", "--service", "mv data moved", code=4), "large.*--outside-path")

    def test_no_file_is_moved_out_of_an_outside_path(self):
        (self.root / "kept").mkdir()
        move = python("-c", f"import os; os.rename('{self.root}/kept/file', 'file')")
        self.assertIn("cross-device", self.inside(f"echo a > {self.root}/kept/file; {move}",
                                                  "--outside-path", "../../kept/"))
        self.assertEqual((self.root / "kept/file").read_text(), "a\n")
        self.explore("--outside-path", "absent/file", "--service", "true", code=2)

    def test_a_script_finds_an_interpreter_that_the_run_has_made(self):
        script = f"ln -s /bin/sh {self.root}/sh; printf '#!{self.root}/sh\\necho up' > made; chmod +x made; ./made"
        self.assertEqual(self.inside(script), "up\n")

    def test_a_link_and_a_move_keep_the_inode_and_the_time(self):
        old = self.work / "old"
        old.touch()
        os.utime(old, (1000, 1000))
        self.assertEqual(self.inside("ln old link; mv old moved; stat -c '%i %h %Y' link moved"),
                         f"{old.stat().st_ino} 2 1000\n" * 2)

    def test_a_write_to_a_device_is_refused(self):
        ends = os.openpty()
        for end in ends:
            self.addCleanup(os.close, end)
        self.assertIn("would change the device", self.explore("--service", "echo >" + os.ttyname(ends[1]), code=4))


class Order(Machine):
    def test_a_whole_search_its_reverse_and_single_runs_agree(self):
        self.environment["LOG"] = str(self.root / "log")
        total = self.root / "total"
        service = f'echo >> "$LOG"; test -e {total} && touch errors.log; {counter(total)}'

        def verdicts(faults):
            with self.start("--service", service, "--check", f"cat {total}; ls", "--json",
                            *(f"--only={fault}" for fault in faults)) as search:
                return {run["fault"]: run["verdict"] for run in json.loads(search.communicate()[0])["runs"]}

        whole = verdicts([])
        self.assertGreater(len(set(whole.values())), 1)
        self.assertEqual(verdicts(reversed(whole)), whole)
        for fault in list(whole)[::8]:
            self.assertEqual(verdicts([fault]), {fault: whole[fault]})
        print(len(whole), "faults agree")


if __name__ == "__main__":
    main()
