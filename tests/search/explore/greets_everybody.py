"""The happy-path test of greeter.py, which passes with and without the bug. It knows nothing about faults."""
import os
import subprocess
import sys

from rdkafka import Consumer, Producer

NAMES = [b"Ada", b"Bo", b"Cy"]

signups = Producer("signups")
for name in NAMES:
    signups.send(name.lower(), name)
service = subprocess.Popen([sys.executable, "-B", "greeter.py", sys.argv[1]], cwd=os.path.dirname(__file__))
greetings = Consumer("reader", "greetings")
greeted = set()
while NAMES[-1].lower() not in greeted:
    greeted.add(greetings.receive()[0])
if os.environ.get("HABIT") == "watch" and service.poll() is not None:
    print("The service has died.", flush=True)
    os._exit(1)
service.terminate()
# A normal exit would wait for the threads of librdkafka.
os._exit(0 if len(greeted) == len(NAMES) else 1)
