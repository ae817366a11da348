"""pulsar-admin and pulsar-client as one process that takes commands: see Tools.java."""

import os
import subprocess
import sys

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), ".."))
from clients import CLIENTS  # noqa: E402

NO_LOGGING = "SLF4J(W)"
# Flags of a double that wants TLS and a token.
KEY = "a key of 32 bytes or somewhat more"
# The ready line has the token only with --exit-with-parent.
SECURED = ["--security-protocol", "SASL_SSL", "--sasl-user", "boss:secret", "--token-key", KEY, "--exit-with-parent"]


class Tools:
    def __init__(self, folder, **settings):
        """`settings` as in a client.conf: webServiceUrl, brokerServiceUrl, authPlugin, …"""
        words = CLIENTS["pulsar_tools"].prepare("pulsar_tools")
        conf = os.path.join(folder, "client.conf")
        with open(conf, "w", encoding="utf-8") as file:
            file.writelines(f"{name}={value}\n" for name, value in settings.items())
        with open(os.path.join(folder, "tools.log"), "w", encoding="utf-8") as log:
            self.process = subprocess.Popen([*words, conf], stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=log)

    def run(self, command):
        """Exit code and what it printed."""
        self.process.stdin.write("\t".join(command.split()).encode() + b"\n")
        self.process.stdin.flush()
        code, size = map(int, self.process.stdout.readline().split())
        lines = self.process.stdout.read(size).decode().splitlines()
        return code, "\n".join(line for line in lines if line and not line.startswith(NO_LOGGING))

    def close(self):
        self.process.stdin.close()
        self.process.wait(timeout=60)


def secured(about):
    """Settings for such a double."""
    return {"webServiceUrl": about["admin"], "brokerServiceUrl": about["pulsar"].split(",")[0],
            "authPlugin": "org.apache.pulsar.client.impl.auth.AuthenticationToken", "authParams": "token:" + about["token"],
            "tlsTrustCertsFilePath": about["tls_ca"]}
