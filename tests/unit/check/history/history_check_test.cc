// The checker of histories fails where it must: each story here is right but for one thing.

#include "harness/check/history/history_check.h"
#include "tests/catch.h"

namespace wt::clients {
namespace {

constexpr std::uint32_t kWriter = 0;
constexpr std::uint32_t kReader = 1;     // of committed records
constexpr std::uint32_t kAll = 2;        // the audit …
constexpr std::uint32_t kCommitted = 3;  // … and that of committed records

// A writer that has written a, b and c, of which c was committed in a transaction, and readers that saw all.
struct Story {
  History history;
  Audit audit;

  Story() {
    history.clients = {{"writer", true, false, ""},
                       {"reader", false, true, "g"},
                       {"all", false, false, ""},
                       {"committed", false, true, ""}};
    audit.all = "all";
    audit.committed = "committed";
    audit.drained["g"][{"t", 0}] = 4;
    write("a", 0);
    write("b", 1);
    history.transactions.push_back({Fate::done, 0});
    write("c", 2, 1);
    write("d", 3, 1);
    history.transactions[0].ending = ++history.last;
    for (const std::uint32_t reader : {kReader, kAll, kCommitted}) {
      for (const char* value : {"a", "b", "c", "d"}) read(reader, value, value[0] - 'a');
    }
  }
  void write(const std::string& value, std::int64_t offset, std::uint32_t transaction = 0) {
    History::Write write;
    write.client = kWriter;
    write.place = {"t", 0};
    write.value = value;
    write.fate = Fate::done;
    write.offset = offset;
    write.transaction = transaction;
    write.begun = ++history.last;
    write.ended = ++history.last;
    history.writes.push_back(write);
  }
  void read(std::uint32_t reader, const std::string& value, std::int64_t offset) {
    history.reads.push_back({reader, 0, {"t", 0}, offset, value, ++history.last});
  }
  void forget(std::uint32_t reader, const std::string& value) {
    std::erase_if(history.reads,
                  [&](const History::Read& read) { return read.client == reader && read.value == value; });
  }
  std::vector<std::string> kinds() const {
    std::vector<std::string> out;
    for (const Anomaly& anomaly : check_history(history, audit)) out.push_back(anomaly_name(anomaly.kind));
    return out;
  }
};

// The same, and a Pulsar consumer that has no backlog in the end.
struct PulsarStory : Story {
  using Order = History::Subscription::Order;

  // It gets these values, each from a subscription anew, and acknowledges none.
  explicit PulsarStory(std::string_view values, Order order = Order::whole) {
    history.clients.push_back({"consumer", false, true, ""});
    history.clients.back().subscription = {"t", "s", order};
    audit.acknowledged[{"s", {"t", 0}}] = 4;
    for (const char value : values) {
      history.last += 3;
      history.deliveries.push_back({4,
                                    {"t", 0},
                                    {value - 'a', 0},
                                    value < 'c' ? "apple" : "pear",
                                    std::string(1, value),
                                    history.last - 2,
                                    history.last - 1});
    }
  }
  // A Pulsar producer has sent two keys twice each, and the consumer subscribed after a compaction.
  void read_compacted(std::int64_t horizon) {
    history.clients[kWriter].publishes = true;
    history.clients.back().subscription->compacted = true;
    for (History::Write& write : history.writes) {
      write.key = write.offset < 2 ? "apple" : "pear";
      write.id = {write.offset, 0};
    }
    for (History::Delivery& one : history.deliveries) one.by_owner = true;
    history.compactions.push_back({{"t", 0}, horizon, 1});
  }
};

using Kinds = std::vector<std::string>;

}  // namespace

TEST_CASE("a history in which all is well has no anomaly") {
  CHECK(Story().kinds().empty());
}

TEST_CASE("what must never be seen is named") {
  Story story;
  SECTION("an acknowledged record that is not there") {
    story.history.writes[1].offset = -1;
    for (const std::uint32_t reader : {kReader, kAll, kCommitted}) story.forget(reader, "b");
    CHECK(story.kinds() == Kinds{"lost"});
    story.audit.log_starts[{"t", 0}] = 2;
    CHECK(story.kinds().empty());
  }
  SECTION("a record that is there twice") {
    story.read(kAll, "a", 4);
    CHECK(story.kinds() == Kinds{"duplicate"});
    story.history.clients[kWriter].once = false;
    CHECK(story.kinds().empty());
  }
  SECTION("two records at one offset") {
    story.history.reads.back().value = "x";
    CHECK(story.kinds().front() == "inconsistent");
  }
  SECTION("a refused record") {
    story.history.writes[0].fate = Fate::refused;
    CHECK(story.kinds() == Kinds{"refused-read"});
  }
  SECTION("a record of an aborted transaction") {
    story.history.transactions[0].fate = Fate::refused;
    CHECK(story.kinds() == Kinds{"aborted-read"});
  }
  SECTION("a record that was read before its commit") {
    story.history.transactions[0].ending = ++story.history.last;
    CHECK(story.kinds() == Kinds{"early-read"});
  }
  SECTION("half a transaction") {
    story.history.transactions[0].fate = Fate::unknown;
    for (const std::uint32_t reader : {kReader, kCommitted}) story.forget(reader, "d");
    CHECK(story.kinds() == Kinds{"lost", "torn"});  // the half that was read proves the commit
  }
  SECTION("a record before one that was acknowledged earlier") {
    std::swap(story.history.writes[0].begun, story.history.writes[1].begun);
    std::swap(story.history.writes[0].ended, story.history.writes[1].ended);
    CHECK(story.kinds() == Kinds{"order"});
  }
  SECTION("a reader that leaves something out") {
    story.forget(kReader, "b");
    CHECK(story.kinds() == Kinds{"skipped", "unseen"});
  }
  SECTION("the newest record of a log that lets go what is old") {
    story.audit.log_starts[{"t", 0}] = 1;
    for (const std::uint32_t reader : {kReader, kAll, kCommitted}) story.forget(reader, "a");
    CHECK(story.kinds().empty());
    story.history.writes.pop_back();  // d, and with it a torn transaction
    for (const std::uint32_t reader : {kReader, kAll, kCommitted}) story.forget(reader, "d");
    story.write("e", 3);
    CHECK(story.kinds() == Kinds{"lost"});
  }
  SECTION("the last committed record of a key") {
    story.audit.compacted = {"t"};
    for (History::Write& write : story.history.writes) write.key = write.value;
    story.write("e", 4);
    story.history.writes.back().key = "a";
    for (const std::uint32_t reader : {kReader, kAll, kCommitted}) story.forget(reader, "a");
    for (const std::uint32_t reader : {kReader, kAll, kCommitted}) story.read(reader, "e", 4);
    CHECK(story.kinds() == Kinds{"unseen"});  // The group had passed it before its successor was sent.
    story.history.writes.back().begun = story.history.transactions[0].ending;
    CHECK(story.kinds().empty());
    story.history.transactions.push_back({Fate::refused, 0});
    story.history.writes.back().transaction = 2;
    for (const std::uint32_t reader : {kReader, kCommitted}) story.forget(reader, "e");
    CHECK(story.kinds() == Kinds{"lost"});
  }
  SECTION("a record that one replica had compacted away and another one still holds") {
    for (History::Write& write : story.history.writes) write.key = "apple";
    story.forget(kReader, "b");
    CHECK(story.kinds() == Kinds{"skipped", "unseen"});
    story.audit.compacted = {"t"};
    CHECK(story.kinds().empty());
    for (History::Write& write : story.history.writes) write.key = write.value;
    CHECK(story.kinds() == Kinds{"skipped", "unseen"});
  }
  SECTION("a record that nobody sent") {
    story.read(kAll, "ghost", 4);
    CHECK(story.kinds() == Kinds{"unsent"});
  }
  SECTION("a group that never got anything") {
    for (const char* value : {"a", "b", "c", "d"}) story.forget(kReader, value);
    CHECK(story.kinds() == Kinds{"unseen"});
    story.audit.drained["g"][{"t", 0}] = 0;  // all of them came when it was not looked at any more
    CHECK(story.kinds().empty());
    story.audit.drained["g"][{"t", 0}] = 4;
    story.history.leaps.push_back({"g", {"t", 0}, 4});
    CHECK(story.kinds().empty());
  }
  SECTION("a record that a group had passed before it was told to go on behind it") {
    story.forget(kReader, "a");
    story.history.leaps.push_back({"g", {"t", 0}, 2, story.history.last});
    CHECK(story.kinds() == Kinds{"unseen"});
    story.history.leaps.back().after = story.history.writes.back().ended;
    CHECK(story.kinds().empty());
  }
  SECTION("a value that is there more often than it was sent") {
    story.write("a", 4);
    story.read(kCommitted, "a", 4);
    CHECK(story.kinds().empty());
    story.read(kCommitted, "a", 5);
    CHECK(story.kinds() == Kinds{"duplicate"});
  }
  SECTION("an aborted record with the value of another one") {
    story.history.transactions.push_back({Fate::refused, 0});
    story.write("a", 4, 2);
    CHECK(story.kinds().empty());
    story.read(kReader, "a", 4);
    CHECK(story.kinds() == Kinds{"aborted-read"});
  }
  SECTION("a group that is set back by somebody who is no member any more") {
    const auto commit = [&story](std::int64_t offset) {
      const History::Moment begun = ++story.history.last;
      const History::Moment ended = ++story.history.last;
      story.history.commits.push_back({kReader, {"t", 0}, offset, Fate::done, false, begun, ended});
    };
    commit(2);
    commit(4);
    CHECK(story.kinds().empty());
    commit(3);
    CHECK(story.kinds() == Kinds{"rewound"});
    SECTION("unless an earlier request may have come late") {
      story.history.commits[0].comes_late = true;
      CHECK(story.kinds().empty());
    }
    SECTION("also if that request itself may have come late") {
      story.history.commits[2].comes_late = true;
      CHECK(story.kinds() == Kinds{"rewound"});
    }
    SECTION("also if a later request has an unknown outcome") {
      commit(1);
      story.history.commits.back().fate = Fate::unknown;
      CHECK(story.kinds() == Kinds{"rewound"});
    }
    SECTION("also if somebody says afterwards where to go on") {
      story.history.leaps.push_back({"g", {"t", 0}, 0, story.history.last});
      CHECK(story.kinds() == Kinds{"rewound"});
    }
    SECTION("unless both were under way at once") {
      story.history.commits[2].begun = story.history.commits[1].begun;
      CHECK(story.kinds().empty());
    }
    SECTION("unless the group may have forgotten what was committed") {
      const History::Commit& first = story.history.commits.front();
      story.audit.offset_deletions[{story.history.clients[first.client].group, first.place}].push_back({});
      CHECK(story.kinds().empty());
    }
    SECTION("unless somebody said where to go on") {
      story.history.leaps.push_back({"g", {"t", 0}, 0});
      CHECK(story.kinds().empty());
    }
  }
  SECTION("anything in a topic that is deleted") {
    story.history.reads.clear();
    CHECK(story.kinds().front() == "lost");
    story.audit.deleted = {"t"};
    CHECK(story.kinds().empty());
  }
  SECTION("a reader that goes back") {
    story.read(kReader, "a", 0);
    CHECK(story.kinds() == Kinds{"backwards"});
    story.audit.compacted = {"t"};
    CHECK(story.kinds() == Kinds{"backwards"});
    story.history.reads.back().session = 1;
    CHECK(story.kinds().empty());
  }
}

TEST_CASE("a subscription gets every message, for the first time in the order that its type promises") {
  using Order = PulsarStory::Order;
  CHECK(PulsarStory("abcabcd").kinds().empty());
  CHECK(PulsarStory("abd").kinds() == Kinds{"undelivered"});
  CHECK(PulsarStory("").kinds() == Kinds{"undelivered"});
  CHECK(PulsarStory("abcde").kinds() == Kinds{"unsent"});
  CHECK(PulsarStory("acbd").kinds() == Kinds{"overtaken"});
  CHECK(PulsarStory("acbd", Order::by_key).kinds().empty());
  CHECK(PulsarStory("bacd", Order::by_key).kinds() == Kinds{"overtaken"});
  CHECK(PulsarStory("dcba", Order::none).kinds().empty());
}

TEST_CASE("a confirmed acknowledgement holds, but for what was on its way or comes from a former owner") {
  PulsarStory story("abcda");
  for (History::Delivery& one : story.history.deliveries) one.confirmed = one.seen + 1;
  CHECK(story.kinds().empty());
  story.history.deliveries.back().by_owner = true;
  CHECK(story.kinds() == Kinds{"undone"});
  story.history.deliveries.back().asked = story.history.deliveries.front().asked;
  CHECK(story.kinds().empty());
}

TEST_CASE("an acknowledgement in an aborted transaction does not empty a backlog") {
  PulsarStory story("abcd");
  story.history.transactions.push_back({Fate::refused, 0});
  std::vector<History::Delivery>& got = story.history.deliveries;
  for (History::Delivery& one : got) one.acknowledged_in = {0};
  got[1].acknowledged_in = {2};
  CHECK(story.kinds() == Kinds{"aborted-ack"});
  SECTION("unless the transaction may have committed") {
    story.history.transactions.back().fate = Fate::unknown;
  }
  SECTION("unless the message was acknowledged again") {
    got[1].acknowledged_in.push_back(0);
  }
  SECTION("unless a later cumulative acknowledgement covers it") {
    got[2].cumulative = true;
  }
  CHECK(story.kinds().empty());
}

TEST_CASE("a compacted read gets the last message of each key, and after a compaction no other") {
  const auto kinds = [](std::string_view values, std::int64_t horizon) {
    PulsarStory story(values);
    story.read_compacted(horizon);
    return story.kinds();
  };
  CHECK(kinds("bd", 4).empty());
  CHECK(kinds("d", 4) == Kinds{"undelivered"});
  CHECK(kinds("db", 4) == Kinds{"overtaken"});
  CHECK(kinds("bcd", 4) == Kinds{"uncompacted"});
  CHECK(kinds("bcd", 3).empty());
}

TEST_CASE("a compacted read misses no message before its successor has been sent") {
  PulsarStory story("");
  story.history.clients[kWriter].publishes = true;
  story.history.clients.back().subscription->compacted = true;
  for (History::Write& write : story.history.writes) {
    write.key = write.value == "a" || write.value == "c" ? "apple" : write.value;
    write.id = {write.offset, 0};
    if (write.value != "a")
      story.history.deliveries.push_back({4, write.place, write.id, write.key, write.value, 1, 99});
  }
  CHECK(story.kinds().empty());
  story.history.deliveries.front().seen = story.history.writes[1].ended;
  CHECK(story.kinds() == Kinds{"undelivered"});
}

TEST_CASE("a trimmed or compacted log excuses only the messages that it may have lost") {
  const auto kinds = [](PulsarStory story, bool removes_b) {
    for (History::Write& write : story.history.writes) write.key = write.value;
    story.audit.log_starts[{"t", 0}] = removes_b ? 2 : 1;
    const Kinds trimmed = story.kinds();
    story.audit.log_starts.clear();
    story.audit.compacted = {"t"};
    if (removes_b) story.history.writes[3].key = "b";
    for (History::Delivery& one : story.history.deliveries)
      one.own_key = story.history.writes.at(static_cast<std::size_t>(one.value.front() - 'a')).key;
    CHECK(story.kinds() == trimmed);
    return trimmed;
  };
  const auto check_both_sides = [&kinds](const PulsarStory& story, const std::string& kind) {
    CHECK(kinds(story, false) == Kinds{kind});
    CHECK(kinds(story, true).empty());
  };
  check_both_sides(PulsarStory("acbd"), "overtaken");

  PulsarStory swapped("abcd");
  std::swap(swapped.history.deliveries[1].value, swapped.history.deliveries[2].value);
  check_both_sides(swapped, "inconsistent");

  PulsarStory aborted("abcd");
  aborted.history.transactions.push_back({Fate::refused, 0});
  aborted.history.deliveries[1].acknowledged_in = {2};
  check_both_sides(aborted, "aborted-ack");

  PulsarStory emptied("acd");
  emptied.audit.acknowledged.clear();
  emptied.audit.emptied[{"s", "t"}] = emptied.history.last;
  check_both_sides(emptied, "undelivered");
}

TEST_CASE("a message that was trimmed before a compaction replaces nothing") {
  PulsarStory story("abd");
  story.audit.deduplicated = {"t"};
  story.read_compacted(4);
  story.audit.log_starts[{"t", 0}] = 1;
  CHECK(story.kinds() == Kinds{"uncompacted"});
  story.audit.log_starts[{"t", 0}] = 2;
  CHECK(story.kinds().empty());
}

TEST_CASE("both protocols see one order") {
  PulsarStory story("abcd");
  std::swap(story.history.deliveries[0].value, story.history.deliveries[1].value);
  CHECK(story.kinds() == Kinds{"inconsistent"});
}

TEST_CASE("a Pulsar producer's message is there once where the topic deduplicates") {
  Story story;
  story.history.clients[kWriter].publishes = true;
  story.read(kAll, "a", 4);
  CHECK(story.kinds().empty());
  story.audit.deduplicated.insert("t");
  CHECK(story.kinds() == Kinds{"duplicate"});
}

}  // namespace wt::clients
