"""Records of real serializers decode to what real deserializers give, and these read what `write_records` encodes.

The programs in the folders generate the records and compare. Each takes the cluster's ready line and a seed.
`test_record_decoding.py LANGUAGE SEED` tries other records.
"""

import json
import os
import subprocess
import sys

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), ".."))
from clients import CannotBeHad, Java, Python  # noqa: E402
from double import patient, recorded, skip  # noqa: E402

# The inner keys name installations. The Python programs share theirs with other tests.
CLIENTS = {
    "python": {
        "schema_registry_python": Python("record_decoding/kafka", "confluent-kafka[avro,json,protobuf]==2.16.2"),
        "pulsar_schemas_python": Python("record_decoding/pulsar", "pulsar-client[avro]==3.13.0"),
        "round_trip_python": Python("record_decoding/round_trip", "confluent-kafka[avro,json,protobuf]==2.16.2",
                                    "pulsar-client==3.13.0"),
    },
    "java": {"record_decoding_java": Java("record_decoding/pulsar_java", "4.2.4", "Decoding")},
}


def main():
    try:
        commands = [client.prepare(name) for name, client in CLIENTS[sys.argv[1]].items()]
    except CannotBeHad as reason:
        skip(str(reason))
    seed = sys.argv[2] if len(sys.argv) > 2 else "1"
    environment = {**os.environ, "PYTHONPATH": os.path.dirname(os.path.abspath(__file__))}
    with recorded() as double:
        for words in commands:
            subprocess.run([*words, json.dumps(double.about), seed], check=True, timeout=patient(300), env=environment)


if __name__ == "__main__":
    main()
