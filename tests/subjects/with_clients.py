"""Runs a module of this folder with the Python clients of both protocols: with_clients.py test_schemas"""
import os
import sys

from program import HERE

sys.path.insert(0, str(HERE.parent / "interop"))
from clients import CannotBeHad, Python  # noqa: E402
from double import skip  # noqa: E402

try:
    python = Python(str(HERE), "confluent-kafka==2.16.2", "pulsar-client==3.13.0").prepare("subjects")[0]
except CannotBeHad as reason:
    skip(reason)
os.execve(python, [python, "-B", "-m", "unittest", *sys.argv[1:]], {**os.environ, "PYTHONPATH": str(HERE)})
