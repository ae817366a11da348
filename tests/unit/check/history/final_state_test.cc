// The history checker compares what both protocols end with, and what a reset has left.
#include <cstdint>
#include <string>

#include "tests/catch.h"
#include "tests/unit/check/history/history_builder.h"

namespace wt::clients {
namespace {

// A subscription that has drained a compacted topic. Entry ids equal offsets here.
struct SubscribedLog : test::HistoryBuilder {
  static constexpr std::uint32_t kSubscriber = 7;

  explicit SubscribedLog(bool reads_compacted) {
    history.clients.push_back({"subscriber", false, true});
    history.clients.back().subscription = {"t", "s", History::Subscription::Order::whole, true,
                                           reads_compacted};
    audit.log_kind = Audit::LogKind::shared;
    audit.acknowledged[{"s", place}] = 2;
  }
  History::Delivery& deliver(std::int64_t entry, const std::string& value) {
    const History::Moment asked = ++history.last;
    history.deliveries.push_back({kSubscriber, place, {entry, 0}, "k", value, asked, ++history.last});
    history.deliveries.back().by_owner = true;
    history.deliveries.back().own_key = "k";
    return history.deliveries.back();
  }
};

TEST_CASE("a subscription that has received a value must receive its tombstone before that expires") {
  SubscribedLog log(GENERATE(false, true));
  log.write("k", "old", 0);
  log.write("k", "", 1);
  CHECK(log.kinds().empty());
  log.deliver(0, "old");
  CHECK(log.kinds() == "stale");
  SECTION("it receives the tombstone") {
    log.deliver(1, "");
  }
  SECTION("the tombstone was deleted with the start of the log") {
    log.audit.log_starts[log.place] = 2;
  }
  SECTION("the tombstone came after the subscription was drained") {
    log.audit.acknowledged[{"s", log.place}] = 1;
  }
  CHECK(log.kinds().empty());
}

TEST_CASE("only a compacted read may lose a tombstone to a compaction, and only to one after it subscribed") {
  const bool reads_compacted = GENERATE(false, true);
  SubscribedLog log(reads_compacted);
  log.write("k", "old", 0);
  log.write("k", "", 1);
  log.audit.copies_change_until["t"] = ++log.history.last;
  log.deliver(0, "old");
  CHECK(log.kinds() == "stale");
  log.audit.copies_change_until["t"] = ++log.history.last;
  CHECK(log.kinds() == (reads_compacted ? "" : "stale"));
}

TEST_CASE("a Kafka tombstone need not delete a Pulsar message from a compacted read") {
  const bool reads_compacted = GENERATE(false, true);
  SubscribedLog log(reads_compacted);
  log.write("k", "old", 0, log.kPulsar).id = {0, 0};
  log.write("k", "", 1);
  log.deliver(0, "old");
  log.read(log.kAudit, 0, "old");
  log.read(log.kAudit, 1, "");
  CHECK(log.kinds() == (reads_compacted ? "" : "stale undelivered"));
}

TEST_CASE("a compacted read must end with the last value that a Kafka producer wrote") {
  SubscribedLog log(true);
  log.write("k", "old", 0);
  log.write("k", "new", 1);
  log.read(log.kAudit, 1, "new");
  log.deliver(0, "old");
  CHECK(log.kinds() == "stale");
  log.deliver(1, "new");
  CHECK(log.kinds().empty());
}

TEST_CASE("a record that was acknowledged before a reset is gone after it, except for a late copy") {
  SubscribedLog log(true);
  log.audit.compacted.clear();
  log.audit.acknowledged.clear();
  log.audit.committed.clear();
  log.audit.all = "all";
  log.audit.log_starts[log.place] = 1;
  log.write("k", "old", 0, log.kPlain).id = {0, 0};
  log.audit.resets.push_back({log.history.last + 1, log.history.last + 2});
  log.history.last += 2;
  log.read(log.kAuditOfAll, 1, "old");
  CHECK(log.kinds().empty());
  SECTION("in the log") {
    log.read(log.kAuditOfAll, 0, "old", 1);
  }
  SECTION("in a compacted copy") {
    log.deliver(0, "old");
  }
  CHECK(log.kinds() == "uncleared");
}

}  // namespace
}  // namespace wt::clients
