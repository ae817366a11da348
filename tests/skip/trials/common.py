"""What the trials in Python share."""
import json
import os
import time
import urllib.request


def control(path, body=None):
    data = None if body is None else json.dumps(body).encode()
    with urllib.request.urlopen(f"{os.environ['WAVETANK_CONTROL']}/v1/{path}", data, timeout=60) as response:
        return json.load(response)


def pause_brokers():
    for broker in (1, 2, 3):
        control(f"brokers/{broker}/pause", {})


def report(name, setting_s, start_s):
    """run_trials.py compares the two numbers."""
    print(f"measured {name} {setting_s} {time.monotonic() - start_s:.3f}", flush=True)
