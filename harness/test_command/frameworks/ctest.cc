#include "harness/test_command/frameworks/ctest.h"

#include <absl/strings/str_cat.h>
#include <absl/strings/str_join.h>
#include <re2/re2.h>

#include "harness/check/traffic/json_access.h"
#include "harness/test_command/frameworks/shared_steps.h"

namespace wt::harness::launch {
namespace {

using namespace traffic;

// The CTest that has listed its entries, and any that it starts, stay as they are.
constexpr const char* kCtestListedVariable = "WAVETANK_CTEST_LISTED";

class Ctest final : public Framework {
 public:
  Ctest() : Framework({.name = "CTest"}) {}

  // With --repeat until-pass, an entry that has failed can count as passed. So does one that has skipped.
  SummaryReader summary_reader(RunnerSummary& summary) const override {
    return [&summary, reader = summary.reader_of(
                          {.counts = R"(^100% tests passed.* out of \d+$|^No tests were found!!!$)",
                           .passed = R"(out of (\d+))",
                           .failure = R"(^\d+% tests passed, [1-9]\d* tests failed)",
                           .failed_test = R"(Test +#\d+: (.+?) \.*\*\*\*(?:Failed|Exception|Timeout))"})](
               const std::string& line) {
      if (line.starts_with('\t') && line.ends_with(" (Skipped)")) summary.add(-1, 1);
      reader(line);
    };
  }
};

}  // namespace

const Framework& ctest_framework() {
  static const Ctest kFramework;
  return kFramework;
}

bool is_plain_ctest(const process::Program& program, const process::Variables& variables) {
  return std::filesystem::path(program.path).filename() == "ctest" &&
         !variables.contains(kCtestListedVariable) &&
         !has_word(
             program.arguments,
             "-[SDMTUN].*|--(|script.*|dashboard|test-(action|model)|union|build-and-test|show-only.*)");
}

void list_ctest_entries(ProgramStart& start) {
  start.variables[kCtestListedVariable] = "1";
  start_shell(start, R"("$@" --show-only=json-v1 >"$0" 2>/dev/null </dev/null; exec "$@")",
              start.arguments());
}

// An entry may have a launcher, such as `wavetank serve --`, before its program.
CtestEntries::CtestEntries(const std::string& report, const std::vector<TestProgram>& programs) {
  std::multimap<std::string, std::string> keys;
  for (const TestProgram& program : programs) keys.emplace(absl::StrJoin(program.command, "\n"), program.key);
  const json::value all = parse_or_null(report.substr(std::min(report.find('{'), report.size())));
  for (const json::value& entry : items(member(all, "tests"))) {
    std::string pattern = text_at(entry, "name");
    RE2::GlobalReplace(&pattern, R"([\^$.\[\]()|?+*\\])", R"(\\\0)");
    pattern = absl::StrCat("|^", pattern, "$");
    const Words command = texts_at(entry, "command");
    bool is_known = false;
    for (auto first = command.begin(); first != command.end() && !is_known; ++first) {
      for (auto [key, end] = keys.equal_range(absl::StrJoin(first, command.end(), "\n")); key != end; ++key) {
        patterns_[key->second] += pattern;
        is_known = true;
      }
    }
    if (!is_known) unknown_ += pattern;
  }
}

// The last -R prevails, and CTest adds the fixtures that the entries require.
Words CtestEntries::options_for(const TestProgram& program) const {
  constexpr std::size_t kMaxPattern_bytes = 20'000;  // CMake refuses a much longer one.
  if (patterns_.empty()) return {};
  const auto own = patterns_.find(program.key);
  const std::string pattern = (own == patterns_.end() ? "" : own->second) + unknown_;
  if (pattern.empty() || pattern.size() > kMaxPattern_bytes) return {};
  return {"-R", pattern.substr(1)};
}

}  // namespace wt::harness::launch
