// Histories of real clients: every word of the file counts.
#include <sstream>

#include "harness/replay/scenario/history_file.h"
#include "tests/catch.h"

namespace wt::harness::scenario {
namespace {

// The kinds of what is wrong, one behind the other; a sentence when the text is damaged.
std::string judged(const std::string& text) {
  std::istringstream input(text);
  const StatusOr<WrittenHistory> written = read_history(input);
  if (!written.ok()) return std::string(message_of(written.status()));
  std::string kinds;
  for (const clients::Anomaly& anomaly : anomalies_of(*written)) kinds += anomaly_name(anomaly.kind) + " ";
  return kinds;
}

std::string sent(const std::string& value, int offset, const std::string& more = "") {
  const std::string what = R"("client":"shop","topic":"orders","value":")" + value + "\"";
  return R"({"event":"send",)" + what + more + "}\n" + R"({"event":"sent",)" + what +
         R"(,"partition":0,"offset":)" + std::to_string(offset) + "}\n";
}
std::string read(const std::string& value, int offset, const std::string& client = "audit") {
  return R"({"event":"read","client":")" + client + R"(","topic":"orders","partition":0,"offset":)" +
         std::to_string(offset) + R"(,"value":")" + value + "\"}\n";
}
const std::string kAudit =
    "{\"event\":\"client\",\"client\":\"audit\",\"isolation\":\"read_committed\",\"reads_all\":true}\n";
const std::string kOnce = "{\"event\":\"client\",\"client\":\"shop\",\"idempotent\":true}\n";
const std::string kUnanswered =
    "{\"event\":\"send\",\"client\":\"shop\",\"topic\":\"orders\",\"value\":\"x\"}\n";
const std::string kRefused =
    "{\"event\":\"refused\",\"client\":\"shop\",\"topic\":\"orders\",\"value\":\"x\",\"partition\":0}\n";

std::string transaction(const std::string& event) {
  return R"({"event":")" + event + "\",\"client\":\"shop\",\"transaction\":\"1\"}\n";
}
const std::string kInTransaction = R"(,"transaction":"1")";

// A line about one value of the topic.
std::string told(const std::string& event, const std::string& client, const std::string& value,
                 const std::string& more = "") {
  return R"({"event":")" + event + R"(","client":")" + client + R"(","topic":"orders","value":")" + value +
         "\"" + more + "}\n";
}

}  // namespace

TEST_CASE("a history file can say that its cluster follows KoP") {
  const std::string aborted = R"({"event":"subscribe","client":"mail","topic":"t","subscription":"s"}
{"event":"send","client":"shop","topic":"t","value":"a","transaction":"x"}
{"event":"sent","client":"shop","topic":"t","value":"a","partition":0,"offset":0}
{"event":"aborted","client":"shop","transaction":"x"}
{"event":"received","client":"mail","topic":"t","value":"a","partition":0,"ledger":1,"entry":0}
)";
  CHECK(judged(aborted) == "aborted-read ");
  CHECK(judged(aborted + R"({"event":"cluster","interop":"kop"})").empty());
  CHECK(judged(R"({"event":"cluster","interop":"ksn"})") == "1: 'interop' is unified or kop, not 'ksn'.");
}

TEST_CASE("under KoP, a producer without a receipt may be of either protocol") {
  const std::string kop = "{\"event\":\"cluster\",\"interop\":\"kop\"}\n";
  const std::string aborted = kop + told("send", "shop", "a", kInTransaction) + transaction("aborted");
  const std::string by_kafka = R"({"event":"client","client":"audit","isolation":"read_committed"})"
                               "\n" +
                               read("a", 0);
  const std::string by_pulsar = R"({"event":"subscribe","client":"mail","topic":"orders","subscription":"s"})"
                                "\n" +
                                told("received", "mail", "a", R"(,"partition":0,"ledger":1,"entry":0)");
  for (const std::string& reader : {by_kafka, by_pulsar}) {
    std::istringstream input(aborted + reader);
    std::set<clients::AnomalyKind> ambiguous;
    CHECK(anomalies_of(read_history(input).value(), &ambiguous).empty());
    CHECK(ambiguous == std::set{clients::AnomalyKind::aborted_read});
  }
  CHECK(judged(aborted + by_kafka + read("b", 1)) == "unsent ");

  const std::string kafkas =
      R"({"event":"client","client":"shop","transactional_id":"t","transaction_version":1})"
      "\n";
  CHECK(judged(kafkas + aborted + by_kafka) == "aborted-read ");
  CHECK(judged(kafkas + aborted + by_pulsar).empty());
  const std::string pulsars = told("sent", "shop", "b", R"(,"partition":0,"ledger":1,"entry":1)");
  CHECK(judged(aborted + pulsars + by_kafka).empty());
  CHECK(judged(aborted + pulsars + by_pulsar) == "aborted-read ");
}

TEST_CASE("a history of real clients is judged") {
  CHECK(judged("") == "1: The history has no event.");
  CHECK(judged(sent("a", 0) + kAudit + read("a", 0)).empty());
  CHECK(judged(sent("a", 0) + sent("b", 1) + kAudit + read("a", 0)) == "lost ");
  CHECK(judged(sent("a", 0) + read("a", 0, "somebody")).empty());  // nobody has read everything
  CHECK(judged(kOnce + sent("a", 0) + kAudit + read("a", 0) + read("a", 1)) == "duplicate ");
  CHECK(judged(sent("a", 0) + kAudit + read("a", 0) + read("a", 1)).empty());
  CHECK(judged(kUnanswered + kAudit).empty());
  CHECK(judged(kUnanswered + kAudit + read("x", 0)).empty());
  CHECK(judged(kUnanswered + kRefused + kAudit + read("x", 0)) == "refused-read ");
  CHECK(judged(kAudit + read("x", 0)) == "unsent ");
}

TEST_CASE("transactions of real clients are judged") {
  const std::string open = sent("a", 0, kInTransaction) + sent("b", 1, kInTransaction);
  const std::string ended = transaction("commit") + transaction("committed");
  CHECK(judged(open + ended + kAudit + read("a", 0) + read("b", 1)).empty());
  CHECK(judged(open + ended + kAudit + read("a", 0)) == "lost torn ");
  CHECK(judged(open + transaction("aborted") + kAudit).empty());
  CHECK(judged(open + transaction("aborted") + kAudit + read("a", 0)) == "aborted-read torn ");
  CHECK(judged(open + kAudit + read("a", 0) + read("b", 1) + ended) == "early-read ");
  CHECK(judged(open + ended + transaction("commit") + kAudit) == "lost ");
  CHECK_THAT(judged(open + ended + transaction("aborted")), Catch::StartsWith("7: This transaction is both"));
}

TEST_CASE("a commit without a response excuses its own records or those that they replace, but not both") {
  const std::string key = R"(,"key":"k")";
  const std::string doubt = R"({"event":"topic","topic":"orders","compacted":true})"
                            "\n" +
                            sent("a", 0, key) + sent("b", 1, key + kInTransaction) + transaction("commit") +
                            kAudit;
  CHECK(judged(doubt + read("a", 0)).empty());
  CHECK(judged(doubt + read("b", 1)).empty());
  CHECK(judged(doubt) == "lost ");
  CHECK(judged(doubt + sent("c", 3, key) + read("c", 3)).empty());
}

TEST_CASE("what a topic or a group may leave out is told in the history") {
  const std::string two =
      sent("a", 0, R"(,"key":"k")") + sent("b", 1, R"(,"key":"k")") + kAudit + read("b", 1);
  CHECK(judged(two) == "lost ");
  CHECK(judged(two + R"({"event":"topic","topic":"orders","compacted":true})").empty());
  CHECK(judged(two + R"({"event":"topic","topic":"orders","partition":0,"log_start":1})").empty());
  CHECK(judged(two + R"({"event":"topic","topic":"orders","deleted":true})").empty());
  const std::string member = R"({"event":"client","client":"m","group":"g"})"
                             "\n";
  const std::string drained = R"({"event":"drained","group":"g","topic":"orders"})";
  const std::string all = sent("a", 0) + kAudit + read("a", 0) + member;
  CHECK(judged(all + drained) == "unseen ");
  CHECK(judged(all + read("a", 0, "m") + drained).empty());
}

TEST_CASE("what is told of a client in several lines adds up") {
  const std::string reads_all = "{\"event\":\"client\",\"client\":\"audit\",\"reads_all\":true}\n";
  const std::string committed =
      "{\"event\":\"client\",\"client\":\"audit\",\"isolation\":\"read_committed\"}\n";
  const std::string aborted = sent("a", 0, kInTransaction) + transaction("aborted") + read("a", 0);
  CHECK(judged(committed + aborted + reads_all) == "aborted-read ");
  CHECK(judged(reads_all + aborted + committed) == "aborted-read ");
  CHECK(judged(committed + sent("a", 0) + reads_all) == "lost ");
  CHECK(judged(committed + R"({"event":"client","client":"audit","isolation":"read_uncommitted"})") ==
        "2: The isolation of 'audit' was read_committed before: another client needs another name.");
}

TEST_CASE("of what a history does not tell nothing is concluded") {
  const auto acknowledged = [](const std::string& client, const std::string& value, int offset) {
    return R"({"event":"sent","client":")" + client + R"(","topic":"orders","partition":0,"value":")" +
           value + R"(","offset":)" + std::to_string(offset) + "}\n";
  };
  SECTION("when a record was sent") {
    CHECK(judged(acknowledged("one", "a", 1) + acknowledged("other", "b", 0)).empty());
    CHECK(judged(acknowledged("one", "a", 0) + kAudit) == "lost ");
  }
  SECTION("which key it has") {
    const std::string compacted = "{\"event\":\"topic\",\"topic\":\"orders\",\"compacted\":true}\n";
    CHECK(judged(compacted + sent("a", 0, R"(,"key":"k")") + acknowledged("one", "b", 1) + kAudit +
                 read("b", 1))
              .empty());
  }
  SECTION("when somebody asked to commit a transaction") {
    CHECK(judged(sent("a", 0, kInTransaction) + kAudit + read("a", 0) + transaction("committed")).empty());
  }
  SECTION("whether a group gets what comes after it had read everything") {
    const std::string member = "{\"event\":\"client\",\"client\":\"m\",\"group\":\"g\"}\n";
    const std::string drained = "{\"event\":\"drained\",\"group\":\"g\",\"topic\":\"orders\"}\n";
    const std::string all = kAudit + read("a", 0) + read("b", 1);
    const std::string one = member + sent("a", 0) + read("a", 0, "m") + drained + sent("b", 1) + all;
    CHECK(judged(one).empty());
    CHECK(judged(one + drained) == "unseen ");
  }
}

TEST_CASE("a reader of all records tells what is lost, also where there are transactions") {
  const std::string all = "{\"event\":\"client\",\"client\":\"audit\",\"reads_all\":true}\n";
  const std::string ended = transaction("commit") + transaction("committed");
  const std::string two = all + sent("a", 0) + sent("b", 1, kInTransaction);
  CHECK(judged(two + ended + read("b", 1)) == "lost ");
  CHECK(judged(two + ended + read("a", 0)) == "lost ");
  CHECK(judged(two + ended + read("a", 0) + read("b", 1)).empty());
  CHECK(judged(two + transaction("aborted") + read("a", 0)).empty());
}

TEST_CASE("a record without a value deletes its key") {
  const std::string deleted =
      R"({"event":"send","client":"shop","topic":"orders","key":"k","value":null})"
      "\n"
      R"({"event":"sent","client":"shop","topic":"orders","value":null,"partition":0,"offset":1})"
      "\n";
  const std::string compacted = "{\"event\":\"topic\",\"topic\":\"orders\",\"compacted\":true}\n";
  CHECK(judged(compacted + sent("a", 0, R"(,"key":"k")") + deleted + kAudit).empty());
  CHECK(judged(compacted + sent("a", 0, R"(,"key":"l")") + deleted + kAudit) == "lost ");
}

TEST_CASE("tombstones are told apart by their keys and offsets") {
  const auto tombstone = [](const std::string& event, const std::string& client, const std::string& more) {
    return R"({"event":")" + event + R"(","client":")" + client + R"(","topic":"orders","value":null,)" +
           more + "}\n";
  };
  const std::string sends = sent("a", 0, R"(,"key":"a")") + tombstone("send", "shop", R"("key":"k")") +
                            tombstone("send", "shop", R"("key":"j")");
  const std::string at_1 = R"("partition":0,"offset":1)";
  const std::string at_2 = R"("partition":0,"offset":2)";
  const std::string named = sends + tombstone("sent", "shop", at_1 + R"(,"key":"k")") +
                            tombstone("sent", "shop", at_2) + sent("z", 3, R"(,"key":"z")") + kAudit +
                            read("a", 0);
  const std::string both = tombstone("read", "audit", at_1) + tombstone("read", "audit", at_2) + read("z", 3);
  const std::string compacted = "{\"event\":\"topic\",\"topic\":\"orders\",\"compacted\":true}\n";
  CHECK(judged(named + both).empty());
  CHECK(judged(named + read("z", 3)) == "lost ");
  CHECK(judged(compacted + named + read("z", 3)).empty());
  CHECK(judged(compacted + named + both + read("a", 0, "m") + read("z", 3, "m")) == "skipped ");

  std::istringstream unnamed(sends + tombstone("sent", "shop", at_1) + tombstone("sent", "shop", at_2));
  CHECK(read_history(unnamed)->sends == 3);
}

TEST_CASE("a group without lag has passed its records when the history says so") {
  const std::string first =
      "{\"event\":\"topic\",\"topic\":\"orders\",\"compacted\":true}\n"
      "{\"event\":\"client\",\"client\":\"m\",\"group\":\"g\"}\n" +
      kOnce + sent("a", 0, R"(,"key":"k")");
  const std::string second = sent("b", 1, R"(,"key":"k")") + read("b", 1, "m");
  const std::string drained = "{\"event\":\"drained\",\"group\":\"g\",\"topic\":\"orders\"}\n";
  CHECK(judged(first + second + drained + kAudit + read("b", 1)).empty());
  CHECK(judged(first + drained + second + drained + kAudit + read("b", 1)) == "unseen ");
}

TEST_CASE("a damaged history says where") {
  CHECK(judged("\n{\"event\":\"sent\"").starts_with("2: "));
  CHECK(judged("{\"event\":\"lost\"}") == "1: There is no event 'lost'.");
  CHECK(judged("{\"event\":\"read\",\"client\":\"a\"}").starts_with("1: "));
  CHECK(judged(R"({"event":"client","client":"a","idempotnet":true})").starts_with("1: "));
  CHECK(judged(R"({"event":"client","client":"a","isolation":"all"})").starts_with("1: "));
}

TEST_CASE("a reader proves what no answer has told") {
  CHECK(judged(kUnanswered + read("x", 0, "somebody") + kAudit) == "lost ");
  CHECK(judged(sent("a", 1) + kUnanswered + read("x", 0)) == "order ");
  CHECK(judged(kUnanswered + sent("a", 0) + read("x", 1)).empty());  // it came late
  const std::string asked =
      sent("a", 0, kInTransaction) + transaction("commit") + read("a", 0, "somebody") + kAudit;
  CHECK(judged(asked).empty());
  CHECK(judged(asked + R"({"event":"client","client":"somebody","isolation":"read_committed"})") == "lost ");
}

TEST_CASE("an idempotent producer keeps the order of records that are on their way together") {
  const std::string crossed = told("send", "shop", "a") + told("send", "shop", "b") +
                              told("sent", "shop", "a", R"(,"partition":0,"offset":1)") +
                              told("sent", "shop", "b", R"(,"partition":0,"offset":0)");
  CHECK(judged(crossed).empty());
  CHECK(judged(kOnce + crossed) == "order ");
}

TEST_CASE("each reader of everything is held to that") {
  const std::string other =
      R"({"event":"client","client":"other","isolation":"read_committed","reads_all":true})";
  CHECK(judged(sent("a", 0) + kAudit + read("a", 0, "other") + other) == "lost ");
}

TEST_CASE("a history of Pulsar's clients is judged") {
  const auto in = [](int ledger) { return R"(,"partition":0,"entry":0,"ledger":)" + std::to_string(ledger); };
  const auto got = [&](const char* value, int ledger) { return told("received", "mail", value, in(ledger)); };
  const auto comes = [](const std::string& type) {
    return R"({"event":"subscribe","client":"mail","topic":"orders","subscription":"s","type":")" + type +
           "\"}\n";
  };
  const std::string both = told("sent", "shop", "a", in(7)) + told("sent", "shop", "b", in(8));
  const std::string begun = both + comes("Failover");
  const std::string drained = R"({"event":"drained","subscription":"s","topic":"orders"})";
  CHECK(judged(begun + got("a", 7) + got("b", 8) + got("a", 7) + drained).empty());
  CHECK(judged(begun + got("a", 7) + drained) == "undelivered ");
  CHECK(judged(begun + got("b", 8) + got("a", 7)) == "overtaken ");
  CHECK(judged(both + comes("Shared") + got("b", 8) + got("a", 7)).empty());
  CHECK(judged(begun + got("b", 7)) == "inconsistent ");
  CHECK(judged(begun + got("a", 9)).empty());
  CHECK(judged(begun + got("a", 9) + R"({"event":"topic","topic":"orders","deduplication":true})") ==
        "duplicate ");
  const std::string done = got("a", 7) + told("acknowledged", "mail", "a");
  CHECK(judged(begun + done + done).empty());  // it was on its way
  CHECK(judged(begun + done + comes("Failover") + got("a", 7)) == "undone ");
  CHECK(judged(drained) == "1: Nobody has subscribed to 'orders' as 's'.");
  CHECK(judged(got("a", 7)) == "1: This client has not subscribed to 'orders'.");
}

TEST_CASE("a send without a response counts once and stands only where it matters") {
  std::string text = kAudit;
  for (int partition = 0; partition < 20; ++partition) {
    const std::string place = ",\"partition\":" + std::to_string(partition) + ",\"offset\":0";
    text += told("send", "shop", "lost" + std::to_string(partition));
    text += told("send", "shop", "kept" + std::to_string(partition));
    text += told("read", "audit", "kept" + std::to_string(partition), place);
  }
  std::istringstream input(text);
  const StatusOr<WrittenHistory> written = read_history(input);
  REQUIRE(written.ok());
  CHECK(written->sends == 40);
  CHECK(written->history.writes.size() == 20);
  CHECK(anomalies_of(*written).empty());
}

TEST_CASE("a send without a response may have replaced a record with its key") {
  const std::string start = R"({"event":"topic","topic":"orders","compacted":true})"
                            "\n" +
                            sent("a", 0, R"(,"key":"k")") + sent("b", 1, R"(,"key":"other")");
  CHECK(judged(start + told("send", "shop", "c", R"(,"key":"k")") + kAudit + read("b", 1)).empty());
  CHECK(judged(start + told("send", "shop", "c", R"(,"key":"third")") + kAudit + read("b", 1)) == "lost ");
}

TEST_CASE("null means absent, and the fields that loggers add by habit are allowed") {
  const std::string place = R"(,"partition":0,"offset":0)";
  CHECK(judged(told("send", "shop", "a", R"(,"key":null,"transaction":null,"time":1.5)") +
               told("sent", "shop", "a", place + R"(,"key":"k")") +
               told("refused", "shop", "b", R"(,"error":"X")") + kAudit +
               told("read", "audit", "a", place + R"(,"key":"k","time":"12:00")"))
            .empty());
  // The transaction counts although only the response names it.
  CHECK(judged(told("sent", "shop", "a", place + kInTransaction) + transaction("aborted") + kAudit +
               read("a", 0)) == "aborted-read ");
  CHECK(judged(told("send", "shop", "a", R"(,"key":"k")") +
               told("sent", "shop", "a", place + R"(,"key":"x")")) ==
        "2: This value was sent with the key 'k'.");
  CHECK(judged(told("sent", "shop", "a", place + R"(,"error":"X")")) == "1: There is no field 'error' here.");
}

TEST_CASE("a history may name its format") {
  CHECK(judged("{\"format_version\":1}\n" + sent("a", 0, R"(,"format_version":1)") + kAudit) == "lost ");
  CHECK(judged("{\"format_version\":1}\n") == "1: The history has no event.");
  CHECK_THAT(judged("\n{\"format_version\":2}\n"), Catch::StartsWith("2: the history has format version 2"));
}

}  // namespace wt::harness::scenario
