"""What both programs share: random values, the control API, and the comparison of JSON with Python's values."""

import base64
import datetime
import decimal
import json
import math
import random
import struct
import sys
import urllib.error
import urllib.request

ABOUT = json.loads(sys.argv[1])
draw = random.Random(int(sys.argv[2]))
EPOCH = datetime.datetime(1970, 1, 1, tzinfo=datetime.timezone.utc)


class Rejected(Exception):
    pass


def post(url, body):
    request = urllib.request.Request(url, json.dumps(body).encode(), {"Content-Type": "application/json"})
    try:
        with urllib.request.urlopen(request, timeout=300) as response:
            return json.load(response)
    except urllib.error.HTTPError as error:
        raise Rejected(error.read().decode()) from None


def command(name, /, **fields):
    return post(f"{ABOUT['control']}/v1/commands/{name}", fields)


def stored_bytes(record):
    return base64.b64decode(record["value_base64"]) if "value_base64" in record else record["value"].encode()


def integer(bits, signed=True):
    low, high = (-(1 << bits - 1), (1 << bits - 1) - 1) if signed else (0, (1 << bits) - 1)
    return draw.choice([low, high, 0, draw.randint(low, high) >> draw.randrange(bits)])


def floating(code):
    any_bits = struct.unpack(code, draw.randbytes(struct.calcsize(code)))[0]
    return draw.choice([any_bits, any_bits, round(draw.uniform(-100, 100), 2), -0.0, math.inf, math.nan])


def text():
    return "".join(draw.choices('ab "\\\n\0ë東🌊', k=draw.randrange(6)))


def several(make):
    return [make() for _ in range(draw.randrange(4))]


def moment():
    return EPOCH + datetime.timedelta(microseconds=integer(56))


def avro_scalar(name):
    """Returns a schema and a function that makes its values."""
    def logical(base, kind, **more):
        return {"type": base, "logicalType": kind, **more}

    def price():
        return decimal.Decimal(integer(56)).scaleb(-3)

    return draw.choice([
        ("boolean", lambda: draw.random() < 0.5), ("int", lambda: integer(32)), ("long", lambda: integer(64)),
        ("float", lambda: floating("f")), ("double", lambda: floating("d")), ("string", text),
        ("bytes", lambda: text().encode("utf-16")),
        ({"type": "fixed", "name": name, "size": 5}, lambda: draw.randbytes(5)),
        ({"type": "enum", "name": name, "symbols": ["A", "B", "C"]}, lambda: draw.choice("ABC")),
        (logical("int", "date"), lambda: moment().date()), (logical("int", "time-millis"), lambda: moment().time()),
        (logical("long", "time-micros"), lambda: moment().time()), (logical("long", "timestamp-millis"), moment),
        (logical("long", "timestamp-micros"), moment),
        (logical("long", "local-timestamp-micros"), lambda: moment().replace(tzinfo=None)),
        (logical("bytes", "decimal", precision=20, scale=3), price),
        (logical("fixed", "decimal", name=name, size=9, precision=20, scale=3), price),
    ])


def avro_type(name, depth):
    kind = draw.choice(["scalar"] * 4 + ["array", "map", "union", "record"] * bool(depth))
    if kind == "scalar":
        return avro_scalar(name)
    if kind == "record":
        return avro_record(name, depth - 1, draw.randrange(4))
    inner, make = avro_type(name, depth - 1)
    if kind == "array":
        return {"type": "array", "items": inner}, lambda: several(make)
    if kind == "map":
        return {"type": "map", "values": inner}, lambda: {text(): value for value in several(make)}
    if isinstance(inner, list):
        return inner, make
    return draw.sample(["null", inner], 2), lambda: draw.choice([None, make(), make()])


def avro_record(name, depth=3, width=12):
    fields = {f"f{index}": avro_type(f"{name}_{index}", depth) for index in range(width)}
    schema = {"type": "record", "name": name,
              "fields": [{"name": field, "type": kind} for field, (kind, _) in fields.items()]}
    return schema, lambda: {field: make() for field, (_, make) in fields.items()}


def is_same_number(ours, real):
    """The JSON of a 32-bit number is the shortest text that rounds to it."""
    if isinstance(ours, str):
        return ours == json.dumps(real)
    return isinstance(ours, float) and (repr(ours) == repr(real) or (
        abs(ours) < 3.41e38 and repr(struct.unpack("f", struct.pack("f", ours))[0]) == repr(real)))


def is_same(ours, real):
    """Tells whether parsed JSON stands for the value that a deserializer has returned."""
    if isinstance(real, dict):
        return ours.keys() == real.keys() and all(is_same(ours[name], real[name]) for name in real)
    if isinstance(real, list):
        return len(ours) == len(real) and all(map(is_same, ours, real))
    if isinstance(real, float):
        return is_same_number(ours, real)
    if isinstance(real, bytes):
        return ours == base64.b64encode(real).decode()
    if isinstance(real, decimal.Decimal):
        return ours == f"{real:f}"
    if isinstance(real, (datetime.date, datetime.time)):
        return type(real).fromisoformat(ours.replace("Z", "+00:00")) == real
    return type(ours) is type(real) and ours == real


def check_decoded(topic, deserialize, count, same=is_same):
    """Compares the JSON of each record with what `deserialize(record)` gives, and returns the records."""
    records = command("read_records", topic=topic)["records"]
    assert len(records) == count, f"{topic} has {len(records)} records"
    for record in records:
        real = deserialize(record)
        assert "value_json" in record and same(json.loads(record["value_json"]), real), f"{record} is not {real}"
    return records
