#include "harness/core/secrets/command_lines.h"

#include <re2/re2.h>

#include <utility>

#include "harness/core/secrets/names.h"
#include "harness/core/text/text.h"

namespace wt::harness::secrets {
namespace {

constexpr const char* kMask = "***";

// A variable's name and a file's name are no secrets.
bool refers_to_secret(const std::string& value) {
  return value.starts_with('$') || value.starts_with("file:");
}

// `flag` is the word before it.
std::string in_word(const std::string& flag, const std::string& word) {
  static const RE2 kAssignment(R"((?s)((?:--set=|-D)?([\w.-]+)=)(.+))", RE2::Latin1);
  if (refers_to_secret(word)) return word;
  if (flag == "--sasl-user" || word.starts_with("--sasl-user=")) {
    const std::size_t password_at = word.find(':') + 1;
    return refers_to_secret(word.substr(password_at)) ? word : word.substr(0, password_at) + kMask;
  }
  const bool takes_secret = flag.starts_with("--") && !flag.starts_with("--no-") &&
                            flag.find('=') == std::string::npos && is_secret_name(flag);
  if (takes_secret && (flag == "--token-key" || !word.starts_with('-'))) return kMask;
  // A script may begin with an assignment, whose value then ends with the shell's word.
  static const RE2 kBeforeScript("-[a-z]*c|--(service|peer|prepare|check|test|ready)");
  const bool has_words = word.find_first_of(" \t\n") != std::string::npos;
  if (has_words && RE2::FullMatch(flag, kBeforeScript)) return in_shell_text(word);
  std::string start;
  std::string name;
  std::string value;
  if (RE2::FullMatch(word, kAssignment, &start, &name, &value) && is_secret_name(name))
    return refers_to_secret(value) ? word : start + kMask;
  return has_words ? in_shell_text(word) : in_urls(word);
}

std::string without_quotes(const std::string& word) {
  std::string plain;
  char quote = 0;
  for (std::size_t at = 0; at < word.size(); ++at) {
    const char letter = word[at];
    if (quote == 0 ? letter == '"' || letter == '\'' : letter == quote) {
      quote = quote == 0 ? letter : '\0';
    } else {
      plain += letter == '\\' && quote != '\'' && at + 1 < word.size() ? word[++at] : letter;
    }
  }
  return plain;
}

}  // namespace

std::string in_shell_text(const std::string& text) {
  static const RE2 kWord(R"re((?s)((?:'[^']*'|"(?:[^"\\]|\\.)*"|\\.|[^\s'"\\;&|()])+))re", RE2::Latin1);
  std::string hidden;
  std::string flag;
  re2::StringPiece rest(text);
  re2::StringPiece found;
  for (const char* copied = rest.data();; copied = rest.data()) {
    if (!RE2::FindAndConsume(&rest, kWord, &found)) return hidden.append(copied);
    const std::string word(found.data(), found.size());
    const std::string plain = without_quotes(word);
    const std::string masked = in_word(std::exchange(flag, plain), plain);
    hidden.append(copied, found.data());
    hidden += masked == plain ? word : word == plain ? masked : shell_quoted(masked);
  }
}

std::vector<std::string> in_command_line(std::vector<std::string> words) {
  std::string flag;
  for (std::string& word : words) word = in_word(std::exchange(flag, word), word);
  return words;
}

}  // namespace wt::harness::secrets
