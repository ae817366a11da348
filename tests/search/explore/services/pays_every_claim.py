"""The happy-path test of Payouts.java. Its arguments are the command that starts the service."""
import os
import subprocess
import sys

import pulsar
from pulsar.schema import StringSchema

CLAIMS = ["fire", "flood", "theft"]

client = pulsar.Client(os.environ["PULSAR_SERVICE_URL"], logger=pulsar.ConsoleLogger(pulsar.LoggerLevel.Error))
payouts = client.subscribe("payouts", "reader", schema=StringSchema())
claims = client.create_producer("claims", schema=StringSchema())
for claim in CLAIMS:
    claims.send(claim, partition_key=claim)
service = subprocess.Popen(sys.argv[1:])
try:
    paid = set()
    while len(paid) < len(CLAIMS):
        paid.add(payouts.receive(60_000).value())
finally:
    service.terminate()
    client.close()
