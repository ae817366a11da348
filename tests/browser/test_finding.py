"""The page of a search's finding in a real browser."""
import sys
import unittest
from pathlib import Path

import chromium

sys.path.append(str(Path(__file__).resolve().parents[1] / "search/findings"))

import test_findings  # noqa: E402

IS_IN_SIGHT = """(() => {
  const row = document.querySelector('#with-fault .fault');
  const box = row.getBoundingClientRect();
  return row.contains(document.elementFromPoint(box.x + 20, box.y + 5));
})()"""


@unittest.skipUnless(chromium.find(), "chromium is not installed")
class FindingPage(test_findings.Search):
    def test_it_opens_at_the_fault_beside_the_run_without_faults(self):
        self.depot("claiming", "--only", "depot: 503 response to POST /charge #3", code=5)
        with chromium.Page((self.found / "lost.html").as_uri(), height=600) as page:
            page.eventually("document.body.dataset.ready")
            self.assertIn("output lacks 'cy'", page.text("#finding h2"))
            self.assertTrue(page.run(IS_IN_SIGHT))
            self.assertLessEqual({"depot#1", "depot#2", "store", "brokers"},
                                 set(page.text("#with-fault .heads").split()))
            self.assertRegex(page.text("#without-faults [aria-current]"), "POST /charge.*201")
            page.click("#with-fault .differs")
            self.assertRegex(page.text("#without-faults [aria-current]"), "POST /claim.*201")
            self.assertIn("<img src=x> skips cy", page.text("#with-fault"))
            self.assertNotIn("hunter", page.run("unpack($('finding-data')).then(JSON.stringify)"))
            light = page.run("getComputedStyle(document.querySelector('.step.fault')).backgroundColor")
            page.look(1440, 600, dark=True)
            page.eventually(f"getComputedStyle(document.querySelector('.step.fault')).backgroundColor !== '{light}'")
            page.click("#of-brokers")
            self.assertTrue(page.text("#details h3"))
            self.assertEqual(page.complaints, [])


if __name__ == "__main__":
    test_findings.main()
