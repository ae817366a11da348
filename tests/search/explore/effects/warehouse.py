"""Reserves stock in PostgreSQL. With the argument "buggy" it commits an order before it has stored the reservation."""
import os
import subprocess
import sys

from rdkafka import Consumer


def execute(statement: str) -> None:
    subprocess.run(["psql", "-Xqc", statement], check=True)


buggy = sys.argv[1] == "buggy"
table = "reservations_" + os.environ["WAVETANK_RUN"]
execute(f"CREATE TABLE IF NOT EXISTS {table} (id text PRIMARY KEY, amount int)")
orders = Consumer("warehouse", "input")
while True:
    key, amount = orders.receive()
    if buggy:
        orders.commit()
    execute(f"INSERT INTO {table} VALUES ('{key.decode()}', {int(amount)}) ON CONFLICT DO NOTHING")
    if not buggy:
        orders.commit()
