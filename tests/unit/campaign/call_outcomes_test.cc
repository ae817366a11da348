// Every call of a simulated client has a row in the table, and a campaign reaches each outcome of that row.
#include <algorithm>
#include <cstdint>
#include <fstream>
#include <functional>
#include <map>
#include <regex>
#include <set>
#include <sstream>
#include <string>
#include <vector>

#include "harness/campaign/call_table.h"
#include "tests/catch.h"
#include "wavetank/campaign.h"

namespace call_outcomes_test {
namespace {

namespace sim = wavetank::sim;
namespace calls = wt::harness::calls;
using calls::Call;
using Outcome = sim::Coverage::Outcome;
using Program = std::function<void(sim::Run&)>;

void commit_kafka(sim::Run& run) {
  sim::Producer shop(run, "shop");
  if (shop.begin() && shop.send("orders", "tea") && shop.send_offset("billing", "orders", 0, 1))
    shop.commit();
}

void abort_kafka(sim::Run& run) {
  sim::Producer shop(run, "shop");
  if (shop.begin() && shop.send("orders", "tea")) shop.abort();
}

void consume(sim::Run& run) {
  run.cluster().write("orders", {{"tea"}});
  sim::Consumer billing(run, "billing", {"orders"});
  if (billing.try_poll()) billing.commit();
}

void share(sim::Run& run) {
  run.cluster().write("orders", {{"tea"}});
  sim::ShareConsumer worker(run, "workers", {"orders"});
  if (worker.try_poll()) worker.acknowledge();
}

void end_pulsar(sim::Run& run, bool commits) {
  sim::PulsarProducer shop(run, "orders", {.transactional = true});
  if (shop.begin() && shop.send("tea")) commits ? shop.commit() : shop.abort();
}

void subscribe(sim::Run& run, bool acknowledges) {
  run.cluster().write("orders", {{"tea"}});
  sim::PulsarConsumer audit(run, "orders", "audit");
  if (audit.try_poll()) acknowledges ? audit.acknowledge() : audit.negative_acknowledge();
}

struct Sample {
  Program program;  // It makes each of these calls once.
  std::vector<Call> calls;
};

std::vector<Sample> samples() {
  using enum Call;
  return {
      {[](sim::Run& run) { sim::Producer(run).send("orders", "tea"); }, {new_producer, send}},
      {commit_kafka, {new_transactional_producer, begin, send, send_offset, commit}},
      {abort_kafka, {abort}},
      {consume, {new_consumer, poll, commit_offsets}},
      {share, {new_share_consumer, share_poll, share_acknowledge}},
      {[](sim::Run& run) { sim::PulsarProducer(run, "orders").send("tea"); },
       {new_pulsar_producer, pulsar_send}},
      {[](sim::Run& run) { end_pulsar(run, true); }, {pulsar_begin, pulsar_send, pulsar_commit}},
      {[](sim::Run& run) { end_pulsar(run, false); }, {pulsar_abort}},
      {[](sim::Run& run) { subscribe(run, true); }, {new_pulsar_consumer, pulsar_poll, pulsar_acknowledge}},
      {[](sim::Run& run) { subscribe(run, false); }, {pulsar_negative_acknowledge}},
  };
}

sim::Campaign quick_campaign(wavetank::LogKind log_kind = wavetank::LogKind::shared) {
  sim::Campaign campaign{.explain = false, .print_progress = false};
  campaign.cluster.log_kind = log_kind;
  campaign.cluster.topics["orders"] = {};
  campaign.cluster.broker_configs = {{"offsets.topic.num.partitions", "1"},
                                     {"transaction.state.log.num.partitions", "1"},
                                     {"share.coordinator.state.topic.num.partitions", "1"}};
  return campaign;
}

std::string name_of(const calls::CallRow& row) {
  return std::string(row.client) + "::" + std::string(row.function) + (row.variant.empty() ? "" : " ") +
         std::string(row.variant);
}

using Outcomes = std::set<std::pair<std::string, Outcome>>;

Outcomes possible_outcomes(const std::vector<Call>& made) {
  Outcomes all;
  for (const Call call : made) {
    const calls::CallRow& row = calls::row_of(call);
    all.emplace(name_of(row), Outcome::success);
    if (row.can_fail()) all.emplace(name_of(row), Outcome::failure_without_effect);
    if (row.can_fail_with_effect()) all.emplace(name_of(row), Outcome::failure_with_effect);
  }
  return all;
}

void cross_off(const sim::Result& result, Outcomes& left) {
  INFO(result.report());
  REQUIRE(result.ok());
  for (const sim::Coverage::Call& call : result.coverage.calls) {
    for (const auto& [outcome, runs] : call.runs) left.erase({call.client + "::" + call.name, outcome});
  }
}

std::string listed(const Outcomes& outcomes) {
  std::string text;
  for (const auto& [call, outcome] : outcomes)
    text += call + " " + std::to_string(static_cast<int>(outcome)) + "; ";
  return text;
}

bool is_served(const Sample& sample, wavetank::LogKind log_kind) {
  return log_kind == wavetank::LogKind::shared ||
         calls::row_of(sample.calls[0]).server == calls::Server::kafka;
}

// Returns "Client::function" for each public function of the classes that derive from SimulatedClient.
std::set<std::string> declared_calls() {
  const std::regex client_class(R"(class WAVETANK_API (\w+) : public SimulatedClient \{)");
  const std::regex declaration(R"(  (?:[^ /:~}][^(=]* )?(\w+)\(.*)");
  std::ifstream header(WT_SOURCE_DIR "/include/wavetank/campaign.h");
  std::set<std::string> declared;
  std::string client;
  std::smatch match;
  for (std::string line; std::getline(header, line);) {
    if (std::regex_match(line, match, client_class)) client = match[1];
    if (line == "};" || line == " private:") client.clear();
    if (!client.empty() && std::regex_match(line, match, declaration))
      declared.insert(client + "::" + match[1].str());
  }
  return declared;
}

}  // namespace

TEST_CASE("The table has each call that the header declares, and a sample makes each") {
  std::set<std::string> listed_calls;
  std::set<Call> sampled;
  for (const Sample& sample : samples()) sampled.insert(sample.calls.begin(), sample.calls.end());
  for (const calls::CallRow& row : calls::kCalls) {
    CAPTURE(name_of(row));
    CHECK(sampled.contains(row.call));
    for (const std::string_view function : {row.function, row.synonym}) {
      if (!function.empty()) listed_calls.insert(std::string(row.client) + "::" + std::string(function));
    }
  }
  CHECK(declared_calls() == listed_calls);
}

TEST_CASE("The manual has the table of calls") {
  std::string table;
  for (const calls::CallRow& row : calls::kCalls) {
    const auto cell = [](std::string_view reason) {
      return reason.empty() ? "Yes" : "No. " + std::string(reason);
    };
    table += "| `" + std::string(row.client) + "::" + std::string(row.function) +
             (row.variant.empty() ? "`" : "` ") + std::string(row.variant) + " | " +
             std::string(row.request.empty() ? "None" : row.request) + " | " + cell(row.no_failure) + " | " +
             (row.can_fail() ? cell(row.no_failure_with_effect) : "No") + " |\n";
  }
  std::ostringstream page;
  page << std::ifstream(WT_SOURCE_DIR "/docs/reference/campaigns.md").rdbuf();
  CHECK_THAT(page.str(), Catch::Contains("---|\n" + table + "\n"));
}

TEST_CASE("A campaign reaches every outcome of every call, on each log kind that serves its client",
          "[merge]") {
  const auto log_kind = GENERATE(wavetank::LogKind::shared, wavetank::LogKind::replicated);
  CAPTURE(log_kind);
  for (const Sample& sample : samples()) {
    if (!is_served(sample, log_kind)) continue;
    sim::Campaign campaign = quick_campaign(log_kind);
    campaign.without = {"cluster:"};
    Outcomes left = possible_outcomes(sample.calls);
    cross_off(campaign.run(sample.program), left);
    CHECK(listed(left) == "");
  }
}

TEST_CASE("A hundred drawn lists reach every outcome of every call", "[merge]") {
  const auto log_kind = GENERATE(wavetank::LogKind::shared, wavetank::LogKind::replicated);
  CAPTURE(log_kind);
  for (const Sample& sample : samples()) {
    if (!is_served(sample, log_kind)) continue;
    const sim::Campaign campaign = quick_campaign(log_kind);
    const std::vector<sim::Fault> candidates = campaign.faults(sample.program);
    Outcomes left = possible_outcomes(sample.calls);
    for (std::uint64_t seed = 0; seed < 100 && !left.empty(); ++seed)
      cross_off(campaign.run_with(sample.program, sim::draw_faults(candidates, seed, 8)), left);
    CHECK(listed(left) == "");
  }
}

TEST_CASE("The outcome that a run reports for a failed call agrees with the cluster's state") {
  struct Case {
    std::string call;
    Program program;
    std::function<bool(sim::Run&)> has_effect;
  };
  const auto is_stored = [](sim::Run& run) { return !run.records("orders").empty(); };
  const std::vector<Case> cases = {
      {"Producer::send", [](sim::Run& run) { sim::Producer(run).send("orders", "tea"); }, is_stored},
      {"Producer::commit", commit_kafka, is_stored},
      {"Consumer::commit", consume,
       [](sim::Run& run) {
         return run.cluster().group("billing").lag() == 0 && !run.cluster().group("billing").offsets.empty();
       }},
      {"ShareConsumer::poll", share,
       [](sim::Run& run) {
         return sim::ShareConsumer(run, "workers", {"orders"}).poll().at(0).delivery_count == 2;
       }},
      {"ShareConsumer::acknowledge", share,
       [](sim::Run& run) { return sim::ShareConsumer(run, "workers", {"orders"}).poll().empty(); }},
      {"PulsarProducer::send", [](sim::Run& run) { sim::PulsarProducer(run, "orders").send("tea"); },
       is_stored},
      {"PulsarProducer::commit", [](sim::Run& run) { end_pulsar(run, true); },
       [](sim::Run& run) { return !sim::PulsarConsumer(run, "orders", "audit").poll().empty(); }},
      {"PulsarConsumer::acknowledge", [](sim::Run& run) { subscribe(run, true); },
       [](sim::Run& run) { return sim::PulsarConsumer(run, "orders", "audit").poll().empty(); }},
  };
  const bool is_lost_response = GENERATE(false, true);
  for (const Case& one : cases) {
    CAPTURE(one.call, is_lost_response);
    const sim::Fault outage{(is_lost_response ? "outage: lose responses to " : "outage: lose requests of ") +
                            one.call};
    const auto program = [&](sim::Run& run) {
      one.program(run);
      run.heal();
      run.cluster().advance(std::chrono::seconds(1));
      run.expect(one.has_effect(run) == is_lost_response, "effect");
    };
    const sim::Result result = quick_campaign().run_with(program, {outage});
    Outcomes left = {
        {one.call, is_lost_response ? Outcome::failure_with_effect : Outcome::failure_without_effect}};
    cross_off(result, left);
    CHECK(listed(left) == "");
    CHECK(result.unreached.empty());
  }
}

TEST_CASE("A commit that aborts a spoilt Pulsar transaction has failed without its effect") {
  const auto program = [](sim::Run& run) {
    sim::PulsarProducer shop(run, "orders", {.transactional = true});
    run.expect(shop.begin() && !shop.send("tea") && !shop.commit(), "spoilt");
  };
  Outcomes left = {{"PulsarProducer::commit", Outcome::failure_without_effect}};
  cross_off(quick_campaign().run_with(program, {{"outage: lose responses to PulsarProducer::send"}}), left);
  CHECK(listed(left) == "");
}

TEST_CASE("The effect of a call is unknown if its broker has died over it") {
  const auto program = [](sim::Run& run) {
    const std::chrono::milliseconds timeout(300);
    sim::Producer shop(run, {.request_timeout = timeout, .delivery_timeout = timeout});
    shop.send("orders", "first");
    run.cluster().on("append.head.committed").once().pause();
    run.expect(!shop.send("orders", "second"), "fails");
    run.cluster().crash(run.cluster().partition("orders", 0).leader);
  };
  Outcomes left = {{"Producer::send", Outcome::failure_with_unknown_effect}};
  cross_off(quick_campaign().run_with(program, {}), left);
  CHECK(listed(left) == "");
}

}  // namespace call_outcomes_test
