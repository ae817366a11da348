"""Each trouble has its sentence on the first screen of both pages: test_diagnosis.py [PICTURES]."""
import contextlib
import json
import os
import re
import subprocess
import sys
import tempfile

import clients
import scenes
from chromium import Page

SETTINGS = {"offsets.topic.num.partitions": 1, "transaction.state.log.num.partitions": 1}


def begin(tank, client, name, topic, *values):
    tank.api.add_client(name=client, kafka_producer={"transactional_id": name, "transaction_timeout_ms": 900_000})
    tank.api.begin_transaction(client=client)
    tank.api.send(client=client, topic=topic, partition=0, value=list(values))


def stuck_lso(tank):
    tank.write("orders", "kept", partition=0)
    begin(tank, "draft", "draft", "orders", *["aborted"] * 30)
    tank.api.abort_transaction(client="draft")
    tank.wait(30, transaction="draft", state="CompleteAbort")
    begin(tank, "export-job", "export", "orders", "pending")
    tank.advance(6)
    return r"orders-0 has been held at offset 32 for [\d.]+ s by the transaction export\."


def fenced_producer(tank):
    begin(tank, "billing-1", "billing", "payments", "a")
    tank.api.add_client(name="billing-2", kafka_producer={"transactional_id": "billing"})
    with contextlib.suppress(clients.WavetankError):
        tank.api.commit_transaction(client="billing-1")
    return r"billing was fenced at [\d.]+ s by a newer instance\. Its client billing-1 got"


def stalled_group(tank):
    tank.write("parcels", "a", "b", "c")
    tank.advance(36)
    return r"The group shipping has made no progress in parcels-0 for \d+ s: it is at offset 9, and the HW is 12\."


def blocked_subscription(tank):
    tank.api.add_client(name="mailer", pulsar_consumer={"topic": "mails", "subscription": "mailer", "type": "Shared"})
    for value in "abcdef":
        tank.write("mails", value)
    tank.advance(6)
    return r"The subscription mailer to mails-0 is blocked: .* 4 unacknowledged messages\."


def lost_records(tank):
    scenes.lose_records(tank, "refunds")
    return r"refunds-0 lost offsets 2 to 6 \(an unclean election\)"


def no_leader(tank):
    tank.api.create_topic(name="stock", partitions=1, replicas=[4])
    tank.crash(4)
    tank.advance(1)
    return r"stock-0 has had no leader for [\d.]+ s: broker 4 is down\."


def on_first_screen(page, selector, pattern):
    try:
        page.eventually(f"""[...document.querySelectorAll({json.dumps(selector)})].some(one => {{
            const box = one.getBoundingClientRect();
            return new RegExp({json.dumps(pattern)}).test(one.innerText) && scrollY === 0 &&
                   one.contains(document.elementFromPoint(box.x + 5, box.bottom - 2));
          }})""")
    except AssertionError as error:
        raise AssertionError(f"no {pattern} in sight; the diagnosis is {page.text('#diagnosis')!r}") from error


def picture(page, name):
    if len(sys.argv) > 1:
        page.run("new Promise(done => requestAnimationFrame(() => requestAnimationFrame(done)))")
        page.picture(os.path.join(sys.argv[1], name + ".png"))


def check_healthy(tank, page):
    """Transactions are open and a group is behind, but never for long."""
    tank.api.add_client(name="shipper", kafka_consumer={"group": "shipping", "topics": ["parcels"]})
    tank.api.add_client(name="shop", kafka_producer={"transactional_id": "shop"})
    for _ in range(9):
        tank.api.begin_transaction(client="shop")
        tank.api.send(client="shop", topic="payments", value=["paid"])
        tank.write("parcels", "parcel")
        page.run("look()")
        assert page.run("state.diagnosis") == []
        tank.api.commit_transaction(client="shop")
        tank.advance(5)
        tank.api.poll(client="shipper", count=1)
        tank.api.commit(client="shipper")
    page.eventually("document.querySelector('#state').innerText === 'settled'")
    assert page.run("!diagnosis.checkVisibility() && diagram.checkVisibility()")


def add_topics(tank):
    for number in range(200):
        tank.api.create_topic(name=f"archive-of-the-accounting-department-{number}", replicas=[1])


def check_lost_records(page):
    """Only a replicated log loses records, and Pulsar's clients need the shared one."""
    with scenes.start_replicated() as tank:
        sentence = lost_records(tank)
        add_topics(tank)
        page.open(tank.control)
        on_first_screen(page, "#diagnosis li", sentence)
        on_first_screen(page, "#depth .row", "refunds-0")
        page.open("about:blank")


def check_opened_later(tank, page, sentences):
    add_topics(tank)
    page.open(tank.control)
    for sentence in sentences:
        on_first_screen(page, "#diagnosis li", sentence)
    for partition in ("stock-0", "orders-0", "parcels-0", "mails-0"):
        on_first_screen(page, "#depth .row", partition)
    assert page.text("#state") != "settled"
    assert page.run("!diagram.checkVisibility() && !rule.checkVisibility()")
    page.click("#important")
    scenes.shows(page, "#events", "PRODUCER_FENCED")
    assert "OffsetCommit" not in page.text("#events")
    page.run("scrollTo(0, 0)")
    picture(page, "troubled")
    page.look(420, 800, dark=True)
    picture(page, "narrow")
    page.look(1280, 800)
    page.click("#fold-cluster")
    assert page.run("diagram.checkVisibility()")


def check_failure_texts(tank, sentences):
    """The fixtures of all languages print these two responses."""
    for text in (tank.story(), tank.api.wait_for_state(group="shipping", lag=0, timeout_ms=1).report):
        assert text.startswith("diagnosis:\n") and "\ndeliveries:\n" in text, text
        assert [len(re.findall(sentence, text)) for sentence in sentences] == [1] * len(sentences), text


def check_deliveries(page):
    line = "subscription mailer, mails-0: .* has not acknowledged entries 0 to 3"
    page.eventually(f"/{line}/.test(deliveries.textContent)")
    assert page.run("deliveries.checkVisibility()")


def check_latest_records(page):
    page.click("#depth .row", "orders-0")
    page.click("#read")
    scenes.shows(page, "#records", "Before offset 11, only the latest", "kept", "from offset 32 on", "pending")
    states = page.run("[...document.querySelectorAll('#records .record')].map(one => "
                      "`${one.firstChild.innerText} ${one.querySelector(':scope > .pill')?.innerText ?? ''}`)")
    assert states == ["0 ", *(f"{offset} aborted" for offset in range(11, 31)), "32 open"], states
    scenes.shows(page, "#chosen", "entry format pulsar")


if __name__ == "__main__":
    clients.check_tools()
    with tempfile.TemporaryDirectory() as folder, Page("about:blank", width=1280, height=800) as browser:
        recording, report = os.path.join(folder, "troubles.wtj"), os.path.join(folder, "troubles.html")
        with clients.Wavetank(brokers=4, record=recording,
                              settings={**SETTINGS, "maxUnackedMessagesPerConsumer": 4}) as cluster:
            for name in ("orders", "payments", "parcels", "mails"):
                cluster.api.create_topic(name=name, partitions=1, replicas=[1, 2])
            browser.open(cluster.control)
            check_healthy(cluster, browser)
            picture(browser, "healthy")
            expected = []
            for cause in (stuck_lso, fenced_producer, stalled_group, blocked_subscription, no_leader):
                expected.append(cause(cluster))
                on_first_screen(browser, "#diagnosis li", expected[-1])
            check_opened_later(cluster, browser, expected)
            check_failure_texts(cluster, expected)
            check_deliveries(browser)
            check_latest_records(browser)
            browser.open("about:blank")
        subprocess.run([clients.PROGRAM, "report", recording, "-o", report], check=True)
        browser.open("file://" + report)
        for text in expected:
            on_first_screen(browser, "#diagnosis li", text)
        check_deliveries(browser)
        picture(browser, "report")
        check_lost_records(browser)
        assert not browser.complaints, browser.complaints
