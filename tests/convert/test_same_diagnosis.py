"""Every recording of the diagnosis's own tests converts, and its scenario gets the same diagnosis."""
import os
import re
import subprocess
import unittest

from test_convert import PROGRAMS, TESTS, Conversions

# The reason of each exception, by the name of its recording.
EXCEPTIONS = {
    "denied_clients_fail_at_once": "A conversion leaves out the cluster's security settings.",
    "the_live_diagnosis_of_a_large_cluster_is_reused_for_nine_calls__or_until_a_command.1":
        "The test pauses a broker without a command, so its recording does not replay.",
}


class SameDiagnosis(Conversions):
    maxDiff = None

    def shortcomings(self):
        found = {}
        for recording in sorted(self.folder.glob("*.wtj")):
            done = subprocess.run([PROGRAMS / "wavetank", "convert", recording], capture_output=True, text=True,
                                  check=False)
            # Such a scenario has the whole diagnosis, and is merely no regression test.
            expected_code = 3 if "only in part: no step fails without its faults" in done.stderr else 0
            if done.returncode != expected_code or "diagnosis lacks" in done.stderr:
                found[recording.stem] = done.stderr
        return found

    def assert_all_convert(self, least):
        names = {recording.stem for recording in self.folder.glob("*.wtj")}
        self.assertGreaterEqual(len(names), least)
        found = self.shortcomings()
        self.assertEqual({name: text for name, text in found.items() if name not in EXCEPTIONS}, {})
        self.assertEqual(names & set(EXCEPTIONS), set(found))

    def test_the_unit_tests(self):
        sources = (TESTS / "unit/core").glob("*/*_test.cc")
        tags = ",".join(f"[#{source.stem}]~[long]" for source in sources if "rig.h" in source.read_text())
        subprocess.run([PROGRAMS / "unit_tests", "--filenames-as-tags", tags], check=True, stdout=subprocess.DEVNULL,
                       env={**os.environ, "WT_KEEP_RECORDINGS": str(self.folder)})
        self.assert_all_convert(100)

    def test_the_scenarios_that_expect_an_error(self):
        for path in (TESTS.parent / "scenarios").rglob("*.textproto"):
            if re.search(r'expect \{[^}]*\berror: "[A-Z]', path.read_text(encoding="utf-8")):
                self.wavetank("run", path, "--record", f"{path.stem}.wtj")
        self.assert_all_convert(30)


if __name__ == "__main__":
    unittest.main()
