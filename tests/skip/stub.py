"""An HTTP server on loopback that takes a moment to respond. For the path /late, the body follows the headers."""
import contextlib
import http.server
import threading
import time

DELAY_S = 0.02


class Handler(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        time.sleep(DELAY_S)
        self.send_response(200)
        self.end_headers()
        if self.path == "/late":
            time.sleep(DELAY_S)
        self.wfile.write(b"done")

    def log_message(self, *_):
        pass


@contextlib.contextmanager
def running_stub():
    """Yields the stub's URL."""
    with http.server.ThreadingHTTPServer(("127.0.0.1", 0), Handler) as server:
        threading.Thread(target=server.serve_forever, daemon=True).start()
        try:
            yield f"http://127.0.0.1:{server.server_port}"
        finally:
            server.shutdown()
