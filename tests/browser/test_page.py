"""The page of a running cluster in a real browser: each button does what its line for a test does."""
import json
import shlex
import time

import clients
import pasting
import scenes
from chromium import Page

tank = page = None


def shown_lines():
    return scenes.lines(page)


def click(selector, text, expected):
    """Clicks a button, waits for the cluster's answer, and looks at the line that the click leaves."""
    line = scenes.act(page, selector, text)
    assert line == expected, line


def status(broker):
    return next(one.status for one in tank.call("GET", "/v1/brokers").brokers if one.id == broker)


def soon(condition):
    end = time.monotonic() + 30
    while not condition():
        assert time.monotonic() < end, "not true in 30 s"
        time.sleep(0.02)


def check_pulsar(of_tank):
    of_tank.use_pulsar("till", "printer", "receipts", "r")
    for line in ("SEND receipts-0, 1 message", "ACK receipts-0, subscription printer"):
        page.eventually(f"document.querySelector('#events').innerText.includes('{line}')")


def check_pulsar_transactions():
    tank.api.add_client(name="teller", pulsar_producer={"topic": "payments", "transaction_timeout_ms": 600_000})
    tank.api.begin_transaction(client="teller")
    tank.api.send(client="teller", value=["p"])
    tank.wait(30, transaction="(0,0)", state="OPEN")
    row = "[...document.querySelectorAll('#transactions li')].find(one => one.innerText.includes('(0,0)'))?.innerText"
    page.eventually(f"{row}?.includes('payments-0')")
    assert "OPEN" in page.run(row) and "epoch" not in page.run(row), page.run(row)
    click("#transactions button", "Abort", 'wavetank.abort("(0,0)")')
    tank.wait(30, transaction="(0,0)", state="ABORTED")
    page.eventually(f"!{row}")
    for line in ("NEW_TXN", "SEND payments-0, 1 message, transaction (0,0)", "ABORTED"):
        page.eventually(f"document.querySelector('#events').innerText.includes('{line}')")


def check_brokers():
    second = "document.querySelector('.node[data-key=broker-2]')"
    page.click(".node[data-key=broker-2]")
    for text, verb, wanted in (("Pause", "pause", "paused"), ("Resume", "resume", "running"), ("Crash", "crash", "down"),
                               ("Restart", "restart", "running"), ("Stop", "stop", "down")):
        click("#node-actions button", text, f"wavetank.{verb}(2)")
        page.eventually(f"{second}.classList.contains('{wanted}')")
        assert status(2) == wanted
    # The lines work in a test, and the page follows.
    for line, label in (("wavetank.restart(2)", "Crash"), ("wavetank.crash(2)", "Restart"), ("wavetank.restart(2)", "Pause")):
        eval(line, {"wavetank": tank})
        page.eventually(f"document.querySelector('#node-actions').innerText.includes('{label}')")


def check_partitions():
    page.fill("#filter", "payments")
    page.eventually("[...document.querySelectorAll('#depth .row')].filter(row => !row.hidden).length === 1")
    page.fill("#filter", "")
    page.run("document.querySelector('#partitions').focus()")
    page.press("ArrowDown", "ArrowDown")
    page.eventually("document.querySelector('#chosen strong').innerText === 'orders-1'")
    leader = tank.partition("orders", 1).leader
    other = leader % 3 + 1
    click("#chosen button", f"Move to {other}", f'wavetank.move_leader("orders", 1, {other})')
    assert tank.partition("orders", 1).leader == other
    click("#chosen button", "Write a record", 'wavetank.write("orders", "hello", partition=1)')
    assert [record.value for record in tank.records("orders", 1)] == ["hello"]
    page.eventually("[...document.querySelectorAll('#depth .row')][1].lastChild.innerText === '1'")
    click("#chosen button", "Crash its leader", 'wavetank.crash_leader("orders", 1)')
    assert status(other) == "down" and tank.partition("orders", 1).leader != other
    tank.restart(other)
    page.fill("#filter", "wide")
    page.eventually("document.querySelector('#partition-count').innerText.replace(/\\s/g, '') === '1000partitions'")
    page.run("document.querySelector('#partitions').focus()")
    page.press("End")
    page.eventually("document.querySelector('#depth .row[aria-selected=true]')?.innerText.includes('wide-999')")
    took = page.run("(async () => { const began = performance.now(); await look(); return performance.now() - began; })()")
    print(f"one look at 1,000 partitions: {took:.0f} ms")
    page.fill("#filter", "")


def check_faults(clients_of_tank):
    page.fill("#point", "kafka.produce.appended")
    page.fill("#rule-topic", "orders")
    click("#rule button", "Add", 'rule1 = wavetank.on("kafka.produce.appended").topic("orders").once().crash_leader()')
    clients_of_tank.produce("checkout", "orders", "a")
    page.eventually("document.querySelector('#rules').innerText.includes('hit once')")
    page.eventually("document.querySelector('#events').innerText.includes('kafka.produce.appended: crash_leader')")
    page.fill("#point", "kafka.request.received")
    page.fill("#action", "hold")
    page.fill("#rule-topic", "payments")
    page.click("#rule-once")
    click("#rule button", "Add", 'rule2 = wavetank.on("kafka.request.received").topic("payments").hold()')
    held = clients_of_tank.begin_to_produce("billing", "payments", "b")
    page.click("#rules button", "Release")
    page.click("#rules li:last-child button", "Remove")
    page.eventually("document.querySelectorAll('#rules li').length === 1")
    held.wait(60)
    tank.wait(30, topic="payments", leo=1)
    click("#rules button", "Remove", "rule1.remove()")
    soon(lambda: not tank.call("GET", "/v1/rules").rules)
    for broker in (1, 2, 3):
        if status(broker) == "down":
            tank.restart(broker)


def check_groups_and_transactions(clients_of_tank):
    members = [clients_of_tank.join(f"totals-{number}", "totals", "orders") for number in (1, 2)]
    tank.wait(60, group="totals", state="Stable", members=2)
    members[1].kill()
    page.eventually("document.querySelectorAll('#groups .member button').length === 2")
    click("#groups .member:nth-child(3) button", "Expire", 'wavetank.expire("totals", "totals-2")')
    tank.wait(60, group="totals", state="Stable", members=1)
    page.eventually("document.querySelector('#groups').innerText.includes('up to date')", 60)
    clients_of_tank.open_transaction("payments-7", "payments", "c")
    click("#transactions button", "Abort", 'wavetank.abort("payments-7")')
    tank.wait(30, transaction="payments-7", state="CompleteAbort")
    # A shell reads the curl line as it is meant, whatever is in a name.
    clients_of_tank.open_transaction("o'brien(eu)", "payments", "c")
    page.eventually("document.querySelector('#transactions').innerText.includes('brien')")
    click("#transactions button", "Abort", """wavetank.abort("o'brien(eu)")""")
    page.click("#languages button", "curl")
    curl = shown_lines()[-1]
    page.click("#languages button", "Python")
    assert shlex.split(curl) == ["curl", "-s", page.run("location.origin") + "/v1/commands/abort_transaction", "-d",
                                 """{"transaction":"o'brien(eu)"}"""], curl
    clients_of_tank.produce("careless", "orders", "d", acks=0)
    page.eventually("document.querySelector('#events').innerText.includes('expects no response')")


def check_schemas():
    def register(kind):
        body = {"schema": json.dumps(kind)}
        return tank.call("POST", "/v1/commands/registry_request",
                         {"method": "POST", "path": "/subjects/orders-value/versions", "body": body})
    assert [register(kind).status for kind in ("int", "string")] == [200, 409]
    page.eventually("document.querySelector('#subjects').innerText.includes('version 1, id 1')")
    page.eventually("document.querySelector('#events').innerText.includes('rejects a request for orders-value')")
    tank.write("orders", b"\0\0\0\0\x01\xfe\x01", partition=2)
    end = tank.partition("orders", 2).lso
    page.fill("#filter", "orders-2")
    page.eventually(f"document.querySelector('#depth .row:not([hidden])').lastChild.innerText === '{end}'")
    page.click("#depth .row:not([hidden])")
    click("#chosen button", "Latest records", f'wavetank.records("orders", partition=2, start={max(0, end - 10)})')
    page.eventually("document.querySelector('#records li:last-child .schema')?.title === 'orders-value, id 1'")
    assert page.text("#records li:last-child .schema") == "AVRO v1"
    page.fill("#filter", "")
    page.click(".node[data-key=registry]")
    for label, verb, wanted in (("Crash", "crash", "down"), ("Restart", "restart", "running")):
        click("#node-actions button", label, f"wavetank.api.{verb}_registry()")
        page.eventually(f"document.querySelector('.node[data-key=registry]').classList.contains('{wanted}')")


def check_time_and_story():
    def now_ms():
        return tank.call("GET", "/v1/status").time_ns // 1_000_000
    before_ms = now_ms()
    click(".skip button", "15 min", "wavetank.advance(900)")
    soon(lambda: now_ms() - before_ms >= 900_000)
    page.eventually("parseInt(document.querySelector('#now').innerText) >= 900")
    page.fill("#search", "skips 900 s")
    page.eventually("document.querySelectorAll('#events li').length === 1")
    page.fill("#search", "")
    shown = page.run("[...document.querySelectorAll('#listing :is(pre, li)')].map(part => part.textContent)")
    assert pasting.copy(page).split() == " ".join(shown).split()
    page.click("#clear")
    assert shown_lines() == []
    before = page.run("document.documentElement.dataset.theme")
    page.click("#theme")
    assert page.run("document.documentElement.dataset.theme") != before


def check_replicas():
    with clients.Wavetank(log_kind="replicated") as replicated, Page(replicated.control) as own:
        replicated.api.create_topic(name="orders", partitions=1, replicas=[1, 2])
        replicated.write("orders", "a")
        replicated.crash(2)
        replicated.write("orders", "b")
        own.eventually("document.querySelectorAll('#depth .row').length === 1")
        own.run("document.querySelector('#depth .row').click()")
        lines = "[...document.querySelectorAll('#replicas li')].map(line => line.textContent).join('|')"
        own.eventually(f"/leader.*HW 2, LEO 2.*[|].*out of sync.*HW 1, LEO 1/.test({lines})")
        assert not own.complaints, own.complaints


def check_stranger():
    """A page from elsewhere can neither look nor do anything."""
    with Page("data:text/html,<title>elsewhere</title>") as elsewhere:
        ask = "fetch('%s/v1/%s', {mode: 'no-cors', method: '%s'}).then(() => 'an answer', () => 'nothing')"
        assert elsewhere.run(ask % (tank.control, "status", "GET")) == "nothing"
        assert elsewhere.run(ask % (tank.control, "brokers/1/crash", "POST")) == "nothing"
    assert status(1) == "running"


if __name__ == "__main__":
    clients.check_tools()
    began = time.monotonic()
    topics = ["orders:3", "payments:1", "wide:1000"]
    with clients.Wavetank(topics=topics) as tank, clients.Clients(tank) as of_tank, Page(tank.control) as page:
        page.eventually("document.querySelectorAll('.node.of-broker').length === 3")
        for check, arguments in ((check_brokers, ()), (check_partitions, ()), (check_faults, (of_tank,)),
                                 (check_groups_and_transactions, (of_tank,)), (check_schemas, ()),
                                 (check_time_and_story, ()), (check_pulsar, (of_tank,)),
                                 (check_pulsar_transactions, ())):
            check(*arguments)
            print(f"{check.__name__}: done after {time.monotonic() - began:.1f} s", flush=True)
        assert not page.complaints, page.complaints
        check_stranger()
    check_replicas()
