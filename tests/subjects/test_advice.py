"""Each command that the timeline or the diagnosis advises works as printed."""
import re
import unittest
import urllib.request

from program import DIRECT, HERE, PATIENCE_S, ProgramTest

FOLDERS = [HERE.parents[1] / "harness/core" / name for name in ("text", "diagnosis", "timeline")]
COMMAND = re.compile(r"(?:GET|POST|PUT|DELETE) /\S+|\bwavetank\b(?: [a-z]+)?|(?<![\w-])--[a-z-]+|\b\w+\(\)")
# The test of `explore` in tests/search/explore runs `wavetank serve --resume`.
TESTED = {"POST /v1/requests", "wavetank", "--resume"}


class Advice(ProgramTest):
    def request(self, method, path):
        """Sends no body, because the advice names none."""
        with DIRECT.open(urllib.request.Request(self.ready["control"] + path, method=method),
                         timeout=PATIENCE_S) as response:
            return response.read().decode()

    def test_no_other_command_is_advised(self):
        advised = set()
        for path in [path for folder in FOLDERS for path in (*folder.glob("*.cc"), *folder.glob("*.h"))]:
            code = re.sub(r"(?m)^\s*(//|#).*|'\\?.'", "", path.read_text(encoding="utf-8"))
            for text in re.findall(r'"((?:[^"\\\n]|\\.)*)"', code):
                advised.update(COMMAND.findall(text))
        self.assertEqual(TESTED, advised)

    def test_the_listing_of_requests_is_turned_on(self):
        self.serve("--topic", "orders")
        advice = re.search(r"requests are not listed; (\w+) (\S+) turns that on", self.request("GET", "/v1/story"))
        self.request(*advice.groups())
        self.command("add_client", name="shop", kafka_producer={})
        self.command("send", client="shop", topic="orders", value=["tea"])
        story = self.request("GET", "/v1/story")
        self.assertIn("Produce orders-0, 1 record", story)
        self.assertNotIn("requests are not listed", story)


if __name__ == "__main__":
    unittest.main()
