"""`suite.py MODULE list` names the tests of a module of CPython, and `suite.py MODULE FILE` runs those in a file.

It reports as `go test -v` does.
"""
import importlib
import os
import socket
import sys
import unittest

# The module of sockets would probe these families when it is imported.
for name in ("PF_CAN", "PF_RDS", "AF_ALG", "AF_QIPCRTR", "AF_BLUETOOTH", "AF_TIPC", "IOCTL_VM_SOCKETS_GET_LOCAL_CID"):
    if hasattr(socket, name):
        delattr(socket, name)


def flatten(suite):
    for entry in suite:
        yield from flatten(entry) if isinstance(entry, unittest.TestSuite) else [entry]


def report(text):
    os.write(1, f"\n{text}\n".encode())


def main():
    importlib.import_module("test.support").use_resources = []
    module = importlib.import_module("test." + sys.argv[1])
    tests = {test.id(): test for test in flatten(unittest.defaultTestLoader.loadTestsFromModule(module))}
    if sys.argv[2] == "list":
        report("\n".join(tests))
        return
    os.urandom(1)  # The snapshot comes now, and a refusal before it would have no output.
    with open(sys.argv[2]) as file:
        names = file.read().split()
    for name in names:
        report("=== RUN " + name)
        result = unittest.TestResult()
        if name in tests:
            unittest.TestSuite([tests[name]]).run(result)
        for _, text in result.errors + result.failures:
            report(text)
        has_run = result.testsRun > 0 and not result.skipped
        report(f"--- {'FAIL' if not result.wasSuccessful() else 'PASS' if has_run else 'SKIP'}: {name}")
    os._exit(0)


if __name__ == "__main__":
    main()
