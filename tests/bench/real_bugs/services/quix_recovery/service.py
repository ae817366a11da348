import os
import tempfile

from quixstreams import Application


def bill(order, state):
    first_order = state.get("first_order", order["order"])
    state.set("first_order", first_order)
    return {**order, "discount": 5 if order["order"] == first_order else 0}


# As in a container without a volume, every instance restores its state from the changelog.
app = Application(os.environ["KAFKA_BOOTSTRAP_SERVERS"], consumer_group="billing", auto_offset_reset="earliest",
                  state_dir=tempfile.mkdtemp(), consumer_extra_config={"client.id": "billing"},
                  producer_extra_config={"client.id": "billing"})
app.dataframe(app.topic("orders")).apply(bill, stateful=True).to_topic(app.topic("invoices"))
app.run()
