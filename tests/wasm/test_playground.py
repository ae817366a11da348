"""The playground in a real browser, opened as a file: test_playground.py PAGE PROGRAM [PICTURE]."""
import base64
import json
import pathlib
import subprocess
import sys
import tempfile

ROOT = pathlib.Path(__file__).resolve().parents[2]
sys.path.insert(0, str(ROOT / "tests/browser"))
from chromium import Page  # noqa: E402

LIVE = "document.querySelector('#live').contentDocument"
REPORT = "document.querySelector('#report').contentDocument"


def press(page, button, expected):
    page.eventually("!document.querySelector('#steps').disabled", 120)
    page.click(button)
    page.eventually(f"document.querySelector('#said').innerText.includes({json.dumps(expected)})", 120)


def expect(page, **numbers):
    for name, number in numbers.items():
        page.eventually(f"document.querySelector('#{name}').innerText === '{number}'", 120)


def drop(page, name, content, target="window"):
    page.run(f"""(() => {{
        const dataTransfer = new DataTransfer();
        const bytes = Uint8Array.from(atob('{base64.b64encode(content).decode()}'), one => one.charCodeAt(0));
        dataTransfer.items.add(new File([bytes], '{name}'));
        {target}.dispatchEvent(new DragEvent('drop', {{dataTransfer, cancelable: true}}));
      }})()""")


def follow_the_tour(page):
    press(page, "#send", "wrote offset 0")
    expect(page, hw=1, lso=0)
    press(page, "#commit", "commit marker")
    expect(page, hw=2, lso=2)
    press(page, "#send", "wrote offset 2")
    expect(page, hw=3, lso=2)
    leader = page.text("#leader")
    press(page, "#crash", f"Broker {leader} has crashed")
    page.eventually(f"!['{leader}', '–'].includes(document.querySelector('#leader').innerText)", 120)
    expect(page, hw=3, lso=2)
    press(page, "#fence", "PRODUCER_FENCED")
    expect(page, hw=4, lso=4)
    kinds = "[...document.querySelectorAll('#log li')].map(cell => cell.className).join()"
    page.eventually(f"{kinds} === 'committed,marker,aborted,marker'", 120)
    lines = page.run(f"{LIVE}.querySelector('#lines').textContent")
    assert "crash" in lines and "transactional_id" in lines and "checkout" not in lines, lines
    press(page, "#restart", "All brokers are running")
    response = page.run("wavetankHost.request('GET', '/v1/brokers')")
    brokers = json.loads(response["text"])["brokers"]
    assert [broker["status"] for broker in brokers] == ["running"] * 3, brokers
    for word in ("payments", "billing-2", "shipping"):
        page.eventually(f"{LIVE}.body.innerText.includes('{word}')", 120)


def open_recordings(page, program):
    drop(page, "notes.txt", b"This is no recording.")
    page.eventually("document.querySelector('#said.failed')?.innerText.includes(\"Cannot read 'notes.txt'\")", 120)
    with tempfile.TemporaryDirectory() as folder:
        path = pathlib.Path(folder, "zombie.wtj")
        subprocess.run([program, "run", "--record", path, ROOT / "scenarios/zombie_producer.textproto"], check=True,
                       stdout=subprocess.DEVNULL)
        drop(page, path.name, path.read_bytes(), f"{LIVE}.defaultView")
    page.eventually(f"{REPORT}.body?.dataset.ready && {REPORT}.body.innerText.includes('payments')", 120)
    assert page.text("#said").startswith("This is the report of zombie.wtj."), page.text("#said")
    page.click("#back")
    press(page, "#send", "wrote offset 4")


def leave_the_tour(page):
    """The buttons go on working after a transaction timeout, and with only one broker."""
    response = page.run("""wavetankHost.request('POST', '/v1/advance', '{"ms": 120000}')""")
    assert response["status"] == 200, response
    press(page, "#commit", "billing-3 takes its place")
    for _ in range(2):
        leader = page.text("#leader")
        press(page, "#crash", f"Broker {leader} has crashed")
        page.eventually(f"!['{leader}', '–'].includes(document.querySelector('#leader').innerText)", 120)
    press(page, "#crash", "No other broker")
    press(page, "#send", "billing-3 wrote offset 6")
    press(page, "#commit", "commit marker")
    expect(page, hw=8, lso=8)


def main(path, program, picture=None):
    with Page("about:blank") as page:
        page.open(pathlib.Path(path).resolve().as_uri(), seconds=300)
        follow_the_tour(page)
        if picture:
            page.picture(picture)
        open_recordings(page, program)
        leave_the_tour(page)
        # The page's policy forbids every request, and the browser complains of each attempt.
        assert not page.complaints, page.complaints
        for document in ("document", LIVE, REPORT):
            assert page.run(f"{document}.defaultView.performance.getEntriesByType('resource').length") == 0
    print("1 passed, 0 failed")


if __name__ == "__main__":
    sys.exit(main(*sys.argv[1:]) if len(sys.argv) in (3, 4) else __doc__)
