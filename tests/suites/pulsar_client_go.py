"""pulsar-client-go's own tests of package pulsar against a double, a process for each test.

Their addresses are fixed, pulsar://localhost:6650 and http://localhost:8080, so nothing else may listen there. The
tests that have a result for the real broker are run. Those of transactions also need the ports 6651 and 8443."""
import contextlib
import os
import re
import select
import socket
import socketserver
import ssl
import threading

import go_tests
import results
import servers

SUITE = "pulsar-client-go"
# Some tests count on a reader that takes a millisecond to come, as those of a real broker do.
FLAGS = ["--brokers", "1", "--pulsar-port", "6650", "--admin-port", "8080", "--real-delays"]
SETTINGS = []
REAL = "real-pulsar-4.2"
TRANSACTIONS = "TestTxn_"
# Two of those tests wait for several of the client's own timeouts.
TRANSACTION_TIMEOUT_S = 180


def run(checkout, pattern, timeout_s, log):
    names = [name for name in results.load(SUITE, REAL) if not name.startswith(TRANSACTIONS) and re.search(pattern, name)]
    return run_tests(checkout, names, timeout_s, log)


def run_tests(checkout, names, timeout_s, log):
    if not names:
        return {}
    package = go_tests.Package(checkout, "pulsar", log)
    return {name: package.run(name, timeout_s) for name in names}


class ToTls(socketserver.BaseRequestHandler):
    """Passes a connection on to the admin port with TLS, because a double has only one admin port."""

    def handle(self):
        context = ssl._create_unverified_context()
        # A session ticket would make the socket readable without any data.
        context.maximum_version = ssl.TLSVersion.TLSv1_2
        with contextlib.suppress(OSError), context.wrap_socket(socket.create_connection(("127.0.0.1", 8443))) as double:
            while True:
                source = double if double.pending() else select.select([self.request, double], [], [])[0][0]
                data = source.recv(1 << 16)
                if not data:
                    return
                (self.request if source is double else double).sendall(data)


class Forwarder(socketserver.ThreadingTCPServer):
    allow_reuse_address = True
    daemon_threads = True


def run_transactions(program, checkout, pattern, log):
    """Their clients connect with TLS and ask for statistics without it. The other double must have ended."""
    names = [name for name in results.load(SUITE, REAL) if name.startswith(TRANSACTIONS) and re.search(pattern, name)]
    if not names:
        return {}
    certs = os.path.join(checkout, "integration-tests", "certs")
    double = servers.Double(
        program, "--brokers", "1", "--advertise", "localhost", "--real-delays", "--set", "maxMessageSize=1048576",
        "--pulsar-port", "6651", "--admin-port", "8443", "--security-protocol", "SSL", "--tls-client-auth", "requested",
        "--tls-cert", os.path.join(certs, "broker-cert.pem"), "--tls-key", os.path.join(certs, "broker-key.pem"),
        "--tls-ca", os.path.join(certs, "cacert.pem"))
    try:
        with Forwarder(("127.0.0.1", 8080), ToTls) as forwarder:
            threading.Thread(target=forwarder.serve_forever, daemon=True).start()
            found = run_tests(checkout, names, TRANSACTION_TIMEOUT_S, log)
            forwarder.shutdown()
    finally:
        problem = double.stop()
    if problem:
        raise RuntimeError(problem)
    return found
