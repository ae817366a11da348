#include "harness/cli/launch/command_name.h"

#include <absl/strings/match.h>
#include <absl/strings/str_split.h>
#include <re2/re2.h>

#include <vector>

#include "harness/check/oracle/roles.h"

namespace wt::harness::launch {

std::string name_of_command(const std::string& script) {
  static const RE2 kEarlierCommands(
      R"((?s)^(?:\\.|'[^']*'|"(?:\\.|[^"\\])*"|\([^)]*\)|[^\\'"(])*(?:;|\n|&&))", RE2::Latin1);
  static const RE2 kQuotedValue(R"(=(?:'[^']*'|"[^"]*"))", RE2::Latin1);
  static const RE2 kNoName(
      R"(|\..*|.*#.*|[!{}:]|case|cd|done|esac|eval|exit|fi|for|if|read|ready|set|shift|source|test|trap|until|wait|while)",
      RE2::Latin1);
  std::string last = script.substr(0, script.find_last_not_of("; \t\n") + 1);
  RE2::Replace(&last, kEarlierCommands, "");
  RE2::GlobalReplace(&last, kQuotedValue, "=");
  std::vector<std::string> words = absl::StrSplit(last, absl::ByAnyChar(" \t'\""), absl::SkipEmpty());
  std::erase_if(words, [](const std::string& word) {
    return word == "exec" || word == "env" || absl::StrContains(word, "=");
  });
  const std::string name = oracle::process_name(words);
  return RE2::FullMatch(name, kNoName) ? "service" : name;
}

}  // namespace wt::harness::launch
