// One transactional id, used by instances that come one after the other, by late requests and by time-outs.
//
// The model knows which transaction each request was meant for. From version 2 on no request ever touches
// another one, and in both versions no instance ever hears of a success once its successor has been told its
// epoch.
#include <rapidcheck.h>

#include "sim/kafka/transactions/records.h"
#include "tests/catch.h"
#include "tests/unit/kafka_transactions/plans.h"

namespace wt::kafka::transaction_property_test {
namespace {

using test::PlannedId;

struct Instance {
  ProducerIdentity producer;
  bool open = false;
  int transaction = 0;  // unique in a run
};

// An end that is on its way, possibly for long.
struct Late {
  ProducerIdentity producer;
  bool commit = false;
  int transaction = 0;
};

class World {
 public:
  explicit World(std::int16_t version) : version_(version) {
    id_.context.cluster_version = version;
    // Rotation is never far away.
    id_.context.first_epoch = static_cast<std::int16_t>(kMaxProducerEpoch - *rc::gen::inRange(1, 12));
  }

  void step() {
    ++id_.context.now_ms;
    const Transaction before = id_.entry.now;
    switch (*rc::gen::inRange(0, 9)) {
      case 0:
        init();
        break;
      case 1:
      case 2:
        add();
        break;
      case 3:
      case 4:
        end();
        break;
      case 5:
        deliver_late();
        break;
      case 6:
        if (id_.used && before.state == TransactionState::ongoing) id_.time_out();
        break;
      default:
        if (id_.used && is_preparing(before.state)) id_.complete();
    }
    check(before);
  }

 private:
  void init() {
    const TransactionPlan plan = id_.init();
    if (plan.code != ErrorCode::kNone) return;
    for (const ProducerIdentity& old : told_) RC_ASSERT(!(old == plan.producer));
    told_.push_back(plan.producer);
    current_ = Instance{plan.producer, false, ++transactions_};
  }
  void add() {
    if (!current_) return;
    const TransactionPlan plan = id_.add(current_->producer, *rc::gen::inRange(0, 3), version_);
    if (plan.code != ErrorCode::kNone) return;
    if (!current_->open) coordinators_ = current_->transaction;
    current_->open = true;
  }
  void end() {
    if (!current_ || !current_->open) return;
    const Late request{current_->producer, *rc::gen::arbitrary<bool>(), current_->transaction};
    late_.push_back(request);
    const TransactionPlan plan = id_.end(request.producer, request.commit, version_);
    if (plan.code != ErrorCode::kNone) return;
    if (version_ == test::kRaising) {
      current_->producer = plan.producer;
      told_.push_back(plan.producer);
    }
    current_->open = false;
    current_->transaction = ++transactions_;
  }
  void deliver_late() {
    if (late_.empty()) return;
    const Late& request = late_[*rc::gen::inRange<std::size_t>(0, late_.size())];
    const bool was_open = id_.entry.now.state == TransactionState::ongoing;
    const TransactionPlan plan = id_.end(request.producer, request.commit, version_);
    if (version_ == test::kRaising && plan.next && was_open) RC_ASSERT(request.transaction == coordinators_);
    if (plan.next && current_ && current_->open) current_->open = false;
  }
  // The record says it all, but for the epoch before the last raise; a pair never goes back.
  void check(const Transaction& before) {
    if (!id_.used) return;
    const Transaction& now = id_.entry.now;
    Transaction read = *from_log_value(to_log_value(now, true));
    read.last_producer_epoch = now.last_producer_epoch;
    RC_ASSERT(read == now);
    if (before.producer.id == now.producer.id) RC_ASSERT(before.producer.epoch <= now.producer.epoch);
    RC_ASSERT(before.producer.id <= now.producer.id);
    if (now.state == TransactionState::ongoing) RC_ASSERT(!now.partitions.empty());
    if (now.state != TransactionState::ongoing && !is_preparing(now.state)) RC_ASSERT(now.partitions.empty());
  }

  const std::int16_t version_;
  PlannedId id_;
  std::optional<Instance> current_;
  std::vector<ProducerIdentity> told_;
  std::vector<Late> late_;
  int transactions_ = 0;
  int coordinators_ = 0;  // the transaction that the coordinator has open, or had
};

void run(std::int16_t version) {
  World world(version);
  const int steps = *rc::gen::inRange(1, 80);
  for (int i = 0; i < steps; ++i) world.step();
}

TEST_CASE("classic transactions: records are complete, and identities are told once") {
  const bool held = rc::check([] { run(test::kClassic); });
  REQUIRE(held);
}

TEST_CASE("transactions of version 2: no late request touches another transaction") {
  const bool held = rc::check([] { run(test::kRaising); });
  REQUIRE(held);
}

}  // namespace
}  // namespace wt::kafka::transaction_property_test
