"""Loading and dumping files."""
import pytest

from wavetank import WavetankError, start


@pytest.mark.wavetank(topics=["orders", "other"])
def test_a_dump_of_several_parts_starts_another_cluster(wavetank, tmp_path):
    values = [letter * 400_000 for letter in "abc"]
    for value in values:
        wavetank.write("orders", value)
    file = tmp_path / "shop.jsonl"
    file.touch(0o600)
    assert wavetank.dump(file, "orders") == []
    assert file.stat().st_mode & 0o777 == 0o600
    with start(load=file, shift_timestamps=True) as other:
        assert other.topics() == ["orders"]
        assert [record.value for record in other.records("orders")] == values
    with pytest.raises(WavetankError, match="has reached the offset 3"):
        wavetank.load(file)
    wavetank.reset()
    assert wavetank.load(file, replace=True) == 3
    assert [(record.offset, record.value) for record in wavetank.records("orders")] == list(enumerate(values))
