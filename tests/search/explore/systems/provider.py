"""A payment provider on port 9000. A POST charges once for each key, and a GET lists the charges."""
import http.server

charges = {}


class Provider(http.server.BaseHTTPRequestHandler):
    def do_POST(self):
        charges[self.headers["Idempotency-Key"]] = self.rfile.read(int(self.headers["Content-Length"]))
        self.respond(b"")

    def do_GET(self):
        self.respond(b"".join(charge + b"\n" for charge in charges.values()))

    def respond(self, body):
        self.send_response(200)
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)

    def log_message(self, *_):
        pass


http.server.ThreadingHTTPServer(("127.0.0.1", 9000), Provider).serve_forever()
