// embed_calls: an embedded cluster for crowds.py, which loads it over sockets and measures its methods.
// It prints its addresses and the names of the methods as one JSON line. Then it calls the method that each
// line of its input names, and repeats that line when the call has returned.
#include <chrono>
#include <functional>
#include <iostream>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

#include "wavetank/cluster.h"

namespace {

using Calls = std::vector<std::pair<std::string, std::function<void()>>>;

// Those that change the cluster come last.
Calls calls_of(wavetank::Cluster& cluster) {
  const auto each_group = [&cluster] {
    for (const std::string& id : cluster.groups()) cluster.group(id);
  };
  const auto each_partition = [&cluster] {
    for (const wavetank::TopicRecord& record : cluster.records("orders"))
      cluster.partition("orders", record.partition);
  };
  return {
      {"topics", [&cluster] { cluster.topics(); }},
      {"records", [&cluster] { cluster.records("orders"); }},
      {"each_partition", each_partition},
      {"each_group", each_group},
      {"subscriptions", [&cluster] { cluster.subscriptions("orders"); }},
      {"transactions", [&cluster] { cluster.transactions(); }},
      {"requests", [&cluster] { cluster.requests(); }},
      {"incidents", [&cluster] { cluster.incidents(); }},
      {"warnings", [&cluster] { cluster.warnings(); }},
      {"refusals", [&cluster] { cluster.refusals(); }},
      {"diagnosis", [&cluster] { cluster.diagnosis(); }},
      {"waiting_report", [&cluster] { cluster.waiting_report(); }},
      {"timeline", [&cluster] { cluster.timeline(); }},
      {"judge", [&cluster] { std::ignore = cluster.judge(); }},
      {"advance", [&cluster] { cluster.advance(std::chrono::seconds(10)); }},
      {"clear", [&cluster] { cluster.clear("orders"); }},
      {"reset", [&cluster] { cluster.reset(); }},
  };
}

void serve() {
  wavetank::Cluster cluster({.brokers = 1,
                             .clock = wavetank::Clock::frozen,
                             .broker_configs = {{"group.initial.rebalance.delay.ms", "0"}}});
  const Calls calls = calls_of(cluster);
  std::cout << R"({"kafka":")" << cluster.kafka_bootstrap() << R"(","control":")" << cluster.page_url()
            << R"(","calls":")";
  for (const auto& [name, call] : calls) std::cout << name << ' ';
  std::cout << "\"}\n" << std::flush;
  for (std::string line; std::getline(std::cin, line);) {
    for (const auto& [name, call] : calls) {
      if (name == line) call();
    }
    std::cout << line << '\n' << std::flush;
  }
}

}  // namespace

int main() {
  try {
    serve();
    return 0;
  } catch (const std::exception& error) {
    std::cerr << "embed_calls: " << error.what() << '\n';
    return 1;
  }
}
