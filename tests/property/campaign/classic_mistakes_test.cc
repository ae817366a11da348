// Mistakes that public reports describe, each beside its corrected twin. A campaign must tell them apart.
#include <algorithm>
#include <chrono>
#include <cstdint>
#include <functional>
#include <set>
#include <string>
#include <vector>

#include "tests/catch.h"
#include "wavetank/campaign.h"

namespace classic_mistakes_test {
namespace {

namespace sim = wavetank::sim;
using std::chrono::seconds;

enum class Version : std::uint8_t { mistaken, corrected };

// A marker follows the response to its commit, and an abandoned transaction must time out.
void settle(sim::Run& run) {
  run.heal();
  run.cluster().advance(seconds(35));
}

void expect_copies(sim::Run& run, const std::string& topic, const std::string& value) {
  const auto copies = std::ranges::count(run.records(topic), value, &sim::Record::value);
  run.expect(copies <= 1, "twice", value);
  run.expect(copies >= 1, "lost", value);
}

void deduplicate(sim::Run& run) {
  run.cluster().execute(R"({"do":"pulsar_admin_request","method":"POST","body":"true",)"
                        R"("path":"/admin/v2/namespaces/public/default/deduplication"})");
}

// apache/kafka 8052: a commit that has timed out is treated as aborted.
void kafka_commit_taken_for_abort(sim::Run& run, Version version) {
  const auto book = [&run] {
    sim::Producer books(run, "books");
    return books.begin() && books.send("out", "entry") && books.commit();
  };
  const bool is_booked = book();
  settle(run);
  if (!is_booked && (version == Version::mistaken || run.records("out").empty())) run.expect(book(), "stuck");
  settle(run);
  expect_copies(run, "out", "entry");
}

// apache/pulsar 19629: the same on Pulsar.
void pulsar_commit_taken_for_abort(sim::Run& run, Version version) {
  const auto book = [&run] {
    sim::PulsarProducer books(run, "out", {.transactional = true});
    return books.begin() && books.send("entry") && books.commit();
  };
  deduplicate(run);
  const bool is_booked = book();
  settle(run);
  sim::PulsarConsumer audit(run, "out", "audit");
  std::size_t copies = audit.poll().size();
  if (!is_booked && (version == Version::mistaken || copies == 0)) run.expect(book(), "stuck");
  settle(run);
  copies += audit.poll().size();
  run.expect(copies <= 1, "twice");
  run.expect(copies >= 1, "lost");
}

// confluentinc/librdkafka 1476: a send that has timed out is sent again, and idempotence does not help.
void kafka_send_repeated_after_timeout(sim::Run& run, Version version) {
  sim::Producer shop(run);
  const bool is_sent = shop.send("out", "order").has_value();
  settle(run);
  if (!is_sent && (version == Version::mistaken || run.records("out").empty()))
    run.expect(shop.send("out", "order").has_value(), "stuck");
  expect_copies(run, "out", "order");
}

// streamnative/pulsar-rs 358: the same on Pulsar, where the second send gets a new sequence id.
void pulsar_send_repeated_after_timeout(sim::Run& run, Version version) {
  deduplicate(run);
  sim::PulsarProducer shop(run, "out");
  const bool is_sent = shop.send("order").has_value();
  settle(run);
  if (!is_sent && (version == Version::mistaken || run.records("out").empty()))
    run.expect(sim::PulsarProducer(run, "out").send("order").has_value(), "stuck");
  expect_copies(run, "out", "order");
}

// An instance of a service works until it fails or dies, and the one after the faults must finish. It dies
// where the function that it is given returns true.
void restart_once(sim::Run& run, const std::function<void(const std::function<bool()>& dies)>& instance) {
  run.cluster().write("in", {{"order"}});
  instance([&run] { return run.fault("dies"); });
  settle(run);
  instance([] { return false; });
  settle(run);
}

// confluentinc/librdkafka 1122: the offset is committed before its record is processed.
void offset_committed_first(sim::Run& run, Version version) {
  bool is_processed = false;
  restart_once(run, [&](const auto& dies) {
    sim::Consumer input(run, "relay", {"in"});
    const bool has_order = !input.poll().empty();
    if (version == Version::mistaken) input.commit();
    if (dies()) return;
    is_processed = is_processed || has_order;
    input.commit();
  });
  run.expect(is_processed, "lost");
}

// robinhood/faust 75: the offset is committed although the send of the output has failed.
void offset_committed_after_failed_send(sim::Run& run, Version version) {
  restart_once(run, [&](const auto& /*dies*/) {
    sim::Consumer input(run, "relay", {"in"});
    sim::Producer output(run);
    for (const sim::Record& order : input.poll()) {
      if (!output.send("out", order.value) && version == Version::corrected) return;
    }
    input.commit();
  });
  run.expect(!run.records("out").empty(), "lost");
}

// confluentinc/librdkafka 2605: a transaction commits the offset of its record, and not the next one.
void offset_one_too_low(sim::Run& run, Version version) {
  run.cluster().write("in", {{"order"}});
  const auto relay = [&] {
    sim::Producer output(run, "relay");
    const std::vector<sim::Record> orders = sim::Consumer(run, "relay", {"in"}).poll();
    if (orders.empty()) return false;
    const std::int64_t next = orders[0].offset + (version == Version::corrected ? 1 : 0);
    return output.begin() && output.send("out", "order") && output.send_offset("relay", "in", 0, next) &&
           output.commit() && !run.fault("dies after the commit");
  };
  const bool is_done = relay();
  settle(run);
  if (!is_done) relay();
  settle(run);
  expect_copies(run, "out", "order");
}

// IBMStreams/streamsx.kafka 192: a consumer has the clients' default isolation level.
void aborted_record_read(sim::Run& run, Version version) {
  sim::Producer shop(run, "shop");
  if (!(shop.begin() && shop.send("out", "order") && !run.fault("cancels") && shop.commit())) shop.abort();
  settle(run);
  const auto level = version == Version::mistaken ? sim::IsolationLevel::read_uncommitted
                                                  : sim::IsolationLevel::read_committed;
  sim::Consumer warehouse(run, "warehouse", {"out"}, {.isolation_level = level});
  run.expect(warehouse.poll().size() == run.records("out").size(), "cancelled");
}

// Graylog2/graylog2-server 9670: a Pulsar producer sends again after a reconnect, without deduplication.
void pulsar_without_deduplication(sim::Run& run, Version version) {
  if (version == Version::corrected) deduplicate(run);
  const bool is_sent = sim::PulsarProducer(run, "out").send("order").has_value();
  settle(run);
  if (is_sent) expect_copies(run, "out", "order");
}

// apache/pulsar 7683: a message counts as acknowledged before that has succeeded, and its redelivery is
// dropped.
void pulsar_acknowledgement_assumed(sim::Run& run, Version version) {
  std::set<std::int64_t> acknowledged;
  restart_once(run, [&](const auto& /*dies*/) {
    sim::PulsarConsumer audit(run, "in", "audit");
    for (const sim::Record& message : audit.poll()) {
      if (acknowledged.insert(message.entry).second || version == Version::corrected) audit.acknowledge();
    }
  });
  run.expect(sim::PulsarConsumer(run, "in", "audit").poll().empty(), "backlog");
}

struct Mistake {
  std::string name;
  void (*program)(sim::Run&, Version);
  std::string check;
  bool needs_failure_with_effect = false;
};

std::vector<Mistake> mistakes() {
  return {{"kafka_commit_taken_for_abort", kafka_commit_taken_for_abort, "twice", true},
          {"pulsar_commit_taken_for_abort", pulsar_commit_taken_for_abort, "twice", true},
          {"kafka_send_repeated_after_timeout", kafka_send_repeated_after_timeout, "twice", true},
          {"pulsar_send_repeated_after_timeout", pulsar_send_repeated_after_timeout, "twice", true},
          {"offset_committed_first", offset_committed_first, "lost"},
          {"offset_committed_after_failed_send", offset_committed_after_failed_send, "lost"},
          {"offset_one_too_low", offset_one_too_low, "twice"},
          {"aborted_record_read", aborted_record_read, "cancelled"},
          {"pulsar_without_deduplication", pulsar_without_deduplication, "twice"},
          {"pulsar_acknowledgement_assumed", pulsar_acknowledgement_assumed, "backlog"}};
}

sim::Campaign campaign_with_topics() {
  sim::Campaign campaign{.explain = false, .print_progress = false};
  campaign.cluster.topics = {{"in", {}}, {"out", {}}};
  campaign.cluster.broker_configs = {{"offsets.topic.num.partitions", "1"},
                                     {"transaction.state.log.num.partitions", "1"}};
  return campaign;
}

std::function<void(sim::Run&)> program_of(const Mistake& mistake, Version version) {
  return [program = mistake.program, version](sim::Run& run) { program(run, version); };
}

// Returns the result of the first of a hundred drawn lists that fails, or of the last.
sim::Result draw_lists(const std::function<void(sim::Run&)>& program) {
  const sim::Campaign campaign = campaign_with_topics();
  const std::vector<sim::Fault> candidates = campaign.faults(program);
  sim::Result result;
  for (std::uint64_t seed = 0; seed < 100 && result.ok(); ++seed)
    result = campaign.run_with(program, sim::draw_faults(candidates, seed, 8));
  return result;
}

bool has_failure_with_effect(const sim::Result& result) {
  return std::ranges::any_of(result.coverage.calls, [](const sim::Coverage::Call& call) {
    return call.runs.contains(sim::Coverage::Outcome::failure_with_effect) ||
           call.runs.contains(sim::Coverage::Outcome::failure_with_unknown_effect);
  });
}

}  // namespace

TEST_CASE("A campaign finds each classic mistake, and passes its corrected twin", "[long]") {
  const sim::Campaign campaign = campaign_with_topics();
  for (const Mistake& mistake : mistakes()) {
    CAPTURE(mistake.name);
    const sim::Result corrected = campaign.run(program_of(mistake, Version::corrected));
    INFO(corrected.report());
    CHECK(corrected.ok());
    const sim::Result mistaken = campaign.run(program_of(mistake, Version::mistaken));
    INFO(mistaken.report());
    REQUIRE(mistaken.failures.size() == 1);
    const sim::Failure& failure = mistaken.failures.front();
    CHECK(failure.check == mistake.check);
    CHECK(failure.injected.size() == 1);
    if (mistake.needs_failure_with_effect)
      CHECK(has_failure_with_effect(
          campaign.run_with(program_of(mistake, Version::mistaken), failure.injected)));
  }
}

TEST_CASE("A hundred drawn lists find each classic mistake, and pass its corrected twin", "[merge]") {
  for (const Mistake& mistake : mistakes()) {
    CAPTURE(mistake.name);
    const sim::Result corrected = draw_lists(program_of(mistake, Version::corrected));
    INFO(corrected.report());
    CHECK(corrected.ok());
    const sim::Result mistaken = draw_lists(program_of(mistake, Version::mistaken));
    CHECK((mistaken.ok() ? "none" : mistaken.failures.front().check) == mistake.check);
  }
}

}  // namespace classic_mistakes_test
