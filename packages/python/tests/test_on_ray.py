"""What a worker of Ray does with its chunk of seeds, or with its shard of a search."""
import json
import sys

from wavetank import on_ray

BILLING = """
import os
from confluent_kafka import Consumer, Producer

servers = {"bootstrap.servers": os.environ["KAFKA_BOOTSTRAP_SERVERS"]}
consumer = Consumer({**servers, "group.id": "billing", "auto.offset.reset": "earliest"})
consumer.subscribe(["orders"])
producer = Producer(servers)
while True:
    if order := consumer.poll(1):
        producer.produce("invoices", order.value())
        producer.flush()
"""


def test_a_chunk_tells_its_runs():
    answers, files = on_ray.play(1, 3)
    assert json.loads(answers)["runs"] == 3 and not files


def test_what_is_found_comes_back_with_its_recording(tmp_path, monkeypatch):
    # No seed fails, so the search gets a workload that does.
    workload = tmp_path / "wrong.textproto"
    workload.write_text('step { create_topic { name: "t" } } step { partition { topic: "t" } expect { hw: 1 } }')
    run = on_ray.subprocess.run
    monkeypatch.setattr(on_ray.subprocess, "run", lambda words, **how: run(
        [*words[:2], "--sweep", "--workload", workload, *words[words.index("--jobs"):]], **how))
    _, files = on_ray.play(1, 1)
    assert sorted(name.rpartition(".")[2] for name in files) == ["textproto", "wtj"]


def test_the_shards_of_a_search_come_back_with_their_files(tmp_path, capfd):
    (tmp_path / "billing.py").write_text(BILLING)
    (tmp_path / "orders").write_text("tea\njam\n")
    words = ["--only", "refuse Produce invoices by rdkafka #1", "--repeats", "0", "--topic", "invoices",
             "--load", "orders=orders", "--service", f"{sys.executable} billing.py"]
    results = [on_ray.explore_shard(shard, 2, words, str(tmp_path), str(tmp_path)) for shard in range(2)]
    assert on_ray.merge_shards(results, str(tmp_path)) == 5
    [page] = tmp_path.glob("lost-shard?.html")
    assert f"Details:  {page}" in capfd.readouterr().out
