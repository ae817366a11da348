"""The lists of the live page follow the cluster, mark what is aborted, and say what they leave out."""
import json
import re
import subprocess

import cases
import clients
from scenes import shows

RECORDS = ("[...document.querySelectorAll('#records li')].map(one => one.matches('.record') ? "
           "`${one.firstChild.innerText} ${one.querySelector(':scope > .pill')?.innerText ?? ''}`.trim() : "
           "one.innerText)")
HELD_BACK = "An open transaction holds back everything from offset {} on."


def begin(tank, name, *values):
    tank.api.add_client(name=name, kafka_producer={"transactional_id": name, "transaction_timeout_ms": 900_000})
    tank.api.begin_transaction(client=name)
    tank.api.send(client=name, topic="orders", partition=0, value=list(values))


def abort(tank, name):
    tank.api.abort_transaction(client=name)
    tank.wait(30, transaction=name, state="CompleteAbort")


class Records(cases.PageCase):
    def expect(self, *lines):
        try:
            self.page.eventually(f"JSON.stringify({RECORDS}) === JSON.stringify({json.dumps(lines)})", 10)
        except AssertionError:
            self.assertEqual(self.page.run(RECORDS), list(lines))

    def test_the_list_follows_a_write_an_abort_and_a_reset(self):
        tank = self.start()
        self.page.click("#read")
        self.expect("no records")
        tank.write("orders", "a")
        self.expect("0")
        begin(tank, "shop", "b")
        self.expect("0", HELD_BACK.format(1), "1 open")
        abort(tank, "shop")
        self.expect("0", "1 aborted")
        tank.reset()
        self.expect("no records")

    def test_a_list_that_cannot_follow_says_so_and_fires_no_rule(self):
        tank = self.start()
        self.page.click("#read")
        self.expect("no records")
        rule = tank.on("objects.get").crash()
        tank.write("orders", "a")
        self.page.eventually("document.body.innerText.includes('The log has changed')", 10)
        self.assertEqual(rule.hits, 0)
        rule.remove()
        self.expect("0")
        self.assertNotIn("The log has changed", self.page.text("body"))

    def test_an_aborted_record_behind_the_lso_is_marked(self):
        tank = self.start()
        begin(tank, "slow", "a")
        begin(tank, "failed", "b")
        abort(tank, "failed")
        tank.write("orders", "c")
        self.page.click("#read")
        self.page.eventually(f"{RECORDS}.length === 4")
        self.page.eventually(f"{RECORDS}.slice(1).join() === '0 open,1 aborted,3 behind the LSO'", 5)

    def test_an_open_transaction_of_pulsar_is_not_called_aborted(self):
        tank = self.start()
        tank.api.add_client(name="till", pulsar_producer={"topic": "orders", "transaction_timeout_ms": 600_000})
        tank.api.begin_transaction(client="till")
        tank.api.send(client="till", value=["a"])
        self.page.run("look()")
        self.page.click("#read")
        self.expect("0 undecided")

    def test_a_cut_list_says_so(self):
        tank = self.start()
        begin(tank, "first", *["a"] * 14)
        abort(tank, "first")
        self.page.run("look()")
        self.page.click("#read")
        self.expect(*(f"{offset} aborted" for offset in range(14)))
        tank.write("orders", *["b"] * 15)
        latest = ["The records before offset 20 are left out.", *map(str, range(20, 30))]
        self.expect(*latest)
        begin(tank, "second", *["c"] * 30)
        self.expect(*latest, HELD_BACK.format(30), "30 open", "The records from here to offset 39 are left out.",
                    *(f"{offset} behind the LSO" for offset in range(40, 60)))


class OtherLists(cases.PageCase):
    def test_deliveries_leave_out_what_a_consumer_has_dropped(self):
        tank = self.start()
        for name, values in (("first", "a"), ("second", "bc")):
            tank.write("orders", "kept")
            begin(tank, name, *values)
            abort(tank, name)
        consumer = {"group": "audit", "topics": ["orders"], "isolation": "read_committed"}
        tank.api.add_client(name="auditor", kafka_consumer=consumer)
        self.assertEqual([record.offset for record in tank.api.poll(client="auditor", count=2).records], [0, 3])
        shows(self.page, "#deliveries", "received")
        self.assertIn("received offsets 0 and 3; has not committed offsets 0 and 3", self.page.text("#deliveries"))

    def test_deliveries_claim_no_marker_and_no_deleted_record(self):
        tank = self.start()
        for name, values in (("first", "a"), ("second", "bcd"), ("third", "e")):
            begin(tank, name, *values)
            if name == "second":
                abort(tank, name)
            else:
                tank.api.commit_transaction(client=name)
        tank.records("orders")
        consumer = {"group": "audit", "topics": ["orders"], "isolation": "read_committed"}
        tank.api.add_client(name="auditor", kafka_consumer=consumer)
        self.assertEqual([record.offset for record in tank.api.poll(client="auditor", count=2).records], [0, 6])
        shows(self.page, "#deliveries", "received offsets 0 and 6;")
        tank.clear("orders")
        shows(self.page, "#deliveries", "received the committed records among")

    def test_the_storage_follows_a_write(self):
        tank = self.start()
        self.page.fill("#storage-topic", "orders")
        self.page.click("#storage-form button")
        shows(self.page, "#storage", "offsets 0 to 0")
        tank.write("orders", "a")
        self.page.eventually("storage.innerText.includes('offsets 0 to 1')", 10)

    def test_a_cut_timeline_says_so(self):
        tank = self.start(clock="frozen")
        self.assertNotIn("earlier events", self.page.text("#events"))
        for _ in range(700):
            tank.write("orders", "a")
        self.page.eventually("document.querySelector('#events').innerText.includes('Of earlier events')", 10)

    def test_the_demo_has_its_abort_and_its_jump_among_the_important_events(self):
        self.open_demo()
        self.page.click("#important")
        self.assertRegex(self.page.text("#events"), r"(?s)CompleteAbort.*skips 600 s.*PRODUCER_FENCED")

    def test_the_diagnosis_and_the_timeline_write_times_alike(self):
        self.open_demo()
        self.page.eventually("!!document.querySelector('#diagnosis li')")
        moment = re.search(r"at (\d+\.\d)\d* s", self.page.text("#diagnosis"))[1]
        times = self.page.run("[...document.querySelectorAll('#events time, #now')].map(one => one.innerText)")
        self.assertEqual([time for time in times if not re.fullmatch(r"\d+\.\d{3} s", time)], [])
        self.assertTrue(any(time.startswith(moment) for time in times), (moment, times))

    def open_demo(self):
        demo = self.enterContext(subprocess.Popen([clients.PROGRAM, "demo"], stdout=subprocess.PIPE, text=True))
        self.addCleanup(demo.terminate)
        self.addCleanup(self.page.open, "about:blank")
        self.page.open(next(line.split()[-1] for line in demo.stdout if "in a browser" in line))
        shows(self.page, "#events", "PRODUCER_FENCED")


if __name__ == "__main__":
    cases.main()
