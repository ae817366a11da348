"""Adds each reading to a total in SQLite. With the argument "buggy" it adds a reading again when it is redelivered."""
import os
import sqlite3
import sys

from rdkafka import Consumer

database = sqlite3.connect(os.path.join(os.environ["WAVETANK_RUN_DIR"], "meter.db"))
database.executescript("""
    PRAGMA synchronous = OFF;
    CREATE TABLE IF NOT EXISTS seen (reading PRIMARY KEY);
    CREATE TABLE IF NOT EXISTS total AS SELECT 0 AS kwh""")
readings = Consumer("meter", "input")
while True:
    key, kwh = readings.receive()
    with database:
        is_new = database.execute("INSERT OR IGNORE INTO seen VALUES (?)", [key]).rowcount == 1
        if is_new or sys.argv[1] == "buggy":
            database.execute("UPDATE total SET kwh = kwh + ?", [int(kwh)])
    readings.commit()
