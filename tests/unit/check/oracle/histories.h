// Writes the histories of small applications by hand.
#pragma once

#include <map>
#include <stdexcept>
#include <string>

#include "harness/check/oracle/oracle.h"

namespace wt::harness::oracle::test {

inline constexpr int kTest = 10;
inline constexpr int kService = 20;
inline constexpr int kReplacement = 21;

// Every client has the same id, and every topic has one partition.
struct Script {
  History history;
  std::map<std::string, std::int64_t> ends;

  Script() {
    history.processes[kTest].arguments = {"python3", "orders_flow.py"};
    history.processes[kService].arguments = {"python3", "-u", "/app/tests/billing.py"};
    history.processes[kService].declared_main = kService;
  }

  ClientRequest& request(int pid, const std::string& api, const std::string& topic) {
    ClientRequest& added = history.requests.emplace_back();
    added.time_ns = history.end_ns += kMillisecond_ns;
    added.pid = pid;
    added.api = api;
    added.client_id = "rdkafka";
    added.topics = {topic};
    added.partitions = {{topic, 0}};
    added.handled = true;
    return added;
  }
  WrittenRecord& write(int pid, const std::string& topic, const std::string& key, const std::string& value) {
    request(pid, "Produce", topic);
    WrittenRecord& record = history.records.emplace_back();
    record.at = {topic, 0, ends[topic]++};
    record.key = key;
    record.value = value;
    record.request = history.requests.size() - 1;
    record.timestamp_ms = history.end_ns / kMillisecond_ns;
    record.idempotent = true;
    return record;
  }
  ClientRequest& read(int pid, const std::string& topic, std::int64_t offset) {
    ClientRequest& fetch = request(pid, "Fetch", topic);
    for (const WrittenRecord& record : history.records) {
      if (record.at == RecordPosition{topic, 0, offset})
        history.deliveries.push_back(
            {record.at, record.key, history.requests.size() - 1, history.end_ns, history.requests.size()});
    }
    return fetch;
  }
  void fetch_at_end(int pid, const std::string& topic) {
    request(pid, "Fetch", topic);
    history.fetches_at_end.push_back({{topic, 0, ends[topic]}, history.requests.size() - 1});
  }
  OffsetCommit& commit(int pid, const std::string& topic, std::int64_t offset) {
    request(pid, "OffsetCommit", topic).group = "billing";
    OffsetCommit& added = history.commits.emplace_back();
    added.at = {topic, 0, offset};
    added.request = history.requests.size() - 1;
    return added;
  }

  void feed(const std::string& topic = "orders") {
    for (int order = 0; order < 3; ++order) write(kTest, topic, "k" + std::to_string(order), "order");
  }
  WrittenRecord& invoice(int order, int pid = kService) {
    const std::string number = std::to_string(order);
    return write(pid, "invoices", "k" + number, R"({"order":)" + number + "}");
  }
  void bill(int order, int pid = kService, const std::string& input = "orders") {
    read(pid, input, order);
    invoice(order, pid);
    commit(pid, input, order + 1);
  }
  // It kills the service, and starts the process kReplacement.
  void kill() {
    history.changes.push_back({history.end_ns, ProcessChange::Kind::killed, kService});
    history.changes.push_back({history.end_ns, ProcessChange::Kind::started, kReplacement});
    history.processes[kReplacement] = history.processes[kService];
    history.processes[kReplacement].declared_main = kReplacement;
    history.processes[kReplacement].replacement = true;
  }
  void fault() {
    ClientRequest& hit = request(kService, "Produce", "invoices");
    hit.hit = true;
    hit.handled = false;
  }
};

// The test feeds three orders, the process `pid` bills them, and the test reads the invoices.
inline History billing(int pid = kService, const std::string& input = "orders") {
  Script script;
  script.feed(input);
  for (int order = 0; order < 3; ++order) script.bill(order, pid, input);
  script.read(kTest, "invoices", 0);
  if (pid == kTest) script.history.processes.erase(kService);
  return script.history;
}

// All six runs without faults have this history.
inline Baseline baseline_of(const History& history, const Promises& promises = {}) {
  const Observation run{history};
  return measure({{run, run, run}, {run, run}, run}, promises);
}

inline Promises promised(const std::string& text) {
  Promises promises;
  if (const Status read = promises.add_text(text, "test"); !read.ok())
    throw std::invalid_argument(read.ToString());
  return promises;
}

// A failed test is named together with the note that may explain it.
inline std::string name_of(const Verdict& verdict) {
  const bool is_explained = verdict.kind == VerdictKind::test_fails && !verdict.cause.empty();
  return verdict_name(verdict.kind) + (is_explained ? ", " + verdict.cause : "");
}

inline History with_pulsar(History history) {
  for (ClientRequest& request : history.requests) {
    request.pulsar = true;
    request.api = request.writes() ? "SEND" : request.commits() ? "ACK" : "SUBSCRIBE";
  }
  return history;
}

}  // namespace wt::harness::oracle::test
