"""Numbers its input with a total in the file of its argument, and so counts a redelivered record again."""
import os
import sys

from rdkafka import Consumer, Producer

output = Producer("output")
source = Consumer("counter", "input")
while True:
    if record := source.poll(30_000):
        with open(sys.argv[1], "a") as tally:
            tally.write("x")
        output.send(record[1], b'{"item": "%s", "total": %d}' % (record[1], os.path.getsize(sys.argv[1])))
        source.commit()
