"""The pictures in docs/pictures: a small outage, as the page and the report show it."""
import os
import subprocess
import tempfile

import clients
from chromium import Page

PICTURES = os.path.join(clients.SOURCE, "docs", "pictures")
TOPICS = ["orders:3", "payments:2", "receipts:1", "refunds:1"]


def play(tank, of_tank, page):
    """Two services at work, and a leader that dies between an append and its answer."""
    of_tank.produce("checkout", "orders", *[f"order {number}" for number in range(40)])
    of_tank.produce("checkout", "refunds", *[f"refund {number}" for number in range(9)])
    for member in ("billing-1", "billing-2"):
        of_tank.join(member, "billing", "orders")
    tank.wait(60, group="billing", state="Stable", members=2, lag=0)
    page.fill("#rule-topic", "payments")
    page.click("#rule button", "Arm")
    page.eventually("document.querySelector('#rules li')")
    of_tank.produce("checkout", "payments", "10 EUR", "12 EUR")
    page.eventually("document.querySelector('#rules').innerText.includes('hit once')")
    of_tank.open_transaction("settlement", "payments", "22 EUR")
    of_tank.use_pulsar("till", "printer", "receipts", "receipt 1", "receipt 2")
    page.click(".skip button", "10 s")
    page.eventually("document.querySelector('#transactions li')")
    page.eventually("document.querySelector('#events').innerText.includes('skips 10 s')")


def take(page, name, choose=""):
    for dark in (False, True):
        page.look(1280, 860, dark)
        page.run(choose or "scrollTo(0, 0)")
        page.run("new Promise(done => requestAnimationFrame(() => requestAnimationFrame(done)))")
        page.picture(os.path.join(PICTURES, f"{name}-{'dark' if dark else 'light'}.png"))


if __name__ == "__main__":
    clients.check_tools()
    os.makedirs(PICTURES, exist_ok=True)
    with tempfile.TemporaryDirectory(prefix="wavetank-pictures-") as folder:
        recording, report = os.path.join(folder, "payments.wtj"), os.path.join(folder, "payments.html")
        with clients.Wavetank(topics=TOPICS, record=recording) as tank, \
                clients.Clients(tank) as of_tank, Page(tank.control) as page:
            play(tank, of_tank, page)
            take(page, "page")
        subprocess.run([clients.PROGRAM, "report", recording, "-o", report], check=True)
        with Page("file://" + report) as page:
            page.eventually("document.body.dataset.ready")
            # The request that the crash left without an answer.
            take(page, "report", "choose(run.events.findIndex(event => event[FLAGS] & FAILED && kindOf(event) === 'request'), true)")
    print(f"pictures are in {os.path.relpath(PICTURES)}")
