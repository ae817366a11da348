"""Pulsar's Java and Go clients consume, transform and produce exactly once through crashes, and the run replays.

    test_pulsar_transactions.py java|go

The program copies each message of the topic `in` to `out` in upper case, one transaction a message. This test feeds it
one message for each fault, which strikes while that message is processed.
"""

import os
import subprocess
import sys

HERE = os.path.dirname(os.path.abspath(__file__))
sys.path.insert(0, os.path.join(HERE, ".."))
from clients import CannotBeHad, Go, Java  # noqa: E402
from double import recorded, skip, wait_for  # noqa: E402

PROGRAMS = {"go": Go("pulsar_transactions/go"), "java": Java("pulsar_transactions/java", "4.2.4", "Transform")}
# The coordinator writes five records for a transaction: its start, two participants, its decision and its completion.
FAULTS = [(point, nth) for point in ("prepared", "appended") for nth in range(1, 6)]
FAULTS += [(point, 1) for point in ("markers.call", "marker.received", "marker.appended", "acks.written", "completing")]


def committed(double):
    return [record["value"] for record in double.call("GET", "/v1/topics/out/records")["records"]]


def feed(double, value, rule=None):
    double.call("POST", "/v1/topics/in/records", {"records": [{"value": value}]})

    def is_done():
        double.restart_all()
        struck = rule is None or double.rule_state(rule)["hits"] == 1
        ongoing = double.call("GET", "/v1/transactions")["transactions"]
        return struck and value.upper() in committed(double) and not ongoing

    wait_for(is_done, 60)


def main(language):
    try:
        words = PROGRAMS[language].prepare(f"pulsar_transactions_{language}")
    except CannotBeHad as reason:
        skip(reason)
    with recorded() as double:
        double.create_topic("in")
        double.create_topic("out")
        program = subprocess.Popen([*words, double.about["pulsar"]])
        try:
            values = ["first"]
            feed(double, values[0])
            for point, nth in FAULTS:
                values.append(f"{point}-{nth}")
                feed(double, values[-1], double.rule(point="pulsar.txn." + point, action="crash", nth=nth))
                print("survived", values[-1], flush=True)
            values.append("last")
            feed(double, values[-1])
        finally:
            program.kill()
            program.wait()
        assert committed(double) == [value.upper() for value in values], committed(double)
        subscription = double.call("GET", "/v1/topics/in/subscriptions/transform")
        assert subscription["backlog"] == 0, subscription


if __name__ == "__main__":
    main(sys.argv[1])
