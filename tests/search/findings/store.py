"""Remembers each path with each body, and lists them for a GET."""
import http.server

seen = set()


class Store(http.server.BaseHTTPRequestHandler):
    def do_POST(self):
        body = self.rfile.read(int(self.headers["Content-Length"]))
        entry = self.path.split("?")[0].encode() + b" " + body
        self.send_response(200 if entry in seen else 201)
        self.end_headers()
        if body:
            seen.add(entry)

    def do_GET(self):
        self.send_response(200)
        self.end_headers()
        self.wfile.write(b"\n".join(sorted(seen)))

    def log_message(self, *_):
        pass


http.server.ThreadingHTTPServer(("127.0.0.1", 9000), Store).serve_forever()
