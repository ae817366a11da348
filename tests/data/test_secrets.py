"""A marked secret goes into everything that the tables call secret, and must come out in no file and no log."""

import base64
import contextlib
import hashlib
import hmac
import json
import os
import re
import socket
import struct
import sys
import unittest
import urllib.error
import urllib.request

from test_data import ROOT, TIMEOUT_S, Scratch, serve, wavetank

MARK = "Zq7MarkOfASecretXw9"
LOGIN = ["--security-protocol", "SASL_PLAINTEXT", "--sasl-mechanisms", "PLAIN,OAUTHBEARER,SCRAM-SHA-256",
         "--sasl-user", f"ann:{MARK}ann", "--token-key", MARK * 2]


def forms_of(secret):
    """Base64 has three forms, by the secret's place in a longer text."""
    forms = {secret, secret.hex().encode(), secret.hex().upper().encode(), secret.hex(" ").encode()}
    for encode in (base64.b64encode, base64.urlsafe_b64encode):
        forms |= {encode(b"..."[:shift] + secret)[4:-4] for shift in range(3)}
    return forms


def source_of(*patterns):
    return "".join(path.read_text() for pattern in patterns for path in sorted(ROOT.glob(pattern)))


KAFKA_CONFIGS = sorted(set(re.findall(r'Type::password, "([^"]+)"', source_of("sim/config/*"))))
PULSAR_SETTINGS = re.findall(r'\{"(\w+)", "\w+", "[^"]*", "\w*s\w*"', source_of("sim/pulsar/policies/*.inc"))


def string(text):
    return struct.pack(">h", len(text)) + text.encode()


def sized(data):
    return struct.pack(">i", len(data)) + data


def compact(data):
    return bytes([len(data) + 1]) + data


def field(number, value):
    """It is a field of Protobuf, with a number below 128 or fewer than 16,384 bytes."""
    def varint(count):
        return bytes([count] if count < 128 else [count & 127 | 128, count >> 7])

    if isinstance(value, int):
        return varint(number << 3) + varint(value)
    return varint(number << 3 | 2) + varint(len(value)) + value


def token_of(key):
    signed = b".".join(base64.urlsafe_b64encode(part).rstrip(b"=") for part in (b'{"alg":"HS256"}', b'{"sub":"ann"}'))
    return signed + b"." + base64.urlsafe_b64encode(hmac.digest(key.encode(), signed, hashlib.sha256)).rstrip(b"=")


class Link:
    def __init__(self, address):
        self.socket = socket.create_connection(address.split(",")[0].split("//")[-1].rsplit(":", 1), TIMEOUT_S)

    def exchange(self, frame):
        # The two parts must not let half a secret through.
        with contextlib.suppress(ConnectionError, struct.error):
            self.socket.sendall(sized(frame)[:-9])
            self.socket.sendall(sized(frame)[-9:])
            return self.socket.recv(*struct.unpack(">i", self.socket.recv(4, socket.MSG_WAITALL)), socket.MSG_WAITALL)
        return b""

    def kafka(self, key, version, body):
        return self.exchange(struct.pack(">hhi", key, version, 1) + string("test") + body)[4:]

    def pulsar(self, kind, body):
        """Returns the type of the response."""
        return self.exchange(sized(field(1, kind) + field(kind, body)))[5:6]

    def logs_in(self, mechanism, message):
        self.kafka(17, 1, string(mechanism))
        return self.kafka(36, 1, sized(message))[:2] == b"\0\0"


def http(url, authorization, body=None):
    headers = {"Authorization": authorization, "Content-Type": "application/json"}
    text = json.dumps(body) if isinstance(body, dict) else body
    request = urllib.request.Request(url, text and text.encode(), headers)
    try:
        with urllib.request.build_opener(urllib.request.ProxyHandler({})).open(request, timeout=TIMEOUT_S) as reply:
            return reply.status
    except urllib.error.HTTPError as error:
        return error.code


class Secrets(Scratch):
    def setUp(self):
        super().setUp()
        self.token = token_of(MARK * 2)
        self.links = self.enterContext(contextlib.ExitStack())

    def link(self, address):
        link = Link(address)
        self.links.callback(link.socket.close)
        return link

    def assert_unmarked(self, outputs):
        forms = forms_of(MARK.encode()) | forms_of(MARK.encode("utf-16-le"))
        forms |= forms_of(self.token.rpartition(b".")[2])
        outputs |= {str(path): path.read_bytes() for path in self.folder.rglob("*") if path.is_file()}
        for name, output in outputs.items():
            output = output.encode() if isinstance(output, str) else output
            for form in forms:
                at = output.find(form)
                self.assertEqual(at, -1, f"{name}: {output[max(at - 150, 0):at + 60]}")

    def use_kafka(self, address):
        self.assertFalse(self.link(address).logs_in("PLAIN", f"\0ann\0{MARK}wrong".encode()))
        self.link(address).logs_in("OAUTHBEARER", f"n,,\1auth=Bearer {MARK}\1\1".encode())
        self.assertTrue(self.link(address).logs_in("OAUTHBEARER", b"n,,\1auth=Bearer " + self.token + b"\1\1"))
        old = self.link(address)
        old.kafka(17, 0, string("PLAIN"))
        old.exchange(f"\0ann\0{MARK}ann".encode())
        self.assertTrue(self.link(address).logs_in("PLAIN", b"\0ann\0token:" + self.token))
        ann = self.link(address)
        self.assertTrue(ann.logs_in("PLAIN", f"\0ann\0{MARK}ann".encode()))
        for name in KAFKA_CONFIGS:
            config = struct.pack(">ib", 1, 4) + string("1") + struct.pack(">i", 1) + string(f"listener.name.x.{name}")
            self.assertTrue(ann.kafka(33, 0, config + string(MARK + "alter") + b"\0"))
            self.assertTrue(ann.kafka(44, 0, config + b"\0" + string(MARK + "incremental") + b"\0"))
        user = compact(b"bob") + struct.pack(">bi", 1, 4096) + compact(b"salt") + compact(MARK.ljust(32).encode())
        self.assertIn(b"bob\0\0", ann.kafka(51, 0, b"\0\1\2" + user + b"\0\0"))
        topic = string("new") + struct.pack(">ihii", 1, 1, 0, 1) + string("confluent.ssl.key.password") + string(MARK)
        self.assertTrue(ann.kafka(19, 2, struct.pack(">i", 1) + topic + struct.pack(">ib", 1000, 0)))
        for key in (39, 40):
            self.assertTrue(ann.kafka(key, 1, sized(MARK.encode()) + struct.pack(">q", 1)))

    def use_pulsar(self, address):
        def connect(link, credential):
            return link.pulsar(2, field(1, b"test") + field(3, credential) + field(4, 20) + field(5, b"token") +
                               field(8, MARK.encode()))

        self.assertEqual(connect(self.link(address), MARK.encode()), b"\x0e")
        self.assertEqual(connect(self.link(address), token_of("another key")), b"\x0e")
        ann = self.link(address)
        self.assertEqual(connect(ann, self.token), b"\x03")
        topic = field(1, b"persistent://public/default/t") + field(2, 1)
        self.assertEqual(ann.pulsar(21, topic + field(4, MARK.encode())), b"\x16")
        self.assertEqual(ann.pulsar(23, topic + field(5, MARK.encode())), b"\x18")
        ann.pulsar(37, field(2, field(1, b"token") + field(2, MARK.encode())))

    def use_http(self, addresses):
        admin, bearer = addresses["admin"] + "/admin/v2", "Bearer " + self.token.decode()
        self.assertEqual(http(admin + "/tenants", f"Bearer {MARK}"), 401)
        self.assertEqual(http(admin + "/tenants", bearer), 200)
        for name in PULSAR_SETTINGS:
            http(f"{admin}/brokers/configuration/{name}/{MARK}", bearer, {})
        http(admin + "/namespaces/public/default/offloadPolicies", bearer,
             {"managedLedgerOffloadDriver": "s3", "s3ManagedLedgerOffloadBucket": "b",
              "s3ManagedLedgerOffloadCredentialSecret": MARK})
        http(admin.replace("v2", "v3") + "/sinks/public/default/s", bearer, {"configs": {"password": MARK}})
        http(addresses["registry"] + f"/subjects?access_token={MARK}", bearer)
        for path in ("/oauth/token", "/oauth2/v1/tokens"):
            http(addresses["admin"] + path, "", {"client_secret": MARK + "="})
            http(addresses["admin"] + path, "", f"client_id=ann&client_secret={MARK}")
        self.assertEqual(http(addresses["registry"] + "/subjects/token/versions", bearer, {"schema": '"int"'}), 200)
        self.assertEqual(http(addresses["registry"] + "/subjects/token", bearer, {"schema": '"int"'}), 200)
        http(addresses["registry"] + "/subjects", "Basic " + base64.b64encode(f"ann:{MARK}ann".encode()).decode())

    def test_the_test_knows_each_marked_field(self):
        marked = re.findall(r"WT_FIELD\((\w+)\).*holds", source_of("sim/kafka/wire/messages/*", "sim/pulsar/wire/*"))
        self.assertEqual(sorted(marked), ["auth_bytes", *["auth_data"] * 2, *["hmac"] * 4,
                                          *["original_auth_data"] * 3, "salted_password", *["value"] * 3])
        self.assertIn("ssl.key.password", KAFKA_CONFIGS)
        self.assertIn("tokenSecretKey", PULSAR_SETTINGS)

    def test_no_output_of_a_run_has_a_secret_and_the_run_replays(self):
        recording = self.folder / "run.wtj"
        seed = json.dumps({"configs": {"ssl.key.password": MARK}, "resource_type": "broker", "type": "config"})
        settings = [f"--set={name}={MARK}" for name in KAFKA_CONFIGS + PULSAR_SETTINGS]
        settings.append(f'--set=listener.name.sasl_plaintext.plain.sasl.jaas.config=M required user_eve="{MARK}";')
        settings.append(f"--set=sasl.oauthbearer.token.endpoint.url=https://u:{MARK}@login.invalid/?api_key={MARK}")
        outputs = {}
        with serve("--brokers", 1, *LOGIN, *settings, "--record", recording, "--data", self.folder / "data", "--follow",
                   "--ready-file", self.folder / "ready", "--topic", "t") as cluster:
            self.use_kafka(cluster.addresses["kafka"])
            self.use_pulsar(cluster.addresses["pulsar"])
            self.use_http(cluster.addresses)
            for path, body in (("commands/set_configs", {"type": "broker", "configs": {"ssl.key.password": MARK}}),
                               ("commands/create_topic", {"name": "u", "configs": {"confluent.ssl.password": MARK}}),
                               ("load", {"data_base64": base64.b64encode(seed.encode("utf-16")).decode()}),
                               ("load", {"data": seed})):
                http(f"{cluster.addresses['control']}/v1/{path}", "", body)
            self.assertEqual(wavetank("dump", cluster.addresses["control"], "-o", self.folder / "dump").returncode, 0)
            outputs["changes"] = (self.folder / "data").read_bytes()
            outputs["story"] = cluster.call("/v1/story")
            self.assertEqual(cluster.stop(), 0, cluster.said())
            outputs["log"] = json.dumps(cluster.addresses) + cluster.said()
        self.assertTrue(json.loads(wavetank("replay", "--json", recording).stdout)["equal"])
        for words in (["inspect"], ["inspect", "--story"], ["report"], ["convert", "-o", self.folder / "scenario"],
                      ["explore", "--json", "--recording"]):
            done = wavetank(*words, recording)
            outputs[str(words)] = done.stdout + done.stderr
        self.assert_unmarked(outputs)
        modes = {path.name: path.stat().st_mode & 0o077 for path in self.folder.iterdir() if path.name != "ready"}
        self.assertEqual(modes, dict.fromkeys(["run.wtj", "run.wtj.html", "scenario", "dump", "data"], 0))

    def test_a_resumed_cluster_admits_the_real_password_and_no_stand_in(self):
        recording = self.folder / "run.wtj"
        self.assertEqual(wavetank("serve", *LOGIN, "--record", recording, "--", "true").returncode, 0)
        self.assert_refused(2, "had another password", "serve", "--resume", recording, "--sasl-user", "ann:other")
        for flags in ([], ["--token-key", MARK * 2, "--sasl-user", f"ann:{MARK}ann"]):
            with serve("--resume", recording, *flags) as cluster:
                admitted = [self.link(cluster.addresses["kafka"]).logs_in("PLAIN", b"\0ann\0" + password)
                            for password in (f"{MARK}ann".encode(), b"(right)", b"token:" + self.token,
                                             b"token:" + token_of("(secret key)"))]
            self.assertEqual(admitted, [True, False, bool(flags), False])

    def test_only_the_pipe_of_a_fixture_gets_the_login(self):
        with serve(*LOGIN, "--exit-with-parent", "--ready-file", self.folder / "ready") as cluster:
            self.assertEqual(cluster.addresses["sasl_password"], MARK + "ann")
            self.assertEqual(http(cluster.addresses["admin"] + "/admin/v2/tenants",
                                  "Bearer " + cluster.addresses["token"]), 200)
            self.assertNotIn("token", json.loads((self.folder / "ready").read_text()))

    @unittest.skipUnless(sys.platform == "linux" and not os.environ.get("WT_SANITIZE"), "it needs the search")
    def test_no_result_of_a_search_has_a_secret(self):
        (self.folder / "seed.txt").write_text("tea\n")
        login = f"-X sasl.password={MARK} -b $KAFKA_BOOTSTRAP_SERVERS"
        service = f"kcat {login} -G g -X auto.offset.reset=earliest -u -q orders >>invoices"
        searched = wavetank("explore", "--set", f"ssl.key.password={MARK}", "--load", "orders=seed.txt", "--check",
                            "cat invoices", "--service", service, "--time", 5, "--json", "--junit", "junit.xml",
                            "--out", "findings", cwd=self.folder)
        self.assertIn("sasl.password=***", searched.stdout, searched.stderr)
        tested = wavetank("test", "--", "env", f"DB_PASSWORD={MARK}", "false", f"postgres://ann:{MARK}@db/shop")
        self.assertIn("Repeat", tested.stderr)
        self.assert_unmarked({"explore": searched.stdout + searched.stderr, "test": tested.stdout + tested.stderr})


if __name__ == "__main__":
    unittest.main()
