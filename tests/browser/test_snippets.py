"""Every kind of line of "For your test" runs as printed, in every language, and does what its click did.

The browser clicks through two clusters. The lines of each language are pasted into one program, which runs them against
two new clusters. Their timelines must list the same commands as those of the browser's clusters.
"""
import re

import clients
import pasting
import scenes
from chromium import Page
from scenes import act, act_on_node

AWKWARD = 'o\'brien "$HOME" \\u0041 東京'
# The page's timeline has no command for it. test_actions.py and test_sequences.py run these lines.
IDLE_TIME = r"\n.* This time passed without a click\..*\n.*"


def member(name, **more):
    consumer = {"group": "totals", "topics": ["orders"], "protocol": "consumer", **more}
    return [{"do": "add_client", "name": name, "kafka_consumer": consumer}, {"do": "poll", "client": name}]


SETUP = {
    "shared": [
        {"do": "create_topic", "name": "orders", "partitions": 1, "replicas": [1, 2, 3]},
        # The name "twin" fits two members, as the default client id does in a real group.
        *member("twin"), *member("other", instance_id="twin"), *member("single"),
        {"do": "add_client", "name": "shop",
         "kafka_producer": {"transactional_id": AWKWARD, "transaction_timeout_ms": 900_000}},
        {"do": "begin_transaction", "client": "shop"},
        {"do": "send", "client": "shop", "topic": "orders", "value": ["open"]},
        {"do": "add_rule", "point": "append.admitted", "action": "observe", "topic": "unused"},
    ],
    "replicated": [
        {"do": "create_topic", "name": "orders", "partitions": 1, "replicas": [1, 2]},
    ],
}
CLUSTERS = {"shared": pasting.Cluster(SETUP["shared"], bookies=3),
            "replicated": pasting.Cluster(SETUP["replicated"], log_kind="replicated", controllers=3)}


def add_rule(page, point, action, **fields):
    """A fixture would fail its test for a rule that has a count and never fires."""
    return scenes.add_rule(page, point, action, **fields, may_stay_unused=True)


def click_rules(page):
    """No rule ever acts, because nobody has its client id or topic."""
    act(page, "#rules button", "Remove")
    page.click("#more")
    received, idle = "kafka.request.received", {"client_id": AWKWARD}
    add_rule(page, received, "answer", **idle, api="OffsetCommit", topic="unused", partition=1, group="g", broker=1,
             error="NOT_COORDINATOR", times=2, skip=1, every=3, probability=0.5, delay_ms=1.5)
    act(page, "#rules li:last-child button", "Remove")
    add_rule(page, received, "answers", **idle, connection=7, answers="NOT_COORDINATOR, close")
    act(page, "#rules li:last-child button", "Remove")
    add_rule(page, received, "delay", **idle, connection=2**40, delay_ms=5, once=True)
    add_rule(page, received, "answers", **idle, answers="NOT_COORDINATOR, close")
    add_rule(page, received, "answer_after", **idle, transactional_id="t", nth=2, error="REQUEST_TIMED_OUT")
    add_rule(page, received, "kill_client", **idle, restart=True, once=True)
    add_rule(page, "pulsar.command.received", "answer", **idle, command="SEND", error="ServiceNotReady")
    arguments = {"delay": {"delay_ms": 2000}, "throttle": {"delay_ms": 250}, "crash_broker": {"to": 2}}
    add_rule(page, received, "move_leader", **idle, to=2)
    points = {action: one["point"] for one in reversed(page.run("pointList.about")) for action in one["actions"]}
    points |= dict.fromkeys(("lose_answer", "lose_request"), "metadata.cas")  # Their first needs the replicated log.
    for action in sorted(points.keys() - {"answer", "answer_after", "kill_client"}):
        add_rule(page, points[action], action, topic="unused", **arguments.get(action, {}))


def click_shared(page):
    for name in ("twin", "single"):
        act(page, expire_button(page, name), "Expire")
    act(page, "#transactions button", "Abort")
    click_rules(page)
    page.click("#depth .row", "orders-0")
    add_rule(page, "append.admitted", "hold", topic="orders", once=True)
    page.click("#chosen button", "Write a record")
    scenes.shows(page, "#rules", "Release")
    page.click("#rules button", "Release")
    page.eventually("document.querySelector('#lines .of-join') && !document.querySelector('#lines [aria-busy]')")
    page.fill("#new-value", AWKWARD)
    for text in ("Write a record", "Latest records", "Move to 2", "Elect preferred", "Crash its leader"):
        act(page, "#chosen button", text)
    for node, buttons in {"broker-1": ["Restart"], "broker-2": ["Pause", "Resume", "Close port", "Open port"],
                          "bookie-1": ["Crash", "Restart", "Crash and lose its data"], "broker-3": ["Stop"],
                          "registry": ["Pause", "Resume", "Crash", "Restart"],
                          "controller": ["Pause", "Resume", "Crash", "Restart"]}.items():
        for text in buttons:
            act_on_node(page, node, text)
    for verb in ("block", "clog"):
        scenes.cut_link(page, "broker-2", "object-store", verb, "out")
        act(page, "#cuts button", f"Un{verb}")
    scenes.cut_link(page, "outside", "broker-2", "block")
    act(page, "#heal")


def expire_button(page, name):
    """Returns the selector of the button of the first member that the page lists under this name."""
    page.eventually("!!document.querySelector('.member button')")
    names = page.run("[...document.querySelector('.group').children].map(line => line.firstChild.innerText)")
    return f".group > :nth-child({names.index(name) + 1}) button"


def click_replicated(page):
    act_on_node(page, "broker-2", "Power off")
    act(page, ".skip button", "10 s")  # Its session ends, so that it leaves the ISR.
    for node, text in (("broker-2", "Wipe disk"), ("broker-1", "Crash"), ("broker-2", "Restart")):
        act_on_node(page, node, text)
    act(page, ".skip button", "10 s")
    page.click("#depth .row", "orders-0")
    act(page, "#chosen button", "Unclean election")
    act_on_node(page, "controller-3001", "Crash")


def commands_in(story):
    """Returns the words of each command and its outcome. The languages give fields in different orders."""
    assert "earlier lines" not in story
    lines = re.findall(r"(?m)^ +\d+\.\d+  (?:test|clock) +(.*)$", story)
    unnamed = (re.sub(r"session of \S{20,}", "session of MEMBER", line) for line in lines)
    return [sorted(re.findall(r"[^\s(),:]+", line)) for line in unnamed]


def click_everything():
    """Returns the commands of each cluster, and the code that was copied from its page."""
    expected, copies = {}, {}
    with Page("about:blank", height=1800) as page:
        for kind, click in (("shared", click_shared), ("replicated", click_replicated)):
            with CLUSTERS[kind].start() as tank:
                page.open(tank.control)
                # On a slow machine the open transaction is a trouble by now, which folds the controls away.
                page.run("look().then(() => document.querySelectorAll('.fold').forEach(one => setFolded(one, false)))")
                click(page)
                expected[kind] = commands_in(tank.story())
                copies[kind] = {label: re.sub(IDLE_TIME, "", text) for label, text in pasting.copy_all(page).items()}
                page.open("about:blank")
        assert not page.complaints, page.complaints
    return expected, copies


def main():
    clients.check_tools()
    expected, copies = click_everything()
    assert len(expected["shared"]) > 60 and ".members[" in copies["shared"]["Python"]
    for label, outcomes in pasting.run_all(CLUSTERS, copies, with_data=False):
        for kind, wanted in expected.items():
            for command, clicked in zip(commands_in(outcomes[kind].story), wanted, strict=True):
                assert command == clicked, f"{label} ran {command} instead of {clicked}"
        print(f"{label}: {sum(map(len, expected.values()))} commands are equal", flush=True)


if __name__ == "__main__":
    main()
