#include "tests/conformance/runner/random_rows.h"

#include <set>

#include "tests/catch.h"
#include "tests/conformance/runner/run_row.h"

namespace random_rows_test {

using namespace wt::conformance;

TEST_CASE("a pattern stands for one of its parts", "[conformance]") {
  std::mt19937_64 random(1);
  std::set<std::string> seen;
  for (int i = 0; i < 200; ++i) {
    const json::value value = chosen(*parse_json(R"({"a": ["?0|null|text|5..6"], "b": "plain"})"), random);
    CHECK(value.at("b") == "plain");
    seen.insert(json::serialize(value.at("a").at(0)));
  }
  CHECK(seen == std::set<std::string>{"0", "5", "6", "\"text\"", "null"});
}

TEST_CASE("random rows are the same for the same seed, and can be sent", "[conformance]") {
  const auto kinds = RandomRows::read(WT_SOURCE_DIR "/tests/conformance/kafka/rows");
  REQUIRE(kinds.ok());
  CHECK(kinds->size() == 6);
  int all = 0;
  for (const RandomRows& rows : *kinds) {
    all += rows.share_of(100);
    for (std::uint64_t seed = 1; seed <= 200; ++seed) {
      const Row row = rows.make(seed);
      CHECK(row.source == rows.make(seed).source);
      const absl::Status status = check_row(row);
      INFO(status.message());
      CHECK(status.ok());
    }
  }
  CHECK(all == 100);
}

}  // namespace random_rows_test
