"""Test cases that share one browser, and start their own clusters."""
import os
import pathlib
import subprocess
import tempfile
import unittest

import clients
from chromium import Page


def make_report(recording):
    report = pathlib.Path(recording + ".html")
    subprocess.run([clients.PROGRAM, "report", recording, "-o", report], check=True, capture_output=True)
    return report


class PageCase(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.page = cls.enterClassContext(Page("about:blank", width=1280, height=800))

    def setUp(self):
        self.page.look(1280, 800)
        self.page.complaints.clear()

    def tearDown(self):
        self.assertEqual([text for text in self.page.complaints if "Failed to load resource" not in text], [])

    def start(self, **options):
        """Returns a cluster with the topic "orders", whose leader is broker 1, and opens its page."""
        tank = self.enterContext(clients.Wavetank(**options))
        self.addCleanup(self.page.open, "about:blank")
        tank.api.create_topic(name="orders", partitions=1, replicas=[1, 2, 3])
        self.page.open(tank.control)
        self.page.click("#depth .row", "orders-0")
        return tank

    def new_recording(self):
        return os.path.join(self.enterContext(tempfile.TemporaryDirectory(prefix="wavetank-page-")), "run.wtj")

    def open_report(self, recording):
        self.page.open(make_report(recording).as_uri())
        self.page.eventually("document.body.dataset.ready")


def main():
    clients.check_tools()
    unittest.main()
