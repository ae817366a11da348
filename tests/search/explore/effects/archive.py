"""Appends each value to a file, again when it is redelivered. It fails at a value that is given as an argument."""
import os
import sys

from rdkafka import Consumer

records = Consumer("archive", "input")
while True:
    _, value = records.receive()
    if value.decode() in sys.argv[1:]:
        print("cannot archive", value.decode(), flush=True)
        # A normal exit would wait for the threads of librdkafka.
        os._exit(1)
    with open(os.path.join(os.environ["WAVETANK_RUN_DIR"], "archive"), "ab") as archive:
        archive.write(value + b"\n")
    records.commit()
