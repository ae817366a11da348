"""`--load` reads what web consoles export, and never misreads another export in silence."""
import json
import unittest

from program import ProgramTest

TIME_MS, TIME = 1777593600250, "2026-05-01T00:00:00.25Z"
CLEAN = [{"partition": 1, "offset": 7, "key": "ann", "value": '{"id":1541815603606036481}', "headers": {"via": "web"}},
         {"partition": 1, "offset": 9, "key": "bo", "value": None, "headers": {}},
         {"partition": 0, "offset": 8, "key": None, "value": "thé", "headers": {}}]


def payload(text):
    if text is None:
        return {"payload": "", "encoding": "null", "isPayloadNull": True}
    if text[0] == "{":
        return {"payload": json.loads(text), "encoding": "json"}
    return {"payload": text, "encoding": "text"}


def redpanda(record, quote=json.dumps):
    return {"partitionID": record["partition"], "offset": record["offset"], "timestamp": TIME_MS, "compression": "gzip",
            "key": payload(record["key"]), "value": payload(record["value"]),
            "headers": [{"key": name, "value": payload(quote(text))} for name, text in record["headers"].items()]}


def kafka_ui(record):
    return {name.title(): value for name, value in {**record, "timestamp": TIME}.items() if value is not None}


def kafka_ui_api(record):
    return {**record, "timestamp": TIME, "timestampType": "CREATE_TIME", "keySerde": "String", "valueSize": 3}


class Exports(ProgramTest):
    def save(self, content):
        text = content if isinstance(content, str) else json.dumps(content, indent="\t")
        (self.folder / "file").write_text(text, encoding="utf-8")

    def loaded(self, content, argument="t=file"):
        self.save(content)
        self.serve("--strict", "--date", "2026-05-02", "--load", argument)
        return self.command("read_records", topic="t")["records"]

    def refusal(self, content, argument="t=file"):
        self.save(content)
        return self.wavetank("serve", "--load", argument, "--", "true", code=4)

    def test_an_export_gives_the_records_of_a_clean_file_in_any_order(self):
        wanted = self.loaded([{"topic": "t", "timestamp_ms": TIME_MS, **one} for one in CLEAN], "file")
        self.assertEqual(3, len(wanted))
        for export in (redpanda, lambda one: redpanda(one, str), kafka_ui, kafka_ui_api):
            newest_first = [export(one) for one in reversed(CLEAN)]
            self.assertEqual(wanted, self.loaded(newest_first))
            self.assertNotRegex(self.log(), "warning|note")
            self.assertRegex(self.refusal(newest_first, "file"), "export of .* has no topic.*TOPIC=FILE")

    def test_a_decoded_payload_needs_its_raw_data(self):
        record = {**redpanda(CLEAN[0]), "value": {"payload": {"id": 1}, "encoding": "avro", "schemaId": 1}}
        self.assertIn("bytes are lost", self.refusal([record]))
        record["value"]["rawPayload"] = "AAAAAAH/"
        self.save([record])
        self.serve("--load", "t=file")  # Strict mode would want the record's schema.
        self.assertEqual("AAAAAAH/", self.command("read_records", topic="t")["records"][0]["value_base64"])
        self.assertIn("bytes are lost", self.refusal({**kafka_ui_api(CLEAN[0]), "valueSerde": "SchemaRegistry"}))
        self.assertIn("this value is none", self.refusal([record, {"id": 1}]))

    def test_a_payload_that_the_console_has_changed_is_restored_or_refused(self):
        def export(shown, encoding, **more):
            return [{**redpanda(CLEAN[0]), "value": {"payload": shown, "encoding": encoding, **more}}]
        for content, value in ((export("abc", "text", size=5), '"abc"'), (export("abc", "json"), '"abc"'),
                               (export("thé", "text", size=4), "thé"), (export(15, "text", size=2), "15"),
                               (export('{"a": 1}', "json"), '{"a": 1}'), (export("", "text"), "")):
            self.assertEqual(value, self.loaded(content)[0]["value"])
        self.assertIn("has left out the value", self.refusal(export("", "json")))
        for content in (export("abc", "text", size=4), export(1.5, "text", size=4)):
            self.assertIn("which had 4 bytes", self.refusal(content))

    def test_an_event_stream_is_named(self):
        for event in ({"type": "PHASE", "phase": {}}, {"type": "MESSAGE", "message": kafka_ui_api(CLEAN[0])}):
            for argument in ("t=file", "file"):
                self.assertIn("event stream of Kafka UI", self.refusal(f"data:{json.dumps(event)}\n\n", argument))
        self.assertNotIn("event stream", self.refusal('data:{"type":"MESSAGE","message":"hello"}'))

    def test_records_of_an_unknown_tool_are_not_recommended_as_values(self):
        record = {"Offset": 1, "Key": "a", "Message": "b"}
        self.assertNotIn("TOPIC=FILE", self.refusal(record, "file"))
        self.assertIn("looks like a whole record", self.refusal(record))
        self.assertEqual(json.dumps(record), self.loaded([json.dumps(record)])[0]["value"])

    def test_the_output_of_pulsar_client_is_named(self):
        message = "key:[null], properties:[], content:tea\n"
        for before in ("", "----- got message -----\n", "[main] INFO Subscribed\n----- got message -----\n"):
            self.assertIn("pulsar-client consume", self.refusal(before + message))

    def test_a_csv_is_named(self):
        for text in ("key,value\nann,tea\n", '"Customer";"Total"\r\nann;7\r\n', '1,tea\n2,"two\nlines"\n'):
            self.assertRegex(self.refusal(text), r"line \d: .*CSV")

    def test_bare_values_show_their_count_and_the_first(self):
        for lines in (["[INFO] started", "[WARN] slow"], ["ann,7", 'bo,"8"'], ["hello, ann", "bye, bo"], ["{}", "{}"]):
            self.assertEqual(lines, [one["value"] for one in self.loaded("\n".join(lines))])
            self.assertIn(f"file gives t 2 values without keys. The first is '{lines[0]}'.", self.log())
            self.assertNotIn("warning", self.log())
        self.assertIn("not valid JSON", self.refusal("[1,,2]"))


if __name__ == "__main__":
    unittest.main()
