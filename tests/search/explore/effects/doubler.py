"""Doubles each number, and keeps their sum in SQLite. The argument names a habit.

careful   It sets aside what it cannot read, and adds each key once.
naive     It adds a repeated record again, and dies of an unreadable one.
sweeping  It drops the record behind an unreadable one too.
latest    It is careful, but begins at the end of a partition.
slow      It is careful, and its start computes for a while with open files.
"""
import hashlib
import os
import sqlite3
import sys

from rdkafka import Consumer, Producer

habit = sys.argv[1]
database = sqlite3.connect(os.path.join(os.environ["WAVETANK_RUN_DIR"], "sum.db"), isolation_level=None)
database.execute(f"CREATE TABLE IF NOT EXISTS numbers (key {'' if habit == 'naive' else 'PRIMARY KEY'}, number)")
if habit == "slow":
    database.execute("PRAGMA journal_mode = WAL")  # That keeps locks and a shared mapping.
    database.execute("SELECT * FROM numbers")
    sys.stdout = open("doubler.log", "a", buffering=1)
    print(hashlib.pbkdf2_hmac("sha512", b"", b"", 500_000).hex())
numbers = Consumer("doubler", "input", "latest" if habit == "latest" else "earliest")
doubles, letters = Producer("output"), Producer("letters")
while True:
    key, value = numbers.receive()
    if value.isdigit() or habit == "naive":
        database.execute("INSERT OR IGNORE INTO numbers VALUES (?, ?)", [key, int(value)])
        doubles.send(key, b"%d" % (2 * int(value)))
        print("doubled", int(value), os.readlink(f"/proc/self/fd/{sys.stdout.fileno()}"))
    elif habit == "sweeping":
        numbers.receive()
    else:
        letters.send(key, value)
    numbers.commit()
