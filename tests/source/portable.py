#!/usr/bin/env python3
"""Checks that the compiled sim/ and session core need no thread, socket, Asio or OpenSSL, and nothing else of ours.

The WebAssembly module, which CI does not build, has none of these. The rules for includes miss a function that is
declared by hand or by a header of another library, and one that is defined in a higher layer."""

import argparse
import pathlib
import re
import subprocess
import sys

# This is the one object that another host replaces.
OPENSSL_OBJECT = "openssl.cc.o"
# Beast's parser needs only Asio's buffers.
HTTP_PARSER_OBJECT = "request_reader.cc.o"
ASIO_BEYOND_BUFFERS = re.compile(r".*\bboost::asio::(?!\w*buffer|constraint|detail::\w*buffer).*")
NOT_PORTABLE = {
    "threads": re.compile(
        r"(pthread|thrd|mtx|cnd|sem)_\w+|.*\b(std::(thread|jthread|condition_variable|__future_base)|"
        r"absl::\w+::(Mutex|CondVar))\b.*"
    ),
    "sockets": re.compile(
        r"socket|socketpair|bind|listen|accept4?|connect|shutdown|(send|recv)(to|from|m?msg)?|[gs]etsockopt|"
        r"get(sockname|peername|addrinfo|nameinfo|hostbyname|ifaddrs)|p?poll|p?select|epoll_\w+|eventfd"
    ),
    "Asio": re.compile(r".*\bboost::(asio|beast)::.*"),
}
# Boost.System locks a mutex, and the module's C library has both functions.
AVAILABLE = {"pthread_mutex_lock", "pthread_mutex_unlock"}
OURS = re.compile(r"\b(wt|wavetank)::")


def symbols(path: pathlib.Path, *options: str) -> tuple[set[str], set[str]]:
    """Returns the global symbols that a file defines, and those that it needs."""
    command = ["nm", "--extern-only", "--demangle", "--no-sort", *options, str(path)]
    listing = subprocess.run(command, check=True, stdout=subprocess.PIPE, text=True).stdout
    rows = re.findall(r"(?m)^[0-9a-f ]{16} (\S) ([^@\n]+)", listing)
    return {name for kind, name in rows if kind not in "Uvw"}, {name for kind, name in rows if kind in "Uvw"}


def violations(objects: list[pathlib.Path], openssl: set[str]) -> list[str]:
    """Returns a sentence for each symbol that the module would lack."""
    tables = {path: symbols(path) for path in objects}
    defined = set().union(*(own for own, _ in tables.values()))
    found = []
    for path, (own, needed) in tables.items():
        for name in sorted(needed - defined - AVAILABLE):
            lacking = next((what for what, names in NOT_PORTABLE.items() if names.fullmatch(name)), None)
            if name in openssl and path.name != OPENSSL_OBJECT:
                lacking = "OpenSSL"
            elif OURS.search(name):
                lacking = lacking or "a higher layer"
            if lacking:
                found.append(f"{path} needs {lacking}: {name}")
        # Asio has only headers, so an object that uses it defines its symbols.
        asio = ASIO_BEYOND_BUFFERS if path.name == HTTP_PARSER_OBJECT else NOT_PORTABLE["Asio"]
        if name := min((name for name in own if "boost::" in name and asio.match(name)), default=""):
            found.append(f"{path} needs Asio: {name}")
    return found


def main() -> None:
    """Prints the violations, and fails if there is one."""
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--openssl", type=pathlib.Path, action="append", required=True, help="a shared library of it")
    parser.add_argument("objects", type=pathlib.Path, nargs="+")
    options = parser.parse_args()
    openssl = set().union(*(symbols(library, "--dynamic")[0] for library in options.openssl))
    replaced = [path for path in options.objects if path.name == OPENSSL_OBJECT]
    if len(replaced) != 1 or not symbols(replaced[0])[1] & openssl:
        sys.exit(f"nm does not show that one {OPENSSL_OBJECT} needs OpenSSL, so this check would find nothing")
    found = violations(options.objects, openssl)
    print(*found, f"{len(options.objects)} objects, {len(found)} violations", sep="\n")
    sys.exit(1 if found else 0)


if __name__ == "__main__":
    main()
