// `wavetank fuzz --merge`: many parts as one search.
#include <filesystem>
#include <fstream>

#include "harness/cli/commands.h"
#include "tests/catch.h"

namespace merge_test {

using namespace wt::harness::cli;
using wt::harness::kExitDamaged;
using wt::harness::kExitUnsafe;

namespace {

class Parts {
 public:
  Parts() { std::filesystem::create_directories(folder_); }
  ~Parts() { std::filesystem::remove_all(folder_); }

  void add(const std::string& text) {
    arguments_.merged.push_back(folder_ + "/" + std::to_string(arguments_.merged.size()) + ".jsonl");
    std::ofstream(arguments_.merged.back(), std::ios::binary) << text;
  }
  int merge() const { return merge_parts(arguments_); }

 private:
  std::string folder_ = (std::filesystem::temp_directory_path() / "wavetank-merge-test").string();
  FuzzArguments arguments_;
};

std::string shard(int number, int runs = 50) {
  return R"({"runs":)" + std::to_string(runs) + R"(,"planned":50,"first":1,"shards":3,"shard":)" +
         std::to_string(number) + "}\n";
}
std::string seeds(int first) {
  return R"({"runs":10,"planned":10,"sweep":false,"shards":1,"shard":0,"first":)" + std::to_string(first) +
         "}\n";
}

const std::string kFound = R"({"kind":"unsafe","check":"history.lost","times":2,"steps":4})"
                           "\n";

}  // namespace

TEST_CASE("parts are one search when none is missing") {
  Parts parts;
  parts.add(shard(0));
  parts.add(shard(2));
  CHECK(parts.merge() == kExitDamaged);
  parts.add(shard(1));
  CHECK(parts.merge() == 0);
}

TEST_CASE("a part that was cut short is missing, and so are seeds between others") {
  Parts cut;
  cut.add(shard(0) + shard(1) + shard(2, 49));  // several answers in one file
  CHECK(cut.merge() == kExitDamaged);
  Parts ranges;
  ranges.add(seeds(1));
  ranges.add(seeds(21));
  CHECK(ranges.merge() == kExitDamaged);
  ranges.add(seeds(11));
  CHECK(ranges.merge() == 0);
}

TEST_CASE("a part whose numbers are no counts is damaged") {
  const std::string number = GENERATE("-3", "3.5", "1e30", "\"3\"", "null");
  Parts parts;
  parts.add(seeds(1));
  CHECK(parts.merge() == 0);
  parts.add(R"({"runs":)" + number + R"(,"planned":)" + number + R"(,"first":11,"shards":1,"shard":0})" +
            "\n");
  CHECK(parts.merge() == kExitDamaged);
}

TEST_CASE("a part that was played again is whole when one of its answers is") {
  Parts parts;
  parts.add(shard(0, 20) + shard(1) + shard(2));
  CHECK(parts.merge() == kExitDamaged);
  parts.add(shard(0));
  CHECK(parts.merge() == 0);
}

TEST_CASE("parts of two searches do not stand for each other") {
  Parts parts;
  parts.add(shard(0) + shard(1) + shard(2));
  parts.add(R"({"runs":50,"planned":50,"first":151,"shards":3,"shard":0})"
            "\n");
  CHECK(parts.merge() == kExitDamaged);
}

TEST_CASE("parts of the two log kinds do not stand for each other") {
  const auto replicated = [](std::string part) {
    return part.insert(part.size() - 2, R"(,"log_kind":"replicated")");
  };
  Parts parts;
  parts.add(shard(0) + shard(1) + replicated(shard(2)));
  CHECK(parts.merge() == kExitDamaged);
  parts.add(shard(2) + replicated(shard(0)) + replicated(shard(1)));
  CHECK(parts.merge() == 0);
  parts.add(seeds(1) + replicated(seeds(11)) + seeds(21));
  CHECK(parts.merge() == kExitDamaged);
}

TEST_CASE("parts of a longer search are none of this one") {
  Parts parts;
  parts.add(shard(0) + shard(1));
  parts.add(R"({"runs":60,"planned":60,"first":1,"shards":3,"shard":2})"
            "\n");
  CHECK(parts.merge() == kExitDamaged);
}

TEST_CASE("logs of containers can be merged as they are") {
  Parts parts;
  parts.add("20 of 50 runs, 10 a second, 3 s left, 0 kinds of failures\n" + shard(0) +
            "50 of 50 runs, 10 a second, 0 s left, 0 kinds of failures\n");
  parts.add("[pod/search-1-x7k2p/search] " + shard(1) + "[pod/search-2-b5tq9/search] " + shard(2));
  CHECK(parts.merge() == 0);
  parts.add("[pod/search-1-x7k2p/search] " + kFound + shard(1));
  CHECK(parts.merge() == kExitUnsafe);
  parts.add("{\"runs\":\n" + shard(1));
  parts.add("20 of 50 runs, 10 a second, 3 s left, 0 kinds of failures\n");  // killed
  CHECK(parts.merge() == kExitUnsafe);
}

TEST_CASE("what any part has found is the answer of all") {
  Parts parts;
  parts.add(kFound + shard(0));
  parts.add(shard(1));
  parts.add(kFound + shard(2));
  CHECK(parts.merge() == kExitUnsafe);
  parts.add(kFound);  // its part has not ended
  CHECK(parts.merge() == kExitUnsafe);
  parts.add("no JSON");
  CHECK(parts.merge() == kExitUnsafe);
}

TEST_CASE("the lines of other programs in a log are passed over") {
  Parts parts;
  parts.add(R"({"level":"info","msg":"pod started","kind":"Pod"})"
            "\nwarning: {something} odd\n{worker 1} " +
            seeds(1) + R"({"level":"info","planned":"restart"})");
  CHECK(parts.merge() == 0);
}

TEST_CASE("a finding that was cut off is not taken for a foreign line") {
  Parts parts;
  parts.add(kFound.substr(0, 30) + "\n" + seeds(1));
  CHECK(parts.merge() == kExitDamaged);
}

TEST_CASE("a part may be UTF-16, and may not be of a newer format") {
  std::string utf16 = "\xFF\xFE";
  for (const char letter : seeds(1)) utf16 += {letter, '\0'};
  Parts parts;
  parts.add(utf16);
  CHECK(parts.merge() == 0);
  parts.add(R"({"format_version":2,)" + seeds(11).substr(1));
  CHECK(parts.merge() == kExitDamaged);
}

}  // namespace merge_test
