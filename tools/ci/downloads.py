"""Gives a download a second attempt, because a registry's failure says nothing about the code."""
from __future__ import annotations

import time
from collections.abc import Callable
from typing import TypeVar

Value = TypeVar("Value")


def with_second_attempt(what: str, download: Callable[[], Value], failure: type[Exception]) -> Value:
    try:
        return download()
    except failure as first:
        print(f"retried: the download of {what}, after: {' '.join(str(first).split())[-200:]}", flush=True)
    time.sleep(2)
    return download()
