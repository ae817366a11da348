"""Starts the PostgreSQL of the folder in its argument on loopback, and checks its data, its clock and a timeout."""
import os
import shutil
import socket
import subprocess
import sys
import tempfile
import time

from common import report

# PostgreSQL refuses to run as root.
USER = "postgres" if os.geteuid() == 0 else None


def call(program, *arguments, check=True):
    return subprocess.run([f"{sys.argv[1]}/{program}", *arguments], cwd=folder, user=USER, check=check, text=True,
                          capture_output=True)


def query(statements, check=True):
    return call("psql", "-XqAt", "-h", "127.0.0.1", "-p", str(port), "-U", "trial", "postgres", "-c", statements,
                check=check)


def use_database():
    query("CREATE TABLE orders (number int, at timestamptz DEFAULT now())")
    start_s = time.monotonic()
    for number in range(10):
        query(f"SET statement_timeout = '30s'; INSERT INTO orders VALUES ({number})")
        time.sleep(60)
    report("inserts", 600, start_s)
    total, span_s = query("SELECT sum(number), extract(epoch FROM max(at) - min(at)) FROM orders").stdout.split("|")
    assert total == "45"
    print(f"measured timestamps 540 {float(span_s):.3f}")
    start_s = time.monotonic()
    cancelled = query("SET statement_timeout = '120s'; SELECT pg_sleep(600)", check=False)
    report("statement", 120, start_s)
    assert "statement timeout" in cancelled.stderr


with socket.create_server(("127.0.0.1", 0)) as probe:
    port = probe.getsockname()[1]
with tempfile.TemporaryDirectory() as folder:
    if USER:
        shutil.chown(folder, USER)
    call("initdb", "-D", "data", "-U", "trial", "--auth=trust", "--no-sync")
    call("pg_ctl", "-D", "data", "-l", "log", "-o", f"-h 127.0.0.1 -p {port} -k '' -F", "start")
    try:
        use_database()
    finally:
        call("pg_ctl", "-D", "data", "-m", "fast", "stop")
