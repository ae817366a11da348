"""The gallery's runner takes nothing but the reported symptom for a bug, and the manual lists its entries."""
import contextlib
import dataclasses
import io
import pathlib
import sys
import tempfile
import unittest

ROOT = pathlib.Path(__file__).resolve().parents[2]
sys.path.insert(0, str(ROOT / "examples/real-bugs"))
import entries  # noqa: E402
import run  # noqa: E402

ENTRY = entries.Entry(pathlib.Path("python/lag.py"), "report", "client", "1", "2", "the lag is 1", "no leader")


class Runner(unittest.TestCase):
    def test_only_the_symptom_is_the_bug(self):
        for script, verdict in {
            "true": "PASS",
            "echo AssertionError: the lag is 1; exit 1": "BUG",
            "echo AssertionError: the lag is 12; exit 1": "ERROR",
            """echo 'assert lga == 0, "the lag is 1"'; echo NameError; exit 1""": "ERROR",
            "echo the lag is 1; kill -KILL $$": "ERROR",
            "echo the lag is 1": "ERROR",
        }.items():
            self.assertEqual(run.run_once(ENTRY, ["sh", "-c", script], 60).verdict, verdict, script)
        self.assertEqual(run.run_once(ENTRY, ["sh", "-c", "echo the lag is 1; exec sleep 60"], 1).verdict, "TIMEOUT")

    def test_a_bug_needs_its_sentence_or_a_reason(self):
        bug = run.Run("BUG", "no leader\n")
        self.assertEqual(run.with_diagnosis(ENTRY, bug, "diagnosis:\n  a\n  It has no leader.\n").verdict, "BUG")
        for diagnosis in "", "diagnosis:\n  a\nwhat happened:\n  no leader\n":
            self.assertEqual(run.with_diagnosis(ENTRY, bug, diagnosis).verdict, "SILENT")
        excused = dataclasses.replace(ENTRY, diagnosis="none, because it stays in the client")
        self.assertEqual(run.with_diagnosis(excused, bug, "").verdict, "BUG")

    def test_every_repetition_counts(self):
        bug, passed = run.Run("BUG", ""), run.Run("PASS", "")
        with contextlib.redirect_stdout(io.StringIO()):
            self.assertTrue(run.report("", ENTRY, {"1": [bug, bug], "2": [passed, passed]}, False))
            self.assertFalse(run.report("", ENTRY, {"1": [bug, passed], "2": [passed, passed]}, False))
            self.assertFalse(run.report("", ENTRY, {"1": [bug, bug], "2": [passed, bug]}, False))

    def test_a_header_must_be_complete(self):
        header = "\ufeff# Report: r\r\n# Client: c\r\n# Affected: 1\r\n# Repaired: 2\r\n# Symptom: s \r\n"
        header += "# Diagnosis: d\r\n"
        with tempfile.TemporaryDirectory() as folder:
            path = pathlib.Path(folder, "lag.py")
            path.write_bytes(header.encode())
            self.assertEqual(entries.read_entry(path), entries.Entry(path, "r", "c", "1", "2", "s", "d"))
            for wrong in "", header.replace(" s ", " "), header.replace("2", "1"), header.replace(" d", ""):
                path.write_bytes(wrong.encode())
                self.assertRaises(entries.GalleryError, entries.read_entry, path)

    def test_the_manual_has_every_entry(self):
        page = (ROOT / "docs/embed/real-bugs.md").read_text(encoding="utf-8")
        known = entries.all_entries()
        self.assertIn(f"reproduces {sum(entry.repaired is not None for entry in known)} publicly", page)
        for entry in known:
            [row] = [line for line in page.splitlines() if str(entry.path.relative_to(ROOT)) in line]
            self.assertIn(f"| {' | '.join(entry.expected())} |", row)
            self.assertIn("| None." if entry.report == "none" else f"({entry.report})", row)
        explained = sum(not entry.is_explained_in("") for entry in known)
        self.assertIn(f"names the problem in {explained} of the {len(known)} entries", page)


if __name__ == "__main__":
    unittest.main()
