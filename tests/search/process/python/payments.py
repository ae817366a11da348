"""`payments.py bank` is an HTTP server that books payments in SQLite, and `payments.py faulty|correct` pays once.

Both payers try again after an error, but only the correct one keeps its idempotency key."""
import http.client
import http.server
import sqlite3
import sys
import time
import uuid


class Bank(http.server.BaseHTTPRequestHandler):
    def do_POST(self):
        with sqlite3.connect("bank.db") as database:
            database.execute("create table if not exists payments(id primary key)")
            if database.execute("insert or ignore into payments values(?)", [self.path]).rowcount:
                print("booked")
        self.send_response_only(204)
        self.end_headers()


if sys.argv[1] == "bank":
    http.server.ThreadingHTTPServer(("", 8080), Bank).serve_forever()
while True:
    time.sleep(1)
    try:
        bank = http.client.HTTPConnection("localhost", 8080, timeout=5)
        bank.request("POST", f"/{uuid.uuid4() if sys.argv[1] == 'faulty' else 1}")
        sys.exit(bank.getresponse().status != 204)
    except OSError as error:
        print(error)
