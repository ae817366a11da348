"""The live page shows links, controllers, losses, share groups, records, schemas, ACLs, quotas and whole rules."""
import json

import clients
import scenes
from chromium import Page
from scenes import act, shows


def count(page, selector):
    return page.run(f"document.querySelectorAll({json.dumps(selector)}).length")


def check_links(tank, page):
    shows(page, "#state", "settled")
    scenes.cut_link(page, "broker-1", "broker-2", "block")
    scenes.cut_link(page, "broker-1", "metadata-store", "clog", "back")
    shows(page, "#cuts", "blocked Broker 1 ⇄ Broker 2", "clogged Metadata store → Broker 1")
    assert (count(page, "#wires .blocked"), count(page, "#wires .clogged")) == (2, 1)
    shows(page, "#state", "2 links cut")
    act(page, "#cuts button", "Unblock", count=2)
    assert tank.api.get_live_view().links == [
        {"sender": "metadata-store", "receiver": "broker-1", "blocked": False, "clogged": True}]
    act(page, "#heal")
    assert count(page, "#cuts li") == count(page, "#wires .clogged") == 0
    # A click on a line chooses both of its ends.
    page.run("scrollTo(0, 0)")
    page.click_at(*page.run("""(() => {
        const {x, y, width} = document.querySelector('#wires [data-key$="broker-3,broker-4"]').getBoundingClientRect();
        return [x + width / 2, y];
    })()"""))
    assert (page.text("#node-actions strong"), page.run("peer.value")) == ("Broker 3", "broker-4")


def check_controllers_and_ports(tank, page):
    leader = tank.api.get_quorum().leader
    shows(page, ".node.active", f"Controller {leader}", "leader")
    scenes.act_on_node(page, f"controller-{leader}", "Crash")
    tank.advance(10)
    shows(page, f".node[data-key=controller-{leader}]", "down")
    shows(page, ".node.active", f"Controller {tank.api.get_quorum().leader}")
    scenes.act_on_node(page, f"controller-{leader}", "Restart")
    scenes.act_on_node(page, "broker-1", "Close port")
    shows(page, ".node[data-key=broker-1]", "port closed")
    scenes.act_on_node(page, "broker-1", "Open port")


def check_rules(tank, page):
    fields = tank.call("GET", "/v1/openapi.json")["paths"]["/v1/commands/add_rule"]["post"]["requestBody"]
    numbers_with_names = {"api_key", "error_code", "count", "delay_us", "target_broker", "probability_ppm", "steps"}
    offered = page.run("[...document.querySelectorAll('#rule [name]')].map(input => input.name)")
    assert set(offered) == set(fields["content"]["application/json"]["schema"]["properties"]) - numbers_with_names
    assert "NOT_COORDINATOR" in page.run("[...document.querySelectorAll('#error-names option')].map(one => one.value)")
    scenes.add_rule(page, "kafka.request.received", "answer", api="OffsetCommit", group="nobody", client_id="app",
                    error="NOT_COORDINATOR", nth=3)
    shows(page, "#rules", "OffsetCommit", "client id app", "group nobody", "after occurrence 2",
          "answer NOT_COORDINATOR", "1 left")
    assert page.text("#more") == "More (4 set)"
    scenes.add_rule(page, "kafka.request.received", "throttle", client_id="app", delay_ms=250)
    shows(page, "#rules li:last-child", "throttle by 250 ms")
    # A rejected command leaves no line.
    before = scenes.lines(page)
    page.fill("#rule-api", "Prodcue")
    page.click("#rule button", "Add")
    shows(page, "#trouble", "Prodcue")
    page.eventually(f"document.querySelectorAll('#lines .of-call').length === {len(before)}")
    page.run("complain('')")
    tank.api.remove_rules()


def check_records_and_schemas(tank, page):
    tank.create_topic("orders")
    scenes.write_avro(tank, "orders")
    tank.write("orders", "<b>plain</b>", b"\0\1", None)
    page.eventually("[...document.querySelectorAll('#depth .row')].some(row => row.lastChild.innerText === '5')")
    page.click("#depth .row", "orders-0")
    act(page, "#read")
    shows(page, "#records li:nth-child(1)", "zoë", '{"id": 7, "item": "tea"}', "AVRO v1", "trace: a1",
          "trace: ff 00 (2 bytes)")
    reason = tank.api.read_records(topic="orders", partition=0).records[1]["value_error"]
    shows(page, "#records li:nth-child(2)", "00 00 00 00 01 0e 06 74 (8 bytes)", reason)
    shows(page, "#records li:nth-child(3) .bad", "no schema id")
    for number, value in ((3, "<b>plain</b>"), (4, "00 01 (2 bytes)"), (5, "null")):
        assert page.text(f"#records li:nth-child({number}) dd.value > code") == value
    # A 64-bit integer keeps its last digit, and the reason stands beside bytes that do not decode.
    record = {"offset": 0, "key": "\0", "key_error": "It is too short.",
              "value_json": '{"id":9007199254740993,"a":"x:,"}'}
    text = page.run(f"buildRecord('orders', {json.dumps(record)}).textContent")
    assert '00 (1 byte)It is too short.value{"id": 9007199254740993, "a": "x:,"}' in text, text
    for button in ("#records .schema", "#subjects .schema"):
        page.click(button)
        shows(page, "dialog[open]", "orders-value, version 1")
        assert json.loads(page.text("#schema-text")) == scenes.ORDER_SCHEMA
        page.click("dialog button", "Close")
    page.click("#depth .row", "orders-0")


def check_access(tank, page):
    assert page.run("document.querySelector('#acls-section').hidden")
    scenes.restrict_access(tank)
    shows(page, "#acls", "Allow User:billing Read Topic orders from any host",
          "Deny User:billing Write Topic pay prefixed")
    shows(page, "#quotas", "client-id <default> user billing producer_byte_rate 1 000 000")
    first = tank.api.get_acls(limit=1)
    assert (len(first.acls), first.total) == (1, 2)


def check_share_group(tank, page):
    tank.create_topic("tasks")
    scenes.share_work(tank, "tasks")
    shows(page, ".shares", "tasks-0 starts at 1, 2 unfinished")
    shows(page, ".range", "1 locked by packer for", "delivery 2")
    shows(page, "#events", "1 record from offset 1, delivery 2")
    tank.api.pause_client(client="packer")
    tank.advance(31)
    shows(page, ".shares", "1 available, delivered 2 times", "2 available, delivered once")
    tank.api.remove_client(client="packer")
    heartbeats = [event for event in tank.api.get_live_view().events if event["what"].startswith("ShareGroupHeartbeat")]
    assert heartbeats and all(event.get("routine") or event.get("failed") for event in heartbeats), heartbeats


def check_losses(tank, page):
    def elect():
        page.click("#depth .row", "payments-0")
        act(page, "#chosen button", "Unclean election")
    scenes.lose_records(tank, "payments", elect)
    shows(page, "#depth .row[aria-selected=true]", "payments-0 5 lost")
    assert page.run("[...document.querySelectorAll('[aria-selected=true] .replica')].map(one => one.title)") == [
        "broker 4 is out of sync", "broker 3 is in sync"]
    shows(page, "#replicas", "lost offsets 2 to 6 of epoch 0", "5 acknowledged; cause: an unclean election")
    tank.restart(4)
    page.eventually("state.settled && document.querySelector('#state').innerText === '5 acknowledged records lost'")
    assert "  payments-0 lost offsets 2 to 6" in tank.story().split("\nnow:\n")[1]
    # A new topic of the same name has lost nothing.
    page.click("#depth .row", "payments-0")
    tank.delete_topic("payments")
    tank.create_topic("payments")
    page.eventually("partitions.some(one => one.key === 'payments-0' && one.leo === 0)")
    page.eventually("!document.querySelector('.lost')")


def check_host_and_pulsar_schemas(page):
    """A host answers every call of the page, and may replace its cluster."""
    with clients.Wavetank(topics=["receipts"]) as tank:
        schema = {"type": "JSON", "definition": json.dumps(scenes.ORDER_SCHEMA)}
        tank.api.add_client(name="till", pulsar_producer={"topic": "receipts", "schema": schema})
        tank.api.send(client="till", value=['{"id":1,"item":"tea"}'])
        page.open(tank.control, """
            const network = fetch;
            fetch = undefined;
            wavetankHost = {start: '$&', async request(method, path, body) {
              const response = await network(path, {method, body});
              return {status: response.status, text: (await response.text()).replace(/"start_ns":\\d+/, this.start)};
            }};""")
        page.click("#depth .row", "receipts-0")
        act(page, "#read")
        page.click("#records .schema", "JSON v0")
        shows(page, "dialog[open]", "receipts, version 0", '"name": "Order"')
        assert "curl" not in page.text("#languages")
        page.run("""wavetankHost.start = '"start_ns":1'""")
        page.eventually("state?.start_ns === 1 && document.querySelectorAll('#lines li').length === 0")
        page.open("about:blank")


if __name__ == "__main__":
    clients.check_tools()
    with Page("about:blank", width=1280) as browser:
        with scenes.start_replicated() as cluster:
            browser.open(cluster.control)
            for check in (check_links, check_controllers_and_ports, check_rules, check_records_and_schemas,
                          check_access, check_share_group, check_losses):
                check(cluster, browser)
                print(f"{check.__name__}: done", flush=True)
            browser.open("about:blank")
        check_host_and_pulsar_schemas(browser)
        assert all("422" in text and "add_rule" in text for text in browser.complaints), browser.complaints
