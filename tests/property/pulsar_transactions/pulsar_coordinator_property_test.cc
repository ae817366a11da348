// Interleaved Pulsar transactions under faults: each one takes effect everywhere or nowhere, as its client
// was told.
#include <map>
#include <random>
#include <set>

#include "tests/catch.h"
#include "tests/property/seeds.h"
#include "tests/unit/pulsar_transactions/transaction_sim.h"

namespace pulsar_coordinator_property_test {

using namespace wt;
using namespace wt::pulsar;
using wt::test::PulsarTransactionSim;

namespace {

constexpr const char* kTxnPoints[] = {"pulsar.txn.prepared",        "pulsar.txn.appended",
                                      "pulsar.txn.markers.call",    "pulsar.txn.marker.received",
                                      "pulsar.txn.marker.appended", "pulsar.txn.acks.written",
                                      "pulsar.txn.completing",      "append.head.committed"};
constexpr int kModelTransactions = 6;

// It acknowledges the input `value`, and writes that value to both outputs.
struct ModelTransaction {
  TxnId id;
  std::string value;
  int step = 0;
  bool may_commit = false;
  bool committed = false;
};

class CoordinatorModel {
 public:
  explicit CoordinatorModel(std::uint32_t seed) : random_(seed) {
    for (const char* topic : {"in", "left", "right"}) sim_.create_topic(topic);
    for (int i = 0; i < kModelTransactions; ++i) {
      all_.emplace_back().value = "v" + std::to_string(i);
      REQUIRE(sim_.write("in", all_.back().value));
    }
  }

  void run() {
    for (int round = 0; round < 8 * kModelTransactions; ++round) {
      if (random_() % 5 == 0) add_fault();
      advance(all_[random_() % all_.size()]);
      for (const std::int32_t broker : sim_.cluster.broker_ids()) {
        if (sim_.cluster.status(broker) == cluster::BrokerStatus::down) sim_.restart_crashed();
      }
    }
    sim_.cluster.rules().remove_all();
    sim_.restart_crashed();  // Rules also strike while the brokers of the last round start.
    sim_.run(3 * kMinute_ns);
  }

  void check() {
    const PulsarTransactionSim::Texts input = sim_.consume("in", "s");
    const PulsarTransactionSim::Texts left = sim_.consume("left", "s");
    const PulsarTransactionSim::Texts right = sim_.consume("right", "s");
    for (const ModelTransaction& one : all_) {
      CAPTURE(one.value, one.step);
      const auto copies = std::ranges::count(left, one.value);
      CHECK(std::ranges::count(right, one.value) == copies);
      CHECK(std::ranges::count(input, one.value) + copies == 1);
      CHECK(copies >= (one.committed ? 1 : 0));
      CHECK(copies <= (one.may_commit ? 1 : 0));
    }
    CHECK(cluster::transactional_ids(sim_.cluster).empty());
    CHECK(sim_.finding().empty());
  }

 private:
  void add_fault() {
    FaultRule rule;
    rule.count = 1;
    rule.point = kTxnPoints[random_() % std::size(kTxnPoints)];
    rule.action = random_() % 2 == 0 ? FaultAction::crash : FaultAction::move_leader;
    if (random_() % 4 == 0) {
      rule.point = random_() % 2 == 0 ? "metadata.cas" : "pulsar.txn.markers.call";
      rule.action = FaultAction::lose_answer;
    }
    REQUIRE(sim_.cluster.rules().add(rule).ok());
  }

  // After a failed step, the transaction is left to its timeout.
  void advance(ModelTransaction& one) {
    bool done = false;
    if (one.step == 0) {
      const std::optional<TxnId> id = sim_.begin(120'000);
      if (!id) return;
      REQUIRE(issued_.insert(*id).second);
      one.id = *id;
      done = !sim_.add_subscription(*id, "in", "s") && !sim_.add_partition(*id, "left") &&
             !sim_.add_partition(*id, "right");
    } else if (one.step == 1) {
      done = sim_.write("left", one.value, one.id) && sim_.write("right", one.value, one.id);
    } else if (one.step == 2) {
      sim_.consume("in", "s", one.value, one.id);
      done = sim_.ack_confirmed;
    } else if (one.step == 3) {
      one.may_commit = random_() % 3 != 0;
      done = !sim_.end(one.id, one.may_commit ? TxnAction::commit : TxnAction::abort);
      one.committed = done && one.may_commit;
    }
    one.step = done ? one.step + 1 : -1;
  }

  std::mt19937 random_;
  PulsarTransactionSim sim_;
  std::vector<ModelTransaction> all_;
  std::set<TxnId> issued_;
};

}  // namespace

TEST_CASE("Pulsar's transactions are atomic and all end, whatever faults strike their coordinator") {
  const auto seed = static_cast<std::uint32_t>(GENERATE(from_range(wt::test::drawn_seeds(25))));
  CAPTURE(seed);
  CoordinatorModel model(seed);
  model.run();
  model.check();
}

TEST_CASE("Pulsar's transactions end after all brokers have crashed during their recovery") {
  CoordinatorModel model(4255312166);
  model.run();
  model.check();
}

}  // namespace pulsar_coordinator_property_test
