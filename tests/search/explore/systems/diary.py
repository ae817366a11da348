"""Notes each order once, in the file of its argument. It reads that file before a snapshot can be taken."""
import os
import sys

path = sys.argv[1]
noted = open(path, "rb").read().split() if os.path.exists(path) else []

from rdkafka import Consumer, Producer  # noqa: E402

receipts = Producer("output")
orders = Consumer("diary", "input")
while True:
    _, item = orders.receive()
    if item not in noted:
        receipts.send(item, item)
        with open(path, "ab") as diary:
            diary.write(item + b"\n")
    orders.commit()
