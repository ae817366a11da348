#include "tests/conformance/runner/defaults.h"

#include "tests/catch.h"

namespace defaults_test {

using namespace wt::conformance;

namespace {

// Both spellings mean each other.
void check_spellings(std::string_view api, std::int16_t version, std::string_view brief,
                     std::string_view whole) {
  const Answer like{Reply::Kind::kFrame, nullptr, std::string(api), version};
  const json::value expected = *parse_json(whole);
  CHECK(with_defaults(*parse_json(brief), like) == expected);
  CHECK(with_defaults(expected, like) == expected);
  CHECK(without_defaults(expected, like) == *parse_json(brief));
}

}  // namespace

TEST_CASE("a field that is left out has its default, which depends on the version", "[conformance]") {
  check_spellings("InitProducerId", 4, R"({"producerId": 7})",
                  R"({"throttleTimeMs": 0, "errorCode": 0, "producerId": 7, "producerEpoch": 0})");
  check_spellings("Heartbeat", 0, R"({"errorCode": "ILLEGAL_GENERATION"})", R"({"errorCode": 22})");
  check_spellings("Heartbeat", 1, "{}", R"({"errorCode": 0, "throttleTimeMs": 0})");
}

TEST_CASE("an object that is partial says only what it names", "[conformance]") {
  check_spellings("Produce", 3, R"({"$partial": true, "responses": [{"name": "t"}]})",
                  R"({"$partial": true, "responses": [{"name": "t", "partitionResponses": []}]})");
  check_spellings("Heartbeat", 1, R"({"$partial": true, "errorCode": 0})",
                  R"({"$partial": true, "errorCode": 0})");
}

TEST_CASE("a batch says what no plain batch has", "[conformance]") {
  check_spellings("Fetch", 4, R"({"responses": [{"topic": "t", "partitions": [{"highWatermark": 2, "records":
      [{"baseOffset": 5, "producerId": 9, "records": [{"value": "a"}, {"key": "k", "timestamp": "T+7"}]},
       {"restBytes": 3}]}]}]})",
                  R"({"throttleTimeMs": 0, "responses": [{"topic": "t", "partitions": [
      {"partitionIndex": 0, "errorCode": 0, "highWatermark": 2, "lastStableOffset": -1, "abortedTransactions": [],
       "records": [{"baseOffset": 5, "lastOffset": 6, "partitionLeaderEpoch": 0, "count": 2, "codec": "none",
                    "timestampType": "CreateTime", "maxTimestamp": "T+7", "producerId": 9, "producerEpoch": -1,
                    "baseSequence": -1, "records": [{"offset": 5, "timestamp": "T+0", "key": null, "value": "a"},
                                                    {"offset": 6, "timestamp": "T+7", "key": "k", "value": null}]},
                   {"restBytes": 3}]}]}]})");
}

}  // namespace defaults_test
