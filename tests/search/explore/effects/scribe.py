"""Copies its input to the topic `output`, with the habit that its argument names."""
import os
import sys
import time
from pathlib import Path

from rdkafka import Consumer, Producer

habit = sys.argv[1]
folder = Path(os.environ["WAVETANK_RUN_DIR"])
if habit == "version":
    if not (folder / "version").exists():
        (folder / "version").write_text("1")
    while (folder / "version").read_text() != "1":
        print("the version file is damaged")
        time.sleep(5)
source = Consumer("scribe", "input", "latest" if habit == "latest" else "earliest")
output = Producer("output")
beats = Producer("beats")
print(time.gmtime().tm_year, os.urandom(8).hex())
period = {"checkpoint": 60, "buffer": 20, "heartbeat": 3}.get(habit, 1e9)
due = time.monotonic() + period
buffered = []
while True:
    if record := source.poll(500):
        buffered.append(record)
        while buffered and habit != "buffer":
            output.send(*buffered.pop())
        source.commit()
    if time.monotonic() > due:
        due += period
        if habit == "checkpoint":
            (folder / "position").write_text("saved")
        if habit == "heartbeat":
            beats.send(b"scribe", b"alive")
        while buffered:
            output.send(*buffered.pop(0))
