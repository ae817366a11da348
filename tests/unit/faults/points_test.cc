// Every fault point must be passed by some code, else a rule on it would wait for ever. That a point named in
// code is in the list is checked by the linker.
#include "sim/faults/points.h"

#include <filesystem>
#include <fstream>
#include <iterator>
#include <regex>
#include <set>

#include "sim/faults/rules.h"
#include "tests/catch.h"

namespace points_test {

using namespace wt;

namespace {

std::string read_text(const std::filesystem::path& path) {
  std::ifstream file(path);
  return {std::istreambuf_iterator<char>(file), std::istreambuf_iterator<char>()};
}

void collect_points(const std::string& source, std::set<std::string>& points) {
  static const std::regex comment("//[^\n]*");
  static const std::regex literal("\"([a-z0-9_.]+)\"_point");
  const std::string text = std::regex_replace(source, comment, "");
  for (std::sregex_iterator it(text.begin(), text.end(), literal), end; it != end; ++it) {
    points.insert((*it)[1]);
  }
}

}  // namespace

TEST_CASE("every fault point is passed by code of the product") {
  std::set<std::string> passed;
  for (const auto& entry : std::filesystem::recursive_directory_iterator(WT_SOURCE_DIR "/sim")) {
    const std::string extension = entry.path().extension().string();
    if (extension == ".cc" || extension == ".h") collect_points(read_text(entry.path()), passed);
  }
  std::set<std::string_view> names;
  for (const FaultPoint& point : kFaultPoints) {
    INFO(point.name);
    CHECK(passed.contains(std::string(point.name)));
    CHECK(names.insert(point.name).second);
    CHECK_FALSE(point.help.empty());
  }
}

TEST_CASE("a rule whose action the point does not carry out is refused, with those that it does") {
  Kernel kernel({});
  FaultRules rules(kernel);
  FaultRule rule;
  rule.point = "append.head.committed";
  rule.action = FaultAction::answer;
  const auto refused = rules.add(rule);
  REQUIRE_FALSE(refused.ok());
  CHECK(refused.status().message().find("Supported actions: observe, crash") != std::string_view::npos);
  rule.action = FaultAction::crash;
  CHECK(rules.add(rule).ok());
}

TEST_CASE("a pattern means those of its points that carry the action out") {
  Kernel kernel({});
  FaultRules rules(kernel);
  FaultRule rule;
  rule.point = "append.*";
  rule.action = FaultAction::refuse;
  REQUIRE(rules.add(rule).ok());
  CHECK_FALSE(rules.decide(FaultSite("append.head.committed"_point)));
  CHECK(rules.decide(FaultSite("append.head.before"_point)));
  rule.action = FaultAction::close;
  CHECK_FALSE(rules.add(rule).ok());
}

}  // namespace points_test
