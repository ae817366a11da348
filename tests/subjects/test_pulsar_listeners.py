"""Pulsar's plain, TLS and named listeners, and its login by certificate."""

import json
import ssl
import subprocess
import urllib.request

import pulsar
from program import PATIENCE_S, ProgramTest, free_ports, http

TLS_PORTS = ("brokerServicePortTls=0", "webServicePortTls=0")


class Listeners(ProgramTest):
    def send(self, url, topic="orders", timeout_s=PATIENCE_S, **options):
        client = pulsar.Client(
            url, operation_timeout_seconds=timeout_s, logger=pulsar.ConsoleLogger(pulsar.LoggerLevel.Error), **options
        )
        try:
            client.create_producer(topic).send(b"tea")
        finally:
            client.close()

    def https(self, context, path, method="GET", body=None):
        opener = urllib.request.build_opener(
            urllib.request.ProxyHandler({}), urllib.request.HTTPSHandler(context=context)
        )
        request = urllib.request.Request(
            f"{self.ready['pulsar_listeners']['https']}/admin/v2/{path}",
            body and json.dumps(body).encode(),
            {"Content-Type": "application/json"},
            method=method,
        )
        with opener.open(request, timeout=PATIENCE_S) as response:
            return response.url

    def look_up(self, query=""):
        return http("GET", f"{self.ready['admin']}/lookup/v2/topic/persistent/public/default/orders{query}")

    def certificate(self, name, usage, *more):
        subprocess.run(
            [
                "openssl",
                "req",
                "-x509",
                "-newkey",
                "ec",
                "-pkeyopt",
                "ec_paramgen_curve:P-256",
                "-nodes",
                "-subj",
                f"/CN={name}/O=Acme,CN=admin",
                "-keyout",
                name + ".key",
                "-out",
                name + ".pem",
                "-addext",
                "subjectAltName=IP:127.0.0.1",
                "-addext",
                "extendedKeyUsage=" + usage,
                *more,
            ],
            cwd=self.folder,
            check=True,
            capture_output=True,
        )
        return str(self.folder / f"{name}.pem"), str(self.folder / f"{name}.key")

    def test_plain_and_tls_ports_serve_all_brokers_and_replay(self):
        self.serve_config(*TLS_PORTS, flags=["--topic", "orders:3", "--strict"], brokers=3)
        self.command("restart_broker", broker=2)
        self.command("reset")
        for url in (self.ready["pulsar"], self.ready["admin"], *self.ready["pulsar_listeners"].values()):
            self.send(url, tls_trust_certs_file_path=self.ready["tls_ca"])
        context = ssl.create_default_context(cafile=self.ready["tls_ca"])
        owners = {
            self.https(context, f"persistent/public/default/orders-partition-{i}/stats").split("/admin")[0]
            for i in range(3)
        }
        self.assertGreater(len(owners), 1)
        self.assertTrue(all(owner.startswith("https://") for owner in owners), owners)
        self.stop()
        self.wavetank("replay", "run.wtj")

    def test_a_named_listener_has_its_own_address(self):
        (port,) = free_ports(1)
        self.serve_config(
            f"advertisedListeners=inner:pulsar://broker.invalid:1,outer:pulsar://localhost:{port}",
            f"bindAddresses=outer:pulsar://0.0.0.0:{port}",
        )
        self.assertIn("inner:pulsar advertises broker.invalid:1", self.log())
        self.assertNotIn("outer", self.log())
        self.assertEqual(self.ready["pulsar"], self.look_up()[1]["brokerUrl"])
        self.assertEqual(f"pulsar://localhost:{port}", self.look_up("?listenerName=outer")[1]["brokerUrl"])
        self.assertEqual(500, self.look_up("?listenerName=other")[0])
        self.send(f"pulsar://localhost:{port}")
        self.send(self.ready["pulsar"], listener_name="outer")

    def test_unusable_listeners_leave_the_main_ports_open(self):
        self.serve_config("advertisedListeners=pulsar://localhost:1")
        self.assertIn("NAME:SCHEME://HOST:PORT", self.log())
        self.send(self.ready["pulsar"])

    def test_tls_that_cannot_be_had_keeps_the_cluster_from_starting(self):
        for lines, said in ((["tlsCertificateFilePath=no.pem", "tlsKeyFilePath=no.key"], "'no.pem' cannot be read"),
                            (["brokerServicePort="], "asks for TLS alone")):
            flags = [f"--set={line}" for line in (*lines, *TLS_PORTS)]
            self.assertIn(said, self.wavetank("serve", *flags, "--", "true", code=2))

    def test_the_image_serves_clients_whose_port_is_not_the_advertised_one(self):
        own, told = free_ports(2)
        self.serve_config(
            f"PULSAR_PREFIX_brokerServicePort={own}",
            'clusterName="west"',
            flags=["--advertise", f"localhost:{told - 1}"],
        )
        self.assertEqual(f"pulsar://localhost:{told}", self.ready["pulsar"])
        self.send(f"pulsar://localhost:{own}")

    def test_a_certificate_gives_its_common_name_as_the_role(self):
        authority, _ = self.certificate("authority", "serverAuth")
        signed = ("-CA", "authority.pem", "-CAkey", "authority.key", "-addext", "basicConstraints=CA:FALSE")
        files = {
            name: self.certificate(name, "serverAuth" if name == "broker" else "clientAuth", *signed)
            for name in ("broker", "admin", "shop")
        }
        self.serve_config(
            *TLS_PORTS,
            "tlsCertificateFilePath=broker.pem",
            "tlsKeyFilePath=broker.key",
            "superUserRoles=admin,broker",
            "tlsTrustCertsFilePath=authority.pem",
            "authenticationEnabled=true",
            "authorizationEnabled=true",
            "authenticationProviders=org.apache.pulsar.broker.authentication.AuthenticationProviderTls",
            flags=["--strict"],
        )

        def context_of(name):
            context = ssl.create_default_context(cafile=authority)
            context.verify_flags &= ~ssl.VERIFY_X509_STRICT
            context.load_cert_chain(*files[name])
            return context

        def send_as_shop(topic):
            self.send(
                self.ready["pulsar_listeners"]["pulsar+ssl"],
                topic,
                tls_trust_certs_file_path=authority,
                authentication=pulsar.AuthenticationTLS(*files["shop"]),
            )

        self.assertRaises(pulsar.AuthorizationError, send_as_shop, "orders")
        self.assertRaises(pulsar.TopicNotFound, send_as_shop, "persistent://nobody/shop/orders")
        self.assertRaises(pulsar.PulsarException, self.send, self.ready["pulsar"], timeout_s=1)
        self.assertEqual(401, http("GET", self.ready["admin"] + "/admin/v2/tenants")[0])
        self.assertRaisesRegex(OSError, "401", self.https, context_of("shop"), "tenants")
        # A client's own certificate must still be meant for clients.
        self.assertRaises(OSError, self.https, context_of("broker"), "tenants")
        creation = (
            context_of("admin"),
            "namespaces/public/default",
            "PUT",
            {"auth_policies": {"namespace_auth": {"shop": ["produce"]}}},
        )
        self.https(*creation)
        self.assertRaisesRegex(OSError, "409", self.https, *creation)
        send_as_shop("orders")
        self.stop()
        self.wavetank("replay", "run.wtj")
