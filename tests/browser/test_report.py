"""The page of a recorded run in a real browser, opened as a file."""
import os
import subprocess
import tempfile
import time

import clients
from chromium import Page


def record(path):
    with clients.Wavetank(topics=["orders:2"], record=path) as tank, clients.Clients(tank) as of_tank:
        tank.on("kafka.produce.appended").topic("orders").once().crash_leader()
        of_tank.produce("checkout", "orders", "a", "b")
        member = of_tank.join("totals-1", "totals", "orders")
        tank.wait(60, group="totals", state="Stable", members=1)
        of_tank.use_pulsar("till", "printer", "receipts", "r")
        tank.advance(3600)
        of_tank.produce("checkout", "orders", "c")
        member.terminate()
        member.wait(60)


def look_at(page):
    page.eventually("document.body.dataset.ready")
    assert "1 h" in page.text("#facts"), page.text("#facts")
    assert not page.text("#problem"), page.text("#problem")
    # Events are found, chosen, and say what was asked and answered.
    page.fill("#search", "checkout produce")
    page.eventually("document.querySelector('#found').innerText.includes('event')")
    page.run("document.querySelector('#search').focus()")
    page.press("Enter")
    page.eventually("document.querySelector('#details').innerText.includes('topicData')")
    assert "Produce orders-" in page.text("#details h3")
    page.fill("#search", "till SEND receipts")
    page.run("document.querySelector('#search').focus()")
    page.press("Enter")
    page.eventually("document.querySelector('#details').innerText.includes('entry 0')")
    assert "messageId" in page.text("#details"), page.text("#details")
    page.fill("#search", "crash_leader")
    page.eventually("document.querySelectorAll('#events .event:not([hidden])').length >= 1")
    page.fill("#search", "")
    # The list and the timeline move with keys.
    page.run("document.querySelector('#events').focus()")
    page.press("Home")
    first = page.text("#details")
    page.press("ArrowDown")
    page.eventually(f"document.querySelector('#details').innerText !== {first!r}")
    before = page.run("document.querySelector('#canvas').toDataURL()")
    page.run("document.querySelector('#lanes').focus()")
    page.press("+", "+", "ArrowRight")
    page.eventually(f"document.querySelector('#canvas').toDataURL() !== {before!r}")
    page.click("#fit")
    # A click in the lane of a client chooses one of its events.
    lane = "(() => { const box = document.querySelector('#canvas').getBoundingClientRect(); return [box.x, box.y, box.width]; })()"
    x, y, width = page.run(lane)
    seen = set()
    for step in range(40):
        page.click_at(x + 150 + step * (width - 160) / 40, y + 38)
        seen.add(page.text("#details h3"))
    assert len(seen) > 1, seen
    assert not page.complaints, page.complaints


if __name__ == "__main__":
    clients.check_tools()
    began = time.monotonic()
    with tempfile.TemporaryDirectory(prefix="wavetank-browser-") as folder:
        recording, report = os.path.join(folder, "run.wtj"), os.path.join(folder, "run.html")
        record(recording)
        subprocess.run([clients.PROGRAM, "report", recording, "-o", report], check=True, timeout=60)
        with Page("file://" + report) as shown:
            look_at(shown)
    print(f"done after {time.monotonic() - began:.1f} s")
