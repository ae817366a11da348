"""Passes files to the commands `load` and `dump`, in parts that fit into a request."""
from __future__ import annotations

import base64
import contextlib
import os
import pathlib
from typing import Any, Callable

Call = Callable[[str, str, Any], Any]

_PART_BYTES = 512 * 1024


def load_file(call: Call, path: str | os.PathLike[str], *, shift_timestamps: bool, replace: bool) -> int:
    request: dict[str, Any] = {"shift_timestamps": shift_timestamps, "replace": replace}
    with pathlib.Path(path).open("rb") as file:
        while True:
            part = file.read(_PART_BYTES)
            more = len(part) == _PART_BYTES
            request.update(data_base64=base64.b64encode(part).decode(), more=more)
            response = call("POST", "/v1/load", request)
            if not more:
                return int(response["records"])
            request["transfer"] = response["transfer"]


def _copy_access(source: pathlib.Path, target: pathlib.Path) -> None:
    if not source.exists():
        return
    former = source.stat()
    if hasattr(os, "chown"):
        with contextlib.suppress(OSError):  # Only root may give a file away.
            os.chown(target, former.st_uid, former.st_gid)
    target.chmod(former.st_mode & 0o777)


def dump_to_file(call: Call, path: str | os.PathLike[str], topics: list[str]) -> list[str]:
    """Replaces the file only once the dump is complete. If that fails, the error names the dump, which stays."""
    target = pathlib.Path(path).resolve()
    partial = target.with_name(f"{target.name}.{os.getpid()}.partial")
    request: dict[str, Any] = {"topics": topics}
    try:
        with partial.open("wb") as file:
            _copy_access(target, partial)
            while True:
                page = call("POST", "/v1/dump", request)
                file.write(page["data"].encode())
                if "transfer" not in page:
                    break
                request = {"transfer": page["transfer"]}
    except BaseException:
        partial.unlink(missing_ok=True)
        raise
    partial.replace(target)
    return list(page["notes"])
