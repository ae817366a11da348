"""The generated interface, and what the fixture builds on it."""
import pytest

from wavetank import WavetankError


@pytest.mark.wavetank(topics="orders:2")
def test_records_reads_to_the_end(wavetank):
    for start in range(0, 12_000, 6000):
        wavetank.write("orders", *map(str, range(start, start + 6000)), partition=0)
    wavetank.write("orders", "last", partition=1)
    assert [record.value for record in wavetank.records("orders")] == [*map(str, range(12_000)), "last"]


@pytest.mark.wavetank(topics="orders")
def test_commands_are_typed_methods(wavetank):
    wavetank.api.set_configs(type="topic", name="orders", configs={"retention.ms": "60000"})
    assert wavetank.api.get_topic(topic="orders")["configs"] == {"retention.ms": "60000"}
    with pytest.raises(WavetankError, match="There is no node 'moon'"):
        wavetank.api.block(from_="broker-1", to="moon")
