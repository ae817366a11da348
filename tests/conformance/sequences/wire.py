"""Connections that carry Kafka's messages as dictionaries, with the field names of the conformance cases."""

import json
import select
import socket
import subprocess
import threading
import time

PATIENCE_SECONDS = 90
OK = "NONE"


class Trouble(Exception):
    """The comparison itself cannot go on."""


def wait_until(condition, what):
    deadline, pause = time.monotonic() + PATIENCE_SECONDS, 0.005
    while not condition():
        if time.monotonic() > deadline:
            raise Trouble(f"waited in vain for {what}")
        time.sleep(pause)
        pause = min(pause * 2, 0.2)


class Codec:
    """The program of codec.cc, which all threads share."""

    def __init__(self, program):
        self._process = subprocess.Popen([program], stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True)
        self._lock = threading.Lock()

    def translate(self, **message):
        with self._lock:
            print(json.dumps(message), file=self._process.stdin, flush=True)
            output = json.loads(self._process.stdout.readline() or '{"failure": "the codec has ended"}')
        if "failure" in output:
            raise Trouble(f"{output['failure']}: {message}")
        return output

    def close(self):
        self._process.communicate()


class Connection:
    """It has at most one request in flight."""

    def __init__(self, codec, port, client_id):
        self._codec, self._client_id = codec, client_id
        self._socket = socket.create_connection(("127.0.0.1", port), PATIENCE_SECONDS)
        self._input = self._socket.makefile("rb")
        self.in_flight = None

    def send(self, api, version, request):
        self.in_flight = api, version, request
        encoded = self._codec.translate(api=api, version=version, client_id=self._client_id, request=request)
        self._socket.sendall(bytes.fromhex(encoded["frame"]))

    def has_response(self, within_seconds):
        return bool(select.select([self._socket], [], [], within_seconds)[0])

    def receive(self):
        api, version, _ = self.in_flight
        frame = self._input.read(int.from_bytes(self._input.read(4), "big"))
        if not frame:
            raise ConnectionError(f"the broker has closed the connection of a {api} request")
        return self._codec.translate(api=api, version=version, frame=frame.hex())["response"]

    def call(self, api, version, **request):
        self.send(api, version, request)
        return self.receive()

    def close(self):
        self._input.close()
        self._socket.close()
