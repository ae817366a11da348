// The checks of a history file tell equal values apart by their positions.
#include <absl/strings/str_cat.h>

#include <sstream>
#include <string>

#include "harness/replay/scenario/history_file.h"
#include "tests/catch.h"

namespace wt::harness::scenario::equal_values_test {
namespace {

// Returns the anomalies, and then the checks that are left open, each with a question mark.
std::string verdict_of(const std::string& lines) {
  std::istringstream input(lines);
  const StatusOr<WrittenHistory> written = read_history(input);
  INFO(message_of(written.status()));
  REQUIRE(written.ok());
  std::set<clients::AnomalyKind> ambiguous;
  std::string verdict;
  for (const clients::Anomaly& one : anomalies_of(*written, &ambiguous))
    verdict += anomaly_name(one.kind) + " ";
  for (const clients::AnomalyKind kind : ambiguous) verdict += anomaly_name(kind) + "? ";
  return verdict.substr(0, verdict.size() - 1);
}

std::string event(const char* name, const char* client, const std::string& more = "",
                  const char* value = "1") {
  return absl::StrCat(R"({"event":")", name, R"(","client":")", client, R"(","topic":"t","value":")", value,
                      "\"", more, "}\n");
}
std::string entry(int number) {
  return absl::StrCat(R"(,"partition":0,"ledger":4,"entry":)", number);
}
std::string offset(int number) {
  return absl::StrCat(R"(,"partition":0,"offset":)", number);
}
std::string sent(const std::string& position) {
  return event("send", "p") + event("sent", "p", position);
}

const std::string kSubscribes =
    R"({"event":"subscribe","client":"c","topic":"t","subscription":"s","type":"Shared"})"
    "\n";
const std::string kIsDrained = R"({"event":"drained","subscription":"s","topic":"t"})"
                               "\n";
const std::string kClients = R"({"event":"client","client":"p","idempotent":true}
{"event":"client","client":"all","reads_all":true}
)";

TEST_CASE("a drained subscription must have got each of several equal messages") {
  const std::string first = kSubscribes + event("received", "c", entry(0));
  for (const std::string& sends : {sent(entry(0)) + sent(entry(1)), sent(offset(0)) + sent(offset(1))}) {
    CHECK(verdict_of(sends + first + kIsDrained) == "undelivered");
    CHECK(verdict_of(sends + first + event("received", "c", entry(0)) + kIsDrained) == "undelivered");
    CHECK(verdict_of(sends + first + event("received", "c", entry(1)) + kIsDrained).empty());
  }
}

TEST_CASE("each of several equal sends needs a position and a record of its own") {
  CHECK(verdict_of(kClients + sent(offset(0)) + sent(offset(0)) + event("read", "all", offset(0))) ==
        "inconsistent");
  CHECK(verdict_of(sent(entry(0)) + sent(entry(0))) == "inconsistent");
  const std::string published = kClients + sent(entry(0)) + sent(entry(1)) + event("read", "all", offset(0));
  CHECK(verdict_of(published) == "lost inconsistent?");
  CHECK(verdict_of(published + event("read", "all", offset(1))) == "inconsistent?");
}

TEST_CASE("a send that Pulsar has taken for a duplicate needs no message of its own") {
  const std::string duplicate = sent(R"(,"partition":0,"ledger":-1,"entry":-1)");
  const std::string received = kSubscribes + event("received", "c", entry(0));
  CHECK(verdict_of(sent(entry(0)) + duplicate + received + kIsDrained).empty());
  CHECK(verdict_of(duplicate + duplicate + kSubscribes + kIsDrained) == "undelivered");
  CHECK(verdict_of(sent(entry(0)) + duplicate + sent(entry(1)) + received + kIsDrained) == "undelivered");
  CHECK_THAT(verdict_of(kClients + sent(entry(0)) + duplicate + event("read", "all", offset(0))),
             !Catch::Contains("lost"));
}

TEST_CASE("an acknowledgement must name a message that its client has received") {
  const std::string received = sent(entry(0)) + kSubscribes + event("received", "c", entry(0));
  const std::string right = event("acknowledged", "c", entry(0));
  CHECK(verdict_of(received + right + right).empty());
  std::istringstream wrong(received + event("acknowledged", "c", entry(7)));
  CHECK_THAT(std::string(message_of(read_history(wrong).status())), Catch::Contains("has not received"));
}

TEST_CASE("equal sends that are in flight together take their responses in turn") {
  const std::string sends = kClients + event("send", "p") + event("send", "p", "", "2") + event("send", "p");
  const auto responses = [](int first, int other, int last) {
    return event("sent", "p", offset(first)) + event("sent", "p", offset(other), "2") +
           event("sent", "p", offset(last));
  };
  const std::string reads = event("read", "all", offset(0)) + event("read", "all", offset(1), "2") +
                            event("read", "all", offset(2));
  CHECK(verdict_of(sends + responses(0, 1, 2) + reads).empty());
  CHECK(verdict_of(sends + responses(2, 1, 0) + reads) == "order?");
  CHECK(verdict_of(sends + responses(0, 1, 2) + reads + event("read", "all", offset(3))) == "duplicate");
}

TEST_CASE("an acknowledgement of one of several equal messages counts for the one that it names") {
  const std::string both = sent(entry(0)) + sent(entry(1)) + kSubscribes + event("received", "c", entry(0)) +
                           event("received", "c", entry(1));
  const auto again = [](int number) { return kSubscribes + event("received", "c", entry(number)); };
  const std::string unnamed = event("acknowledged", "c");
  CHECK(verdict_of(both + event("acknowledged", "c", entry(0)) + again(0)) == "undone");
  CHECK(verdict_of(both + event("acknowledged", "c", entry(0)) + again(1)).empty());
  CHECK(verdict_of(both + unnamed + again(1)) == "undone?");
  CHECK(verdict_of(both + unnamed + unnamed + again(0)) == "undone");
}

}  // namespace
}  // namespace wt::harness::scenario::equal_values_test
