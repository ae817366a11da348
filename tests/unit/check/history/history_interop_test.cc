// With interop=kop, the checker excuses an aborted read only across the protocols.
#include "tests/catch.h"
#include "tests/unit/check/history/history_builder.h"

namespace wt::clients::history_interop_test {

using test::HistoryBuilder;

struct AbortedWrite : HistoryBuilder {
  const std::uint32_t subscriber = static_cast<std::uint32_t>(history.clients.size());

  explicit AbortedWrite(std::uint32_t writer) {
    audit.compacted.clear();
    History::Client& consumer = history.clients.emplace_back();
    consumer.name = "subscriber";
    consumer.read_committed = true;
    consumer.subscription = History::Subscription{"t", "s"};
    const std::uint32_t transaction = begin_transaction();
    write("key", "tea", 0, writer).transaction = transaction;
  }
  void deliver() {
    history.deliveries.push_back({subscriber, place, {0, 0}, "key", "tea", 0, ++history.last});
  }
};

TEST_CASE("an aborted read is excused only across the protocols, and only with interop=kop") {
  const bool follows_kop = GENERATE(false, true);
  const bool by_pulsar = GENERATE(false, true);
  const bool to_pulsar = GENERATE(false, true);
  CAPTURE(follows_kop, by_pulsar, to_pulsar);
  AbortedWrite story(by_pulsar ? HistoryBuilder::kPulsar : HistoryBuilder::kIdempotent);
  story.audit.follows_kop = follows_kop;
  to_pulsar ? story.deliver() : story.read(HistoryBuilder::kMember, 0, "tea");
  CHECK(story.kinds() == (follows_kop && by_pulsar != to_pulsar ? "" : "aborted-read"));
}

TEST_CASE("with interop=kop a subscription owes Kafka's aborted records, but not Pulsar's") {
  const bool by_pulsar = GENERATE(false, true);
  AbortedWrite story(by_pulsar ? HistoryBuilder::kPulsar : HistoryBuilder::kIdempotent);
  story.audit.follows_kop = true;
  story.audit.all = "all";
  story.read(HistoryBuilder::kAuditOfAll, 0, "tea");
  if (by_pulsar) story.read(HistoryBuilder::kAudit, 0, "tea");
  story.audit.acknowledged[{"s", story.place}] = 1;
  CHECK(story.kinds() == (by_pulsar ? "" : "undelivered"));
}

}  // namespace wt::clients::history_interop_test
