"""States of a cluster that several tests and the pictures look at, and the clicks on the live page."""
import base64
import json

import clients

ORDER_SCHEMA = {"type": "record", "name": "Order",
                "fields": [{"name": "id", "type": "long"}, {"name": "item", "type": "string"}]}


def start_replicated(**options):
    """Starts four brokers with replicated logs, three controllers and an authorizer."""
    settings = {"authorizer.class.name": "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
                "super.users": "User:ANONYMOUS", "offsets.topic.num.partitions": 1,
                "share.coordinator.state.topic.num.partitions": 1, "transaction.state.log.num.partitions": 1}
    return clients.Wavetank(brokers=4, controllers=3, log_kind="replicated", settings=settings, **options)


def lose_records(tank, topic, elect=None):
    """Loses the offsets 2 to 6 of a new topic in an unclean election, which `elect` may run. Broker 4 stays down."""
    tank.api.create_topic(name=topic, partitions=1, replicas=[4, 3])
    tank.write(topic, "a", "b")
    tank.crash(3)
    tank.write(topic, *"cdefg")
    tank.crash(4)
    tank.restart(3)
    tank.advance(1)
    if elect:
        elect()
    else:
        tank.api.elect_leader(topic=topic, unclean=True)
    tank.wait(30, topic=topic, leader=3, writable=True)


def share_work(tank, topic):
    """Leaves offset 0 acknowledged, offset 1 locked in its second delivery, and offset 2 in its first."""
    tank.write(topic, "pack", "weigh", "ship", partition=0)
    tank.api.add_client(name="packer", kafka_share_consumer={"group": "workers", "topics": [topic]})
    tank.api.poll(client="packer", count=3)
    tank.api.acknowledge(client="packer", value=["pack"])
    tank.api.acknowledge(client="packer", value=["weigh"], type="release")
    tank.api.poll(client="packer", count=1)


def write_avro(tank, topic):
    """Writes an order with headers to partition 0, and then a record that ends in the middle of its value."""
    tank.api.registry_request(method="POST", path=f"/subjects/{topic}-value/versions",
                              body={"schema": json.dumps(ORDER_SCHEMA)})
    headers = [{"name": "trace", "value": "a1"}, {"name": "trace", "value_base64": "/wA="}]
    values = [base64.b64encode(b"\0\0\0\0\x01" + body).decode() for body in (b"\x0e\x06tea", b"\x0e\x06t")]
    tank.api.write_records(topic=topic, records=[
        {"key": "zoë", "value_base64": values[0], "header_list": headers, "partition": 0},
        {"value_base64": values[1], "partition": 0}])


def restrict_access(tank):
    def acl(name, pattern, operation, permission):
        return {"resourceType": 2, "resourceName": name, "resourcePatternType": pattern, "principal": "User:billing",
                "host": "*", "operation": operation, "permissionType": permission}
    tank.api.add_client(name="ops", kafka_admin={})
    tank.api.request(client="ops", api="CreateAcls", version=3,
                     body={"creations": [acl("orders", 3, 3, 3), acl("pay", 4, 4, 2)]})
    entity = [{"entityType": "user", "entityName": "billing"}, {"entityType": "client-id", "entityName": None}]
    tank.api.request(client="ops", api="AlterClientQuotas", version=1,
                     body={"entries": [{"entity": entity, "ops": [{"key": "producer_byte_rate", "value": 1_000_000}]}]})


def shows(page, selector, *parts):
    """Waits until the element has these texts, whatever white space is between their words."""
    text = f"document.querySelector({json.dumps(selector)})?.innerText.replace(/\\s+/g, ' ')"
    try:
        page.eventually(f"{json.dumps(parts)}.every(part => {text}?.includes(part))")
    except AssertionError as error:
        raise AssertionError(f"{selector} has {page.run(text)!r}") from error


def lines(page):
    """Returns the lines of the clicks, without the waits and assertions between them."""
    return page.run("[...document.querySelectorAll('#lines .of-call')].map(line => line.textContent)")


def act(page, selector, text="", count=1):
    """Clicks a button, waits until the cluster has accepted its commands, and returns the last line for a test."""
    wanted = len(lines(page)) + count
    page.run("complain('')")
    page.click(selector, text)
    ended = "document.querySelectorAll('#lines .of-call:not([aria-busy])').length"
    page.eventually(f"{ended} === {wanted} || !trouble.hidden")
    assert page.run("trouble.hidden"), f"{text}: {page.text('#trouble')}"
    return lines(page)[-1]


def act_on_node(page, node, text):
    page.click(f".node[data-key={node}]")
    return act(page, "#node-actions button", text)


def cut_link(page, node, peer, verb, direction="both"):
    page.click(f".node[data-key={node}]")
    page.fill("#peer", peer)
    page.fill("#direction", direction)
    return act(page, f"#{verb}", count=2 if direction == "both" else 1)


def fill_rule(page, point, action, **fields):
    page.run("ruleInputs.forEach(input => { input.value = ''; input.checked = false; })")
    page.fill("#point", point)
    page.fill("#action", action)
    for name, value in fields.items():
        if value is True:
            page.click(f"#rule-{name}")
        else:
            page.fill(f"#rule-{name}", str(value))


def add_rule(page, point, action, **fields):
    fill_rule(page, point, action, **fields)
    return act(page, "#rule button", "Add")
