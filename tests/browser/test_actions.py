"""The live page does what was meant and nothing else, its code repeats that, and it shows a cluster that is gone."""
import json
import os
import re
import signal
import subprocess
import time

import cases
import clients
import pasting
import scenes
from scenes import act, shows

ORDERS = {"run": pasting.Cluster([{"do": "create_topic", "name": "orders", "partitions": 1, "replicas": [1, 2, 3]}])}


def down(tank):
    return [broker.id for broker in tank.api.get_brokers().brokers if broker.status != "running"]


class ActionCase(cases.PageCase):
    def click(self, selector, text=""):
        """Unlike scenes.act it takes an error, and only needs the timeline."""
        count = f"{json.dumps(self.page.run('change'))} < change"
        self.page.click(selector, text)
        self.page.eventually(f"{count} && !document.querySelector('#lines [aria-busy]')")

    def add_rule(self, point, action, **fields):
        scenes.fill_rule(self.page, point, action, **fields)
        self.click("#rule button", "Add")

    def run_copy(self, label="Python"):
        self.page.click("#languages button", label)
        return pasting.run_copies(label, ORDERS, {"run": pasting.copy(self.page)})["run"]


class CopiedCode(ActionCase):
    def test_a_write_that_has_crashed_its_leader_stays(self):
        self.start()
        self.add_rule("append.wal.durable", "crash_leader", once=True)
        self.click("#chosen button", "Write a record")
        self.assertEqual([one.kind for one in self.run_copy().incidents], ["fault", "leader_change"])

    def test_a_held_write_does_not_block_its_release(self):
        self.start()
        self.add_rule("append.wal.durable", "hold")
        self.page.click("#chosen button", "Write a record")
        self.click("#rules button", "Release")
        self.assertEqual([one.value for one in self.run_copy().records], ["hello"])

    def test_a_write_that_waits_for_a_paused_broker_does_not_block_its_resumption(self):
        self.start(clock="frozen")
        self.click("#node-actions button", "Pause")
        self.page.click("#chosen button", "Write a record")
        self.click("#node-actions button", "Resume")
        self.assertEqual([one.value for one in self.run_copy().records], ["hello"])

    def test_it_fails_unless_its_rule_fires(self):
        self.start()
        self.add_rule("kafka.produce.appended", "crash_leader")
        self.click("#chosen button", "Write a record")
        with self.assertRaisesRegex(AssertionError, "rule 1 was not hit"):
            self.run_copy()

    def test_time_without_a_click_counts_once_a_timer_has_acted(self):
        tank = self.start(rate=5)
        self.click("#node-actions button", "Pause")
        tank.wait(30, topic="orders", leader=2)
        self.click("#node-actions button", "Resume")
        self.assertEqual([(one.kind, one.broker) for one in self.run_copy().incidents], [("leader_change", 2)])

    def test_time_counts_once_a_transaction_has_timed_out(self):
        tank = self.start(rate=5)
        tank.create_topic("bills")
        producer = {"transactional_id": "shop", "transaction_timeout_ms": 60_000}
        tank.api.add_client(name="shop", kafka_producer=producer)
        tank.api.begin_transaction(client="shop")
        tank.api.send(client="shop", topic="bills", value=["tea"])
        self.add_rule("append.admitted", "hold", once=True, topic="orders")
        self.page.click("#chosen button", "Write a record")
        shows(self.page, "#rules", "Release")
        tank.wait(120, transaction="shop", state="CompleteAbort")
        self.click("#rules button", "Release")
        self.page.click("#languages button", "Python")
        self.assertGreater(sum(map(float, re.findall(r"advance\((.*)\)", pasting.copy(self.page)))), 10)

    def test_it_has_a_reset_from_outside(self):
        tank = self.start()
        self.click("#chosen button", "Write a record")
        self.add_rule("kafka.produce.appended", "close")
        self.click("#node-actions button", "Crash")
        tank.reset()
        shows(self.page, "#lines", "eset")
        self.click("#chosen button", "Write a record")
        outcome = self.run_copy()
        self.assertEqual((outcome.incidents, len(outcome.records)), ([], 1))

    def test_it_says_that_a_client_has_fired_a_rule(self):
        tank = self.start()
        self.add_rule("append.admitted", "observe")
        tank.write("orders", "tea")
        shows(self.page, "#lines", "No click has fired rule 1")

    def test_the_copy_has_its_imports(self):
        self.start()
        self.click("#chosen button", "Write a record")
        self.click(".skip button", "10 s")
        for label, needed in (("C++", "#include <wavetank/api.h>"), ("Java", "import java.time.Duration;"),
                              ("Go", 'import "wavetank/api"')):
            self.page.click("#languages button", label)
            self.assertIn(needed + "\n", pasting.copy(self.page))

    def test_it_survives_a_reload_but_not_its_cluster(self):
        tank = self.start()
        self.add_rule("append.admitted", "observe")
        self.click("#chosen button", "Write a record")
        before = pasting.copy(self.page)
        self.page.open(tank.control)
        self.page.eventually("state", 5)
        self.page.eventually("!copy.hidden", 5)
        self.assertEqual(pasting.copy(self.page), before)
        self.page.run("script.startNs = 1; saveScript(); saveScript = () => {}")
        self.page.open(tank.control)
        self.page.eventually("state")
        self.assertTrue(self.page.run("copy.hidden"))

    def test_a_cleared_rule_comes_back_when_it_fires(self):
        self.start()
        self.add_rule("append.wal.before", "refuse")
        self.page.click("#clear")
        self.assertTrue(self.page.run("copy.hidden"))
        self.click("#chosen button", "Write a record")
        self.click("#rules button", "Remove")
        self.assertEqual([one.kind for one in self.run_copy().incidents], ["fault"])


class Clock(ActionCase):
    def test_a_stopped_advance_shows_the_time_that_passed(self):
        recording = self.new_recording()
        tank = self.start(clock="frozen", record=recording)
        began_ns = tank.api.get_status().time_ns
        # No button skips so far that the jump is sure to be under way still.
        self.page.run("void skip(3_000_000_000)")
        while tank.api.get_status().time_ns < began_ns + 20e9:
            time.sleep(0.01)
        self.click("#stop-jump")
        passed = (tank.api.get_status().time_ns - began_ns) // 1_000_000 / 1000
        self.page.click("#languages button", "Python")
        self.assertIn("wavetank.advance", self.page.text("#lines"))
        self.assertAlmostEqual(float(re.fullmatch(r"wavetank.advance\((.*)\)", pasting.copy(self.page))[1]), passed, 2)
        texts = [self.page.text("#events"), tank.story()]
        tank.close()
        texts.append(subprocess.run([clients.PROGRAM, "inspect", "--story", recording], check=True, text=True,
                                    capture_output=True).stdout)
        for text in texts:
            self.assertEqual([float(seconds) for seconds in re.findall(r"skips ([\d.]+) s", text)], [passed], text)

    def test_a_skip_can_be_stopped_after_a_reload(self):
        tank = self.start(clock="frozen")
        began_ns = tank.api.get_status().time_ns
        self.page.click("#languages button", "Python")
        self.page.run("void skip(3_000_000_000)")
        while tank.api.get_status().time_ns < began_ns + 20e9:
            time.sleep(0.01)
        self.page.open(tank.control)
        self.page.eventually("state && !document.querySelector('#stop-jump').hidden", 10)
        self.click("#stop-jump")
        passed = (tank.api.get_status().time_ns - began_ns) // 1_000_000 / 1000
        self.assertAlmostEqual(float(re.fullmatch(r"wavetank.advance\((.*)\)", pasting.copy(self.page))[1]), passed, 2)

    def test_skip_takes_any_duration(self):
        tank = self.start(clock="frozen")
        self.page.click("#languages button", "Python")
        for text, seconds in (("10 min", 600), ("2.5", 2.5), ("1m30s", 90), ("250 ms", 0.25), ("0.01 hours", 36)):
            before_ns = tank.api.get_status().time_ns
            self.page.fill("#skip-time", text)
            self.assertEqual(act(self.page, "#skip button", "Skip"), f"wavetank.advance({seconds})")
            self.assertEqual(tank.api.get_status().time_ns - before_ns, seconds * 1e9)
        for text in ("", "soon", "-5", "5 parsecs", "1.2.3", "0", "9999 d"):
            self.page.run("complain('')")
            self.page.fill("#skip-time", text)
            self.page.click("#skip button", "Skip")
            shows(self.page, "#trouble", "at most" if text == "9999 d" else "Give a duration")
        self.assertEqual(len(scenes.lines(self.page)), 5)


class Health(ActionCase):
    def expect_gone(self):
        self.page.eventually("document.body.classList.contains('gone')", 5)
        self.assertEqual(self.page.text("#state"), "no response")
        self.assertEqual(self.page.run("document.querySelectorAll(':is(.cluster, .skip) button:enabled').length"), 0)

    def test_a_stopped_server(self):
        self.start().close()
        self.expect_gone()

    def test_a_hung_server_that_comes_back(self):
        tank = self.start()
        os.kill(tank._process.pid, signal.SIGSTOP)
        try:
            self.expect_gone()
        finally:
            os.kill(tank._process.pid, signal.SIGCONT)
        shows(self.page, "#state", "settled")
        act(self.page, "#chosen button", "Write a record")

    def test_held_writes_leave_a_connection_for_their_release(self):
        tank = self.start()
        self.add_rule("append.admitted", "hold")
        self.page.run("for (let i = 0; i < 7; ++i) document.querySelector('#write').requestSubmit()")
        shows(self.page, "#trouble", "3 calls are still waiting")
        self.click("#rules button", "Remove")
        self.assertEqual(len(tank.records("orders")), 3)

    def test_waiting_moves_leave_a_connection_for_the_resumption(self):
        tank = self.start(clock="frozen")
        tank.api.pause_controller()
        self.page.run("for (let i = 0; i < 7; ++i) act('move_leader', {topic: 'orders', partition: 0, to: 2})")
        shows(self.page, "#trouble", "3 calls are still waiting")
        self.assertFalse(self.page.run("isGone"))


class Accidents(ActionCase):
    def commands(self, tank):
        """Waits for a last command, behind which no earlier click can still be under way."""
        time.sleep(1)
        self.click(".skip button", "1 s")
        return [event["what"] for event in tank.api.get_live_view().events if event["who"] == "test"]

    def test_enter_in_the_list_of_partitions(self):
        tank = self.start()
        self.page.run("document.querySelector('#partitions').focus()")
        self.page.press("Enter", "Enter")
        self.assertEqual(self.commands(tank), [])

    def test_enter_in_the_form_of_a_rule(self):
        tank = self.start()
        self.page.click("#rule-topic")
        self.page.press(*"orders", "Enter")
        self.assertEqual(self.commands(tank), [])

    def test_enter_after_a_button_has_been_replaced(self):
        tank = self.start()
        tank.crash(1)
        self.click("#node-actions button", "Restart")
        shows(self.page, "#node-actions", "Crash")
        time.sleep(0.6)
        self.page.press("Enter")
        self.assertEqual(len(self.commands(tank)), 2)

    def test_a_double_click_crashes_one_broker(self):
        for count in (2, 1):
            with self.subTest(count=count):
                tank = self.start(clock="frozen")
                self.page.click("#chosen button", "Crash its leader")
                self.page.click_again(count)
                self.commands(tank)
                self.assertEqual(down(tank), [1])

    def test_a_double_click_does_not_hit_the_button_that_comes_next(self):
        tank = self.start()
        self.click("#node-actions button", "Pause")
        self.page.click_again()
        self.page.click("#rule button", "Add")
        self.page.click_again()
        self.assertEqual(len(self.commands(tank)), 2)


class Rules(ActionCase):
    def test_the_preset_rule_fires_on_both_kinds_of_log(self):
        for log_kind in ("shared", "replicated"):
            tank = self.start(log_kind=log_kind)
            self.click("#rule button", "Add")
            self.click("#chosen button", "Write a record")
            self.assertEqual(down(tank), [1])

    def test_a_rule_that_the_write_misses_says_so(self):
        self.start()
        self.add_rule("kafka.produce.appended", "crash_leader")
        for place in ("#rule", "#rules"):
            self.assertIn("does not fire this rule", self.page.text(place))

    def test_that_note_is_true_of_every_point(self):
        for options in ({"arguments": ["--bookies", "3", "--storage-profile", "BOOKKEEPER_WAL_ONLY"]}, {},
                        {"log_kind": "replicated"}):
            tank = self.start(clock="frozen", **options)
            for point in tank.api.get_points().points:
                try:
                    tank.api.add_rule(point=point, action="observe")
                except clients.WavetankError:
                    continue  # This cluster has no such point.
            self.click("#chosen button", "Write a record")
            rules = [rule for rule in tank.api.get_rules().rules
                     if "arguments" not in options or rule.point != "objects.put"]  # Another topic may pass it.
            notes = self.page.run(f"{json.dumps(rules)}.map(rule => whyWriteMisses(rule, state))")
            self.assertEqual([rule.point for rule, note in zip(rules, notes, strict=True) if not note],
                             [rule.point for rule in rules if rule.hits], options)

    def test_a_misspelt_topic_is_refused(self):
        tank = self.start()
        self.page.fill("#rule-topic", "ordres")
        self.page.click("#rule button", "Add")
        self.page.eventually("trouble.innerText.includes('no topic “ordres”')", 5)
        self.assertEqual(tank.api.get_rules().rules, [])


if __name__ == "__main__":
    cases.main()
