"""Pulsar's Python, Go and Java clients evolve a schema while brokers crash, and the run replays.

    test_pulsar_schemas.py python|go|java

A program gets the URLs of Pulsar, the admin API, Kafka and the schema registry. It prints "ask crash TOPIC" to have
the topic's leader crash, and "ask crash-on-store TOPIC" to have it crash right after it has stored the next schema
version. Every program leaves the versions 0 and 1 on the topic `orders`.
"""

import json
import os
import sys
from concurrent.futures import ThreadPoolExecutor

HERE = os.path.dirname(os.path.abspath(__file__))
sys.path[:0] = [os.path.join(HERE, ".."), os.path.join(HERE, "..", "pulsar_admin")]
import rows  # noqa: E402
from clients import CannotBeHad, Go, Java, Python  # noqa: E402
from double import recorded, skip, wait_for  # noqa: E402
from pulsar_stories import play, trouble  # noqa: E402

PROGRAMS = {
    "python": Python("pulsar_schemas/python", "pulsar-client[avro]==3.13.0"),
    "go": Go("pulsar_schemas/go"),
    "java": Java("pulsar_schemas/java", "4.2.4", "Evolution"),
}


def restart_after_crash(double):
    wait_for(lambda: any(broker["status"] == "down" for broker in double.call("GET", "/v1/brokers")["brokers"]))
    double.restart_all()


def main(language):
    try:
        words = PROGRAMS[language].prepare(f"pulsar_schemas_{language}")
    except CannotBeHad as reason:
        skip(reason)
    with recorded() as double, ThreadPoolExecutor() as background:
        restarts = []

        def inject(request):
            fault, topic = request
            if fault == "crash-on-store":
                double.rule(point="pulsar.schema.stored", topic=topic, action="crash", times=1)
                restarts.append(background.submit(restart_after_crash, double))
            else:
                trouble(double, fault, topic)

        play([*words, *(double.about[name] for name in ("pulsar", "admin", "kafka", "registry"))], inject)
        assert len(restarts) == 1
        restarts[0].result()
        _, body = rows.ask(double.about["admin"], "GET schemas/public/default/orders/schemas")
        assert [one["version"] for one in json.loads(body)["getSchemaResponses"]] == [0, 1], body


if __name__ == "__main__":
    main(sys.argv[1])
