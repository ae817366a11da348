#include "harness/search/rule_text.h"

#include <absl/strings/ascii.h>
#include <absl/strings/str_cat.h>
#include <absl/strings/str_join.h>
#include <absl/strings/str_replace.h>

#include <utility>

#include "harness/core/text/glob.h"
#include "harness/core/text/text.h"

namespace wt::harness::search {
namespace {

// Spells a method of the Python package as the language's package does.
std::string method_name(const std::string& snake, const std::string& language) {
  if (language == "python" || language == "cpp") return snake;
  std::string name;
  bool upper = language == "go";
  for (const char c : snake) {
    if (c != '_') name += upper ? absl::ascii_toupper(static_cast<unsigned char>(c)) : c;
    upper = c == '_';
  }
  return language == "go" ? absl::StrReplaceAll(name, {{"Id", "ID"}, {"Api", "API"}}) : name;
}

std::string duration_text(std::int64_t ms, const std::string& language) {
  const std::string number = std::to_string(ms);
  if (language == "python") return absl::StrCat(static_cast<double>(ms) / 1000);
  if (language == "cpp") return "std::chrono::milliseconds(" + number + ")";
  if (language == "java") return "Duration.ofMillis(" + number + ")";
  return language == "go" ? number + " * time.Millisecond" : number;
}

std::string literal_of(const json::value& value) {
  return value.is_string() ? string_literal(text_of(value)) : json::serialize(value);
}

}  // namespace

std::string language_of(const std::vector<std::vector<std::string>>& command_lines) {
  constexpr std::pair<const char*, const char*> kPrograms[] = {
      {"py*", "python"}, {"*.py", "python"},  {"tox", "python"}, {"java", "java"},
      {"mvn*", "java"},  {"gradle*", "java"}, {"node", "node"},  {"np[mx]", "node"},
      {"yarn", "node"},  {"go", "go"},        {"*.test", "go"}};
  for (const std::vector<std::string>& arguments : command_lines) {
    if (arguments.empty()) continue;
    if (arguments.size() > 1 && arguments[1].starts_with("-test.")) return "go";
    const std::string program = arguments[0].substr(arguments[0].rfind('/') + 1);
    for (const auto& [pattern, language] : kPrograms) {
      if (matches_glob(pattern, program)) return language;
    }
  }
  return "http";
}

std::string rule_text(const json::value& rule, const std::string& language) {
  if (language == "http") return "POST /v1/rules " + json::serialize(rule);
  std::string text = language == "python" ? "wavetank" : language == "node" ? "await tank" : "tank";
  if (language == "cpp") text = "cluster";
  const auto call = [&](const std::string& method, const std::string& argument) {
    text += "." + method_name(method, language) + "(" + argument + ")";
  };
  call("on", literal_of(member(rule, "point")));
  for (const char* filter :
       {"api", "command", "topic", "group", "transactional_id", "client_id", "nth", "skip"}) {
    if (!member(rule, filter).is_null()) call(filter, literal_of(member(rule, filter)));
  }
  if (flag_at(rule, "restart")) call("restart", "");
  const std::string action = text_at(rule, "action");
  const std::int64_t delay_ms = number_at(rule, "delay_ms");
  if (action == "delay") {
    call(action, duration_text(delay_ms, language));
  } else {
    if (delay_ms > 0) call("after", duration_text(delay_ms, language));
    call(action, action == "answer" ? literal_of(member(rule, "error")) : "");
  }
  return language == "python" || language == "go" ? text : text + ";";
}

// The search has put the test and its part into each name.
std::string injection_text(const std::vector<faults::Fault>& chosen) {
  const auto append = [](std::string* out, const faults::Fault& fault) {
    *out +=
        "{" + string_literal(faults::any_client_fault(fault.kind, fault.site.api).at(fault.nth).name()) + "}";
  };
  return "tank.inject({" + absl::StrJoin(chosen, ", ", append) + "});";
}

}  // namespace wt::harness::search
