"""Places three orders. Its argument says what it does when one fails: go on, give up or retry.

With `count` it then waits for their records, and with `ask` it only asks whether the shop is ready."""
import http.client
import sys

from rdkafka import Consumer

habit = sys.argv[1]


def call(method, path, body=None):
    link = http.client.HTTPConnection("127.0.0.1", 8080, timeout=5)
    try:
        link.request(method, path, body)
        return link.getresponse().status in (200, 202)
    except (OSError, http.client.HTTPException):
        return False
    finally:
        link.close()


if habit == "ask":
    sys.exit(not call("GET", "/health"))
for item in ("tea", "jam", "rum"):
    while not call("POST", "/orders", item) and habit != "go-on":
        if habit == "give-up":
            sys.exit(f"{item} was not accepted")
if habit == "count":
    orders = Consumer("buyer", "orders")
    sys.exit(not all(orders.poll(30_000) for _ in range(3)))
