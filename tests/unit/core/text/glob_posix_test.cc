#include "harness/core/text/glob.h"

#include <fnmatch.h>

#include <string>
#include <vector>

#include "sim/kernel/random.h"
#include "tests/catch.h"

TEST_CASE("patterns match what they match for fnmatch") {
  wt::RandomStream random(1);
  const auto draw = [&random](const std::vector<std::string>& parts) {
    std::string text;
    for (std::uint64_t left = random.below(6); left > 0; --left) text += parts[random.below(parts.size())];
    return text;
  };
  int matches = 0;
  for (int round = 0; round < 20'000; ++round) {
    const std::string pattern = draw(
        {"*", "*", "*", "?", "a", "b", "]", "\\*", "\\[", "[a-c]", "[!a]", "[]a]", "[a-]", "[[:digit:]b]"});
    const std::string text = draw({"a", "a", "b", "c", "7", "-", "*", "[", "]", "/"});
    const bool expected = ::fnmatch(pattern.c_str(), text.c_str(), 0) == 0;
    if (wt::harness::matches_glob(pattern, text) != expected) FAIL(pattern << " and " << text);
    matches += expected ? 1 : 0;
  }
  CHECK(matches > 1000);
  CHECK(wt::harness::matches_glob("a[b", "a[b"));
  CHECK_FALSE(wt::harness::matches_glob("a\\", "a\\"));
}
