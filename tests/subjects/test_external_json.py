"""PIP-420's usage example with the Java client: ten users in JSON, whose schema is in the registry."""
import json
import subprocess
import sys
import unittest

from program import HERE, ProgramTest

sys.path.insert(0, str(HERE.parent / "interop"))
from clients import CannotBeHad, Java  # noqa: E402
from double import skip  # noqa: E402


class ExternalJson(ProgramTest):
    def test_ten_users_are_sent_received_and_acknowledged(self):
        self.serve("--set", "isSchemaValidationEnforced=true")
        addresses = [self.ready["pulsar"], self.ready["registry"], self.ready["admin"] + "/kafka"]
        output = subprocess.run([*JAVA, *addresses], stdout=subprocess.PIPE, text=True, timeout=600, check=True).stdout
        users = [{"name": f"user {n}", "age": n} for n in range(10)]
        self.assertEqual([f"{one['name']} is {one['age']}" for one in users], output.splitlines())
        self.assertEqual(0, self.command("get_subscription", topic="users", subscription="mail")["backlog"])
        self.assertEqual("EXTERNAL", self.admin("GET", "schemas/public/default/users/schema")["type"])
        records = self.command("read_records", topic="users")["records"]
        self.assertEqual(users, [json.loads(one["value_json"]) for one in records])
        self.stop()
        self.assertRegex(self.wavetank("convert", "run.wtj"), r'(?s)"EXTERNAL".*users-value')


if __name__ == "__main__":
    try:
        JAVA = Java(str(HERE / "java"), "4.2.4", "Users").prepare("external_json")
    except CannotBeHad as reason:
        skip(reason)
    unittest.main()
