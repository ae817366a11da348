"""Plays rows.txt against an admin interface: each request, and what a real Pulsar 4.2.4 has answered.

A row is a request ("PUT tenants/t1 < body", from /admin/v2/ on) and, indented, the status and the body of the answer;
"…" stands for any body, and "timestamp":0 for any time.
Lists of texts are compared without their order."""

import http.client
import json
import os
import re
from urllib.parse import urlsplit

ROWS = os.path.join(os.path.dirname(os.path.abspath(__file__)), "rows.txt")


def rows():
    with open(ROWS, encoding="utf-8") as file:
        lines = [line.rstrip("\n") for line in file if line.strip() and not line.startswith("#")]
    return [(lines[at], lines[at + 1].strip()) for at in range(0, len(lines), 2)]


def ask(url, request, hops=3):
    """(status, body) of the answer, wherever it has to be asked for."""
    what, _, body = request.partition(" < ")
    method, path = what.split(" ", 1)
    path, _, kind = path.partition(" @")
    base = urlsplit(url)
    target = path if path.startswith("/") else "/admin/v2/" + path
    for _ in range(hops):
        connection = http.client.HTTPConnection(base.hostname, base.port, timeout=60)
        connection.request(method, target, body=body or None,
                           headers={"Content-Type": kind or "application/json"} if body else {})
        answer = connection.getresponse()
        text = answer.read().decode()
        connection.close()
        if answer.status != 307:
            break
        base = urlsplit(answer.getheader("Location"))
        target = base.path + ("?" + base.query if base.query else "")
    return answer.status, text


def same(body, wanted):
    if '"timestamp":0' in wanted:
        body = re.sub(r'"timestamp":[1-9]\d*', '"timestamp":0', body)
    if wanted == "…" or body == wanted:
        return True
    try:
        one, other = json.loads(body), json.loads(wanted)
    except ValueError:
        return False
    if isinstance(one, list) and isinstance(other, list):
        return sorted(map(str, one)) == sorted(map(str, other))
    return one == other


def play(url):
    """What differs, as lines."""
    wrong = []
    for request, expected in rows():
        status, _, wanted = expected.partition(" ")
        got, body = ask(url, request)
        if str(got) != status or not same(body, wanted):
            wrong.append(f"{request}\n  wanted {expected[:300]}\n  got    {got} {body[:300]}")
    return wrong
