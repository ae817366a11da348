"""The pictures in docs/pictures: a small outage, as the page and the report show it. They look best with the font Inter."""
import os
import subprocess
import tempfile

import clients
import scenes
from chromium import Page

PICTURES = os.path.join(clients.SOURCE, "docs", "pictures")


def play(tank, of_tank, page):
    """Services at work, an open transaction, records that an unclean election loses, and a link that fails."""
    for topic, replicas in (("orders", [1, 2, 3]), ("tasks", [2, 1, 4]), ("invoices", [2, 1])):
        tank.api.create_topic(name=topic, partitions=2 if topic == "orders" else 1, replicas=replicas)
    of_tank.produce("checkout", "orders", *[f"order {number}" for number in range(12)], sticky_partitioning_linger_ms=0)
    scenes.write_avro(tank, "orders")
    scenes.restrict_access(tank)
    for member in ("billing-1", "billing-2"):
        of_tank.join(member, "billing", "orders")
    tank.wait(60, group="billing", state="Stable", members=2, lag=0)
    of_tank.open_transaction("export", "invoices", "row 1", "row 2")
    scenes.add_rule(page, "kafka.produce.received", "answer", topic="orders", error="NOT_ENOUGH_REPLICAS", once=True)
    of_tank.produce("checkout", "orders", "order 12", "order 13")
    tank.wait(60, group="billing", lag=0)
    page.fill("#action", "crash_leader")
    scenes.act(page, ".skip button", "10 s")
    scenes.lose_records(tank, "payments")
    scenes.share_work(tank, "tasks")
    scenes.cut_link(page, "broker-1", "controller-3002", "block", "out")
    page.click(".node[data-key=broker-2]")
    page.click(".wordmark")  # No button stays under the pointer.
    scenes.shows(page, "#state", "5 acknowledged records lost")


def take(page, name, height, choose):
    for dark in (False, True):
        page.look(1280, height, dark)
        page.run(choose)
        page.run("new Promise(done => requestAnimationFrame(() => requestAnimationFrame(done)))")
        page.picture(os.path.join(PICTURES, f"{name}-{'dark' if dark else 'light'}.png"))


if __name__ == "__main__":
    clients.check_tools()
    os.makedirs(PICTURES, exist_ok=True)
    with tempfile.TemporaryDirectory(prefix="wavetank-pictures-") as folder, Page("about:blank") as page:
        recording, report = os.path.join(folder, "payments.wtj"), os.path.join(folder, "payments.html")
        with scenes.start_replicated(record=recording) as tank, clients.Clients(tank) as of_tank:
            page.open(tank.control)
            play(tank, of_tank, page)
            take(page, "page", 1080, "scrollTo(0, 0)")
            page.open("about:blank")
        subprocess.run([clients.PROGRAM, "report", recording, "-o", report], check=True)
        page.open("file://" + report)
        page.eventually("document.body.dataset.ready")
        take(page, "report", 800, "choose(run.events.findIndex(event => run.texts[event[RESULT]] === 'NOT_ENOUGH_REPLICAS'), true)")
    print(f"pictures are in {os.path.relpath(PICTURES)}")
