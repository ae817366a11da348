#include "harness/host/gateway/principal_rules.h"

#include <re2/re2.h>

#include <algorithm>
#include <utility>

#include "absl/strings/ascii.h"

namespace wt::harness {
namespace {

// Takes what precedes the next slash that is not escaped, and that slash.
std::optional<std::string> take_part(std::string_view& text) {
  std::size_t end = 0;
  while (end < text.size() && text[end] != '/') end += text[end] == '\\' ? 2 : 1;
  if (end >= text.size()) return std::nullopt;
  std::string part(text.substr(0, end));
  text.remove_prefix(end + 1);
  return part;
}

// Java writes a group as $1 and escapes any character. A group that the pattern lacks stays as it is written.
std::string to_rewrite(std::string_view replacement, int groups) {
  std::string out;
  for (std::size_t at = 0; at < replacement.size(); ++at) {
    const char next = at + 1 < replacement.size() ? replacement[at + 1] : '\0';
    if (replacement[at] == '\\') {
      out += next == '\\' ? "\\\\" : std::string(1, next);
      ++at;
    } else {
      out +=
          replacement[at] == '$' && next >= '0' && next <= '0' + std::min(groups, 9) ? '\\' : replacement[at];
    }
  }
  return out;
}

}  // namespace

StatusOr<PrincipalRules> PrincipalRules::parse(std::string_view text) {
  constexpr std::string_view kDefault = "DEFAULT";
  constexpr std::string_view kRule = "RULE:";
  PrincipalRules out;
  for (;;) {
    text.remove_prefix(std::min(text.find_first_not_of(", \t\r\n"), text.size()));
    if (text.empty()) break;
    Rule& rule = out.rules_.emplace_back();
    if (text.starts_with(kDefault)) {
      text.remove_prefix(kDefault.size());
      continue;
    }
    const std::string start =
        "'ssl.principal.mapping.rules' has an invalid rule at '" + std::string(text) + "': ";
    const bool is_rule = text.starts_with(kRule);
    if (is_rule) text.remove_prefix(kRule.size());
    const std::optional<std::string> pattern = take_part(text);
    const std::optional<std::string> replacement = take_part(text);
    if (!is_rule || !pattern || !replacement)
      return make_status(StatusCode::kInvalidArgument,
                         start + "write DEFAULT or RULE:pattern/replacement/[LU].");
    rule.pattern = std::make_shared<const RE2>(*pattern, RE2::Quiet);
    if (!rule.pattern->ok())
      return make_status(StatusCode::kInvalidArgument, start + rule.pattern->error() + ".");
    rule.replacement = to_rewrite(*replacement, rule.pattern->NumberOfCapturingGroups());
    if (text.starts_with('L') || text.starts_with('U')) {
      rule.letter_case = text.front();
      text.remove_prefix(1);
    }
  }
  return out;
}

std::optional<std::string> PrincipalRules::map(const std::string& subject) const {
  if (rules_.empty()) return subject;
  for (const Rule& rule : rules_) {
    if (rule.pattern == nullptr) return subject;
    if (!RE2::FullMatch(subject, *rule.pattern)) continue;
    std::string principal = subject;
    RE2::GlobalReplace(&principal, *rule.pattern, rule.replacement);
    if (rule.letter_case == 'L') absl::AsciiStrToLower(&principal);
    if (rule.letter_case == 'U') absl::AsciiStrToUpper(&principal);
    return principal;
  }
  return std::nullopt;
}

}  // namespace wt::harness
