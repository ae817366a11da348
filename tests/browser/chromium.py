"""A headless Chromium, driven over a pipe: no driver program, no port, no package."""
import base64
import json
import math
import os
import shutil
import subprocess
import tempfile
import time

PROGRAMS = ("chromium", "chromium-browser", "google-chrome", "google-chrome-stable")
DOUBLE_CLICK_SECONDS = 0.55


def find():
    """The program, or None."""
    return next(filter(None, map(shutil.which, PROGRAMS)), None)


class Page:
    """One page. Elements are named by CSS selectors; `eventually` waits for what comes a moment later."""

    def __init__(self, address, width=1440, height=900, dark=False):
        self._folder = tempfile.TemporaryDirectory(ignore_cleanup_errors=True)
        to_browser, write = os.pipe()
        read, from_browser = os.pipe()
        # The browser has its ends as descriptors 3 and 4, whatever they are called here.
        ends = 'exec "$@" 3<&%d 4>&%d' % (to_browser, from_browser)
        command = [find(), "--headless=new", "--no-sandbox", "--disable-gpu", "--hide-scrollbars", "--no-first-run",
                   "--disable-background-networking", "--remote-debugging-pipe", "--user-data-dir=" + self._folder.name,
                   "about:blank"]
        self._process = subprocess.Popen(["bash", "-c", ends, "bash", *command], pass_fds=(to_browser, from_browser),
                                         stdin=subprocess.DEVNULL, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)
        os.close(to_browser)
        os.close(from_browser)
        self._to = os.fdopen(write, "wb")
        self._from = os.fdopen(read, "rb")
        self._buffer = b""
        self._last = 0
        self._last_click = (0, (0, 0))
        self._session = None
        self.complaints = []  # what the page wrote to its console as an error, or threw
        target = next(one for one in self._call("Target.getTargets")["targetInfos"] if one["type"] == "page")
        self._session = self._call("Target.attachToTarget", targetId=target["targetId"], flatten=True)["sessionId"]
        for domain in ("Page", "Runtime", "Log"):
            self._call(domain + ".enable")
        self.look(width, height, dark)
        self.open(address)

    def open(self, address, first_script="", seconds=30):
        """Goes to another address, where `first_script` runs before the page's own."""
        added = self._call("Page.addScriptToEvaluateOnNewDocument", source=first_script)
        self._call("Page.navigate", url=address)
        self.eventually("document.readyState === 'complete'", seconds)
        self._call("Page.removeScriptToEvaluateOnNewDocument", identifier=added["identifier"])

    def __enter__(self):
        return self

    def __exit__(self, *_):
        self._to.close()
        self._from.close()
        self._process.terminate()
        self._process.wait()
        self._folder.cleanup()

    def _call(self, method, **parameters):
        self._last += 1
        message = {"id": self._last, "method": method, "params": parameters}
        if self._session:
            message["sessionId"] = self._session
        self._to.write(json.dumps(message).encode() + b"\0")
        self._to.flush()
        while True:
            answer = self._read()
            if answer.get("id") == self._last:
                if "error" in answer:
                    raise RuntimeError(f"{method}: {answer['error']['message']}")
                return answer["result"]
            self._notice(answer)

    def _read(self):
        while b"\0" not in self._buffer:
            more = os.read(self._from.fileno(), 1 << 20)
            if not more:
                raise RuntimeError("the browser has ended")
            self._buffer += more
        message, self._buffer = self._buffer.split(b"\0", 1)
        return json.loads(message)

    def _notice(self, event):
        about = event.get("params", {})
        if event.get("method") == "Runtime.exceptionThrown":
            details = about["exceptionDetails"]
            self.complaints.append(details.get("exception", {}).get("description", details["text"]))
        elif event.get("method") == "Log.entryAdded" and about["entry"]["level"] == "error":
            self.complaints.append(f"{about['entry']['text']} {about['entry'].get('url', '')}")

    def look(self, width, height, dark=False):
        """Another size, light or dark."""
        self._call("Emulation.setDeviceMetricsOverride", width=width, height=height, deviceScaleFactor=1, mobile=False)
        scheme = {"name": "prefers-color-scheme", "value": "dark" if dark else "light"}
        self._call("Emulation.setEmulatedMedia", features=[scheme, {"name": "prefers-reduced-motion", "value": "reduce"}])

    def run(self, script):
        """The value of an expression; promises are waited for."""
        result = self._call("Runtime.evaluate", expression=script, returnByValue=True, awaitPromise=True)
        if "exceptionDetails" in result:
            raise RuntimeError(result["exceptionDetails"]["exception"].get("description"))
        return result["result"].get("value")

    def eventually(self, script, seconds=30):
        """Waits until the expression is true, and returns its value."""
        end = time.monotonic() + seconds
        while True:
            value = self.run(script)
            if value:
                return value
            if time.monotonic() > end:
                raise AssertionError(f"not true within {seconds} s: {script}\n" + "\n".join(self.complaints))
            time.sleep(0.05)

    def text(self, selector):
        return self.run(f"document.querySelector({json.dumps(selector)})?.innerText")

    def click(self, selector, text=""):
        """Clicks the first element of that selector, of those with this text, as a hand does: where it is."""
        find_it = (f"[...document.querySelectorAll({json.dumps(selector)})].find("
                   f"one => one.checkVisibility() && one.innerText.includes({json.dumps(text)}))")
        # Once it has stood still for a frame and nothing covers it: a page that redraws must not turn one click into another.
        x, y = self.eventually(f"""(async () => {{
            const one = {find_it};
            if (!one) return null;
            one.scrollIntoView({{block: 'center'}});
            const middle = () => {{
              const box = one.getBoundingClientRect();
              return [box.x + box.width / 2, box.y + box.height / 2];
            }};
            const before = middle();
            await new Promise(requestAnimationFrame);
            const now = middle();
            return String(before) === String(now) && one.contains(document.elementFromPoint(...now)) && now;
          }})()""")
        self.click_at(x, y)

    def click_at(self, x, y):
        """Waits, if need be, so that this is not the second half of a double click."""
        ended, place = self._last_click
        if math.dist(place, (x, y)) < 10:
            time.sleep(max(0, ended + DOUBLE_CLICK_SECONDS - time.monotonic()))
        self._last_click = (None, (x, y))
        self.click_again(count=1)

    def click_again(self, count=2):
        """Clicks at once where the last click was. `count` is what the system has counted."""
        x, y = self._last_click[1]
        for kind in ("mousePressed", "mouseReleased"):
            self._call("Input.dispatchMouseEvent", type=kind, x=x, y=y, button="left", clickCount=count)
        self._last_click = (time.monotonic(), (x, y))

    def press(self, *keys):
        """Such as "Tab", "Enter", "ArrowDown" or "a"."""
        for key in keys:
            text = {"Enter": "\r"}.get(key, key if len(key) == 1 else "")
            code = {"Enter": 13, "Tab": 9, "Escape": 27, "ArrowDown": 40, "ArrowUp": 38, "ArrowLeft": 37,
                    "ArrowRight": 39, "End": 35, "Home": 36}.get(key, ord(key[0].upper()))
            self._call("Input.dispatchKeyEvent", type="keyDown" if text else "rawKeyDown", key=key, text=text,
                       windowsVirtualKeyCode=code)
            self._call("Input.dispatchKeyEvent", type="keyUp", key=key, windowsVirtualKeyCode=code)

    def fill(self, selector, value):
        """Writes into a field, or chooses in a list."""
        name = json.dumps(selector)
        self.run(f"(() => {{ const field = document.querySelector({name}); field.value = {json.dumps(value)};"
                 "for (const kind of ['input', 'change']) field.dispatchEvent(new Event(kind, {bubbles: true})); })()")

    def cpu_seconds(self):
        """Of the page's main thread."""
        self._call("Performance.enable")
        return next(one["value"] for one in self._call("Performance.getMetrics")["metrics"] if one["name"] == "ThreadTime")

    def picture(self, path):
        shot = self._call("Page.captureScreenshot", format="png")
        with open(path, "wb") as file:
            file.write(base64.b64decode(shot["data"]))
