"""`stock.py sqlite|postgres` stores each value once. With a further argument, it prints them."""
import os
import sqlite3
import sys

import rdkafka

from systems.libpq import Database

if sys.argv[1] == "sqlite":
    database = sqlite3.connect(os.path.join(os.environ["WAVETANK_RUN_DIR"], "stock.db"), isolation_level=None)
else:
    database = Database()
table = "stock_" + os.environ["WAVETANK_RUN"]
database.execute(f"CREATE TABLE IF NOT EXISTS {table} (item text PRIMARY KEY)")
if len(sys.argv) > 2:
    print(*database.execute(f"SELECT item FROM {table}"), sep="\n")
    database.execute(f"DROP TABLE {table}")  # The next search has the same numbers.
    sys.exit()
items = rdkafka.Consumer("stock", "input")
while True:
    database.execute(f"INSERT INTO {table} VALUES ('{items.receive()[1].decode()}') ON CONFLICT DO NOTHING")
    items.commit()
