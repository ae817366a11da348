"""`stepper STORE N CARELESS` makes N writes with one name for each record, and ignores an error of one of them."""
import http.server
import os
import socket
import sys

import rdkafka


class Notes(http.server.BaseHTTPRequestHandler):
    def do_POST(self):
        write_file(self.rfile.read(int(self.headers["Content-Length"])).decode())
        self.send_response(200)
        self.end_headers()


def exchange(port, request, success):
    with socket.create_connection(("127.0.0.1", port)) as link:
        link.sendall(request.encode())
        if success not in link.recv(1000):
            raise ConnectionError(request)


def write_http(note):
    exchange(7000, f"POST /rpc HTTP/1.0\r\nContent-Length: {len(note)}\r\n\r\n{note}", b" 200 ")


def write_redis(note):
    key = note.replace(" ", "-")
    exchange(6379, f"*3\r\n$3\r\nSET\r\n${len(key)}\r\n{key}\r\n$1\r\n1\r\n", b"OK")


def write_sql(note):
    from systems.libpq import Database
    Database().execute(f"INSERT INTO notes VALUES ('{note}')")


def write_file(note):
    with open(os.environ["TMPDIR"] + "/notes", "a") as notes:
        notes.write(note + "\n")


if sys.argv[1] == "server":
    http.server.HTTPServer(("127.0.0.1", 7000), Notes).serve_forever(3600)
write = {"http": write_http, "redis": write_redis, "sql": write_sql, "file": write_file}[sys.argv[1]]
records = rdkafka.Consumer("stepper", "input")
while True:
    item = records.receive()[1].decode()
    for step in range(int(sys.argv[2])):
        try:
            write(f"{item} {step}")
        except OSError:
            if step != int(sys.argv[3]):
                os._exit(1)
    records.commit()
