"""The default classes strike each of a record's writes, although all have one name."""
import json
import shutil
import unittest

from test_effects import POSTGRES, python
from test_systems import System

STEPS = 5
NOTES = 'sort -u "$TMPDIR/notes"'


class Steps(System):
    def find_each(self, store, *words):
        # The other kinds of fault cost time, and leaving them out changes no class.
        others = ["[!sfl]*", "s[!y]*", "l[!o]*", "lose", "flowing input" if store == "file" else "outages"]
        for careless in range(STEPS + 1):
            with self.subTest(careless):
                report = self.explore("--service", python("-m", "systems.stepper", store, str(STEPS), str(careless)),
                                      *words, *(f"--without={one}" for one in others), "--json", "--repeats=0",
                                      code=5 if careless < STEPS else 0)
                for finding in json.loads(report)["findings"]:
                    self.assertRegex(finding["differences"][0], f"^- ..[ -]{careless}$")

    def test_http(self):
        self.find_each("http", "--peer", python("-m", "systems.stepper", "server"), "--check", NOTES)

    @unittest.skipUnless(POSTGRES, "it needs PostgreSQL")
    def test_sql(self):
        self.find_each("sql", "--postgres", "--prepare", "psql -Xc 'CREATE TABLE notes (note text)'", "--check",
                       "psql -XAtc 'SELECT DISTINCT note FROM notes'")

    @unittest.skipUnless(shutil.which("redis-server"), "it needs Redis")
    def test_redis(self):
        self.find_each("redis", "--peer", "redis-server --bind 127.0.0.1 --save ''", "--check", "redis-cli keys '*'")

    def test_files(self):
        self.find_each("file", "--check", NOTES)


if __name__ == "__main__":
    unittest.main()
