#include "harness/check/traffic/stored_entries.h"

#include <string>
#include <vector>

#include "absl/strings/str_cat.h"
#include "sim/traffic/writes.h"
#include "tests/catch.h"
#include "tests/unit/pulsar_admin/admin_sim.h"
#include "tests/unit/pulsar_transactions/transaction_sim.h"

namespace wt::harness::traffic::unread_messages_test {
namespace {

using Texts = std::vector<std::string>;

struct Watched {
  explicit Watched(cluster::Cluster& cluster) : writes(cluster.kernel()), entries(cluster, history) {}

  History history;
  wt::traffic::Writes writes;
  StoredEntries entries;
};

Texts texts_of(Watched& deleted, std::vector<WrittenRecord> kept = {}) {
  deleted.entries.add_unread(kept, "out");
  Texts texts;
  texts.reserve(kept.size());
  for (const WrittenRecord& record : kept)
    texts.push_back(std::to_string(record.at.offset) + " " + record.value.value_or(""));
  return texts;
}

TEST_CASE("the messages of a deleted ledger or topic stay known, in the order of their writes") {
  test::AdminSim sim;
  Watched deleted(sim.cluster);
  const auto write = [&sim](const std::string& text) {
    if (sim.cluster.image()->topic("out") == nullptr) sim.ask("PUT persistent/public/default/out");
    sim.run(kSecond_ns);
    auto producer = sim.client(sim.leader("out"));
    REQUIRE(sim.produce_to(producer, "out"));
    REQUIRE(sim.publish(producer, text, 0));
    sim.cluster.streams().external_reset(producer.id);
    sim.run(kSecond_ns);
  };
  write("a");
  CHECK(texts_of(deleted).empty());
  sim.ask("PUT persistent/public/default/out/unload");
  write("b");
  sim.ask("POST persistent/public/default/out/trim");
  REQUIRE(sim.cluster.partition("out", 0)->log_start == 1);
  CHECK(texts_of(deleted, {{.at = {"out", 0, 1}, .value = "b"}}) == Texts{"0 a", "1 b"});
  CHECK(texts_of(deleted, {{.at = {"out", 0, 0}, .value = "a"}}) == Texts{"0 a"});
  sim.run(5 * kMinute_ns);
  REQUIRE(sim.cluster.image()->topic("out") == nullptr);
  CHECK(texts_of(deleted) == Texts{"0 a", "1 b"});
  write("c");
  CHECK(texts_of(deleted, {{.at = {"out", 0, 0}, .value = "c"}}) == Texts{"-2 a", "-1 b", "0 c"});
}

TEST_CASE("a deleted message counts only if its transaction has committed") {
  test::PulsarTransactionSim sim;
  Watched deleted(sim.cluster);
  sim.create_topic("out");
  const auto write = [&sim](const std::string& text) {
    const pulsar::TxnId id = sim.begin().value();
    REQUIRE(!sim.add_partition(id, "out"));
    REQUIRE(sim.write("out", text, id));
    return id;
  };
  const pulsar::TxnId aborted = write("aborted");
  REQUIRE(!sim.end(write("committed"), pulsar::TxnAction::commit));
  REQUIRE(!sim.end(aborted, pulsar::TxnAction::abort));
  write("open");
  sim.do_command(R"({"do":"delete_topic","name":"out"})");
  sim.run(kSecond_ns);
  CHECK(texts_of(deleted) == Texts{"1 committed"});
}

TEST_CASE("a Pulsar transaction has committed when its decision is in the log, even without a marker") {
  test::PulsarTransactionSim sim;
  Watched watched(sim.cluster);
  sim.create_topic("out");
  const pulsar::TxnId id = sim.begin().value();
  REQUIRE(!sim.add_partition(id, "out"));
  REQUIRE(sim.write("out", "tea", id));
  CHECK(texts_of(watched).empty());
  sim.do_command(R"({"do":"add_rule","point":"append.head.before","topic":"out","action":"hold"})");
  // The successor finds the decision while it loads the log.
  if (GENERATE(false, true))
    sim.do_command(absl::StrCat(
        R"({"do":"add_rule","point":"append.head.committed","action":"crash","once":true,"topic":")",
        std::string(controller::kPulsarCoordinatorTopic), "\"}"));
  REQUIRE(sim.end(id, pulsar::TxnAction::commit));
  sim.run(20 * kSecond_ns);
  REQUIRE(sim.cluster.partition("out", 0)->hw == 1);
  CHECK(texts_of(watched) == Texts{"0 tea"});
}

}  // namespace
}  // namespace wt::harness::traffic::unread_messages_test
