"""Flags and scenarios reach the same options, and a mistake in a scenario is explained."""
import unittest

from program import HERE, ProgramTest

BATCH = """
step { create_topic { name: "t" properties { key: "kafkaEntryFormat" value: "pulsar_non_batched" } } }
step { write_records { topic: "t" record { value: "a" } record { value: "b" } } }
step { add_client { name: "c" pulsar_consumer { topic: "t" subscription: "s" } } }
"""


class Options(ProgramTest):
    def play(self, text, code=0):
        (self.folder / "s.textproto").write_text(text, encoding="utf-8")
        return self.wavetank("run", "s.textproto", code=code)

    def test_an_http_error_that_no_step_expects_is_reported(self):
        for command in ("pulsar_admin_request", "registry_request"):
            request = command + ' { path: "/admin/v2/nope" }'
            self.assertIn("expect { status: 404 }", self.play(f"step {{ {request} }}", code=1))
            for excuse in ("may_fail: true", "expect { status: 404 }"):
                self.assertNotIn("has failed", self.play(f"step {{ {request} {excuse} }}"))

    def test_the_scenarios_of_the_example_project_pass(self):
        self.wavetank("run", HERE.parents[1] / "examples/cpp-simulator/scenarios")

    def test_a_scenario_sets_ursa_by_its_field_or_among_the_configs(self):
        for cluster, entry in (("", 1), ("ursa: true", 0), ('broker_configs { key: "ursa" value: "true" }', 0)):
            self.play(f'cluster {{ {cluster} }} {BATCH} step {{ poll {{ client: "c" }} '
                      f"expect {{ record {{}} record {{ entry: {entry} }} }} }}")

    def test_a_scenario_sets_the_date_and_the_schema_rules(self):
        self.play("""cluster { date: "2026-05-01" pulsar_schema_rules: "documented"
                               broker_configs { key: "isSchemaValidationEnforced" value: "true" } }
            step { create_topic { name: "t" } }
            step { write_records { topic: "t" record { value: "a" } } }
            step { read_records { topic: "t" } expect { record { timestamp_ms: 1777593600000 } } }
            step { add_client { name: "p" pulsar_producer { topic: "t" schema { type: "STRING" } } } }
            step { add_client { name: "c" pulsar_consumer { topic: "t" subscription: "s" } }
                   expect { error: "IncompatibleSchema" } }""")

    def test_flags_set_the_date_and_the_entry_format(self):
        self.serve("--clock", "frozen", "--date", "2026-05-01T00:00:01Z", "--topic", "t:2:kafkaEntryFormat=kafka")
        topic = self.command("get_topic", topic="t")
        self.assertEqual((2, "kafka"), (len(topic["partitions"]), topic["properties"]["kafkaEntryFormat"]))
        self.command("write_records", topic="t", records=[{"value": "a"}])
        self.assertEqual(1777593601000, self.command("read_records", topic="t")["records"][0]["timestamp_ms"])
        self.stop()
        self.wavetank("replay", "run.wtj")

    def test_wrong_flags_are_refused(self):
        for flag, value, said in (("--date", "2026-02-30", "not a date"),
                                  ("--topic", "t:a=b", "only kafkaEntryFormat="),
                                  ("--topic", "t:kafkaEntryFormat=avro", "pulsar_non_batched")):
            self.assertIn(said, self.wavetank("serve", flag, value, "--", "true", code=2))

    def test_a_mistake_has_its_line_and_its_remedy(self):
        for line, said in {
                'step { read_records { topic: "t" } expect { records {} } }': "Did you mean 'record'?",
                'step { creat_topic { name: "“t”" } }': "Did you mean 'create_topic'?",
                "step { crash_broker { number: 1 } }": "Its fields are broker",
                "step { explode {} }": "run --schema",
                "step { heal {} step { heal {} }": "closing brace",
                'step { create_topic { name: "}" }  # }': "3:6: The file ends before this brace",
                "step { create_topic { name: “t” } }": "typographic quote “",
                'step { send { client: "shop” topic: "t" } }': "typographic quote ”",
                "step {\u00a0heal {} }": "no-break space",
                'cluster { date: "May" }': "not a date",
                'cluster { pulsar_schema_rules: "mine" }': "apache or documented"}.items():
            with self.subTest(line):
                output = self.play(f'# A “comment”\nname: "x"\n{line}\n', code=4)
                self.assertIn("s.textproto:3:", output)
                self.assertIn(said, output)


if __name__ == "__main__":
    unittest.main()
