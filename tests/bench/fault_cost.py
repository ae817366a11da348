"""Measures what `wavetank test --faults` costs for a suite of equal tests, in pytest and in GoogleTest.

  fault_cost.py PROGRAM

Run it with a Python that has pytest and confluent-kafka. It also needs librdkafka's and GoogleTest's headers.
"""
import contextlib
import ctypes
import json
import statistics
import subprocess
import sys
import tempfile
from pathlib import Path

from test_cost import PR_SET_CHILD_SUBREAPER, measure

PYTHON = """
import os, pytest
from confluent_kafka import Producer
@pytest.mark.parametrize("number", range(10))
def test_order(number):
    shop = Producer({"bootstrap.servers": os.environ["KAFKA_BOOTSTRAP_SERVERS"], "transactional.id": "shop"})
    shop.init_transactions()
    shop.begin_transaction()
    shop.produce("orders", "tea")
    shop.commit_transaction()
"""
CPP = """
#include <gtest/gtest.h>
#include <librdkafka/rdkafkacpp.h>
struct Shop : testing::TestWithParam<int> {};
TEST_P(Shop, Orders) {
  std::string error, order = "tea";
  std::unique_ptr<RdKafka::Conf> config(RdKafka::Conf::create(RdKafka::Conf::CONF_GLOBAL));
  config->set("bootstrap.servers", getenv("KAFKA_BOOTSTRAP_SERVERS"), error);
  config->set("transactional.id", "shop", error);
  std::unique_ptr<RdKafka::Producer> shop(RdKafka::Producer::create(config.get(), error));
  ASSERT_FALSE(shop->init_transactions(-1) || shop->begin_transaction());
  shop->produce("orders", 0, 0, order.data(), order.size(), nullptr, 0, 0, nullptr);
  ASSERT_FALSE(shop->commit_transaction(-1));
}
INSTANTIATE_TEST_SUITE_P(, Shop, testing::Range(0, 10));
"""


def compare(program, name, suite, only_first):
    command = ["--", program, "serve", "--topic=orders", "--", *suite]
    search = [program, "test", "--faults", "--jobs=1", "--json", *command]
    runs = len(json.loads(subprocess.run([*search, only_first], capture_output=True, check=True).stdout)["runs"])
    alone_s = statistics.median(measure([program, "test", *command, only_first])[1] for _ in range(5))
    (_, one_s, one_mib, _), (_, ten_s, ten_mib, code) = measure([*search, only_first]), measure(search)
    assert code == 0, f"the search of {name} has ended with {code}"
    print(f"{name}: a whole search takes {1000 * one_s / runs:.0f} ms of CPU time for each of {runs} runs, which is "
          f"{one_s / runs / alone_s:.2f} times the test alone (limit 1.2)")
    print(f"{name}: ten tests take {ten_s / one_s:.1f} times the CPU time (limit 12), and "
          f"{ten_mib / one_mib:.2f} times the memory (limit 2)")


def main():
    if len(sys.argv) != 2:
        sys.exit(__doc__)
    program = str(Path(sys.argv[1]).resolve())
    ctypes.CDLL(None).prctl(PR_SET_CHILD_SUBREAPER, 1)
    with tempfile.TemporaryDirectory() as folder, contextlib.chdir(folder):
        Path("test_shop.py").write_text(PYTHON)
        Path("shop.cc").write_text(CPP)
        subprocess.run(["c++", "shop.cc", "-o", "shop", "-lgtest_main", "-lgtest", "-lrdkafka++"], check=True)
        compare(program, "GoogleTest", ["./shop"], "--gtest_filter=*/0")
        compare(program, "pytest", [sys.executable, "-m", "pytest"], "test_shop.py::test_order[0]")


if __name__ == "__main__":
    main()
