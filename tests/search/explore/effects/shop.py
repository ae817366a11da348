"""Takes orders by HTTP and publishes them, with the habit that its argument names."""
import http.server
import os
import sys
import time
from pathlib import Path

from rdkafka import Producer

habit = sys.argv[1]
folder = Path(os.environ["WAVETANK_RUN_DIR"])
orders = Producer("orders")


class Shop(http.server.BaseHTTPRequestHandler):
    def reply(self, status):
        self.send_response(status)
        self.send_header("Content-Length", "0")
        self.end_headers()

    def do_GET(self):
        self.reply(200 if time.monotonic() > warm_at else 503)

    def do_POST(self):
        item = self.rfile.read(int(self.headers["Content-Length"]))
        if time.monotonic() < warm_at:
            return self.reply(503)
        if habit in ("eager", "modest"):
            self.reply(202 if is_successor else 200)
        if habit == "ledger":
            with (folder / "ledger").open("ab") as ledger:
                ledger.write(item + b"\n")
        orders.send(item, item)
        if habit not in ("eager", "modest"):
            self.reply(200)


is_successor = habit == "modest" and (folder / "started").exists()
if habit == "modest":
    (folder / "started").touch()
warm_at = time.monotonic() + (20 if habit == "cold" else 0)
http.server.HTTPServer(("127.0.0.1", 8080), Shop).serve_forever()
