"""Claims, charges and announces each order. Each argument is a bug or a harmless edit.

claiming  It skips an order that it has claimed before.
trusting  It ignores the status of /charge.
refunds   It commits a refund before its announcement.
health    It makes more calls, both at its start and for each order.
free      It no longer charges.
"""
import http.client
import sys

from rdkafka import Consumer, Producer


def call(path, item):
    store = http.client.HTTPConnection("127.0.0.1", 9000)
    store.request("POST", path + "?key=hunter", item, {"Authorization": "hunter"})
    status = store.getresponse().status
    if status >= 500 and not (path == "/charge" and "trusting" in sys.argv):
        raise ConnectionError(f"{path} is <b>down</b>")
    return status


def handle(item):
    if call("/claim", item) != 201 and "claiming" in sys.argv:
        print("<img src=x> skips", item.decode(), flush=True)
        return
    if "health" in sys.argv:
        call("/metrics", b"")
    if "free" not in sys.argv:
        call("/charge", item)
    call("/ship", item)
    if b"refund" in item and "refunds" in sys.argv:
        orders.commit()
    announcements.send(b"k", item)


if "health" in sys.argv:
    call("/charge", b"")
announcements = Producer("output")
orders = Consumer("depot", "input")
while True:
    handle(orders.receive()[1])
    orders.commit()
