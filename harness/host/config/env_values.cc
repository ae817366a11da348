#include "harness/host/config/env_values.h"

#include <algorithm>

#include "absl/strings/ascii.h"
#include "harness/core/text/text.h"
#include "harness/host/config/config_file.h"

namespace wt::harness {
namespace {

constexpr int kMostNestedPlaceholders = 16;

std::string_view leading_variable(std::string_view text) {
  if (text.empty() || absl::ascii_isdigit(static_cast<unsigned char>(text.front()))) return {};
  return {text.begin(), std::ranges::find_if_not(text, [](unsigned char letter) {
            return absl::ascii_isalnum(letter) || letter == '_';
          })};
}

std::size_t find_closing_brace(std::string_view text) {
  int open = 0;
  for (std::size_t at = 0; at < text.size(); ++at) {
    if (text[at] == '{') ++open;
    if (text[at] == '}' && --open == 0) return at;
  }
  return std::string_view::npos;
}

// An image writes its variables into a properties file, so those escapes count within any quotes.
void append_unescaped(std::string_view text, EnvValue& out) {
  out.text += unescape_property(text).value_or(std::string(text));
}

void add_doubt(const std::string& clause, EnvValue& out) {
  constexpr std::size_t kEnough_bytes = 500;
  if (out.doubt.size() < kEnough_bytes && out.doubt.find(clause) == std::string::npos)
    out.doubt += (out.doubt.empty() ? "" : ", and ") + clause;
}

std::string_view without_quotes_and_comment(std::string_view text, EnvValue& out) {
  if (!begins_with_quote(text)) {
    text = text.substr(0, text.find(" #"));
    const std::size_t end = text.find_last_not_of(" \t") + 1;
    return text.substr(0, text.substr(0, end).ends_with('\\') ? end + 1 : end);
  }
  const std::string_view rest = text.substr(1);
  const std::size_t end = find_unescaped(rest, text.front());
  // Between outer quotes, a JAAS config has quotes of its own, which a password's # may follow.
  const bool is_enclosed = rest.ends_with(text.front());
  if (end != std::string_view::npos && is_blank_or_comment(rest.substr(end + 1)) &&
      !(is_enclosed && rest.substr(end + 1).starts_with('#')))
    return rest.substr(0, end);
  const std::size_t last = rest.rfind(text.front());
  if (!is_enclosed)
    add_doubt(last == std::string_view::npos
                  ? "has no closing quote, so its first quote stays"
                  : "has text after its closing quote, so it ends at its last quote",
              out);
  return last == std::string_view::npos ? text : rest.substr(0, last);
}

}  // namespace

bool begins_with_quote(std::string_view text) {
  return text.starts_with('"') || text.starts_with('\'');
}

std::size_t find_unescaped(std::string_view text, char sign) {
  for (std::size_t at = 0; at < text.size(); at += text[at] == '\\' ? 2 : 1) {
    if (text[at] == sign) return at;
  }
  return std::string_view::npos;
}

bool is_blank_or_comment(std::string_view text) {
  const std::size_t first = text.find_first_not_of(" \t");
  return first == std::string_view::npos || text[first] == '#';
}

StatusOr<EnvValue> EnvValues::read(const std::string& name, const std::optional<std::string>& written) {
  EnvValue value;
  if (!written) {
    if (find(name) == nullptr || !resolve(name, 0, value)) return value;
  } else if (written->starts_with('\'')) {
    append_unescaped(without_quotes_and_comment(*written, value), value);
  } else {
    expand(without_quotes_and_comment(*written, value), 0, value);
  }
  if (inserted_bytes_ > kMostInserted_bytes)
    return make_status(StatusCode::kInvalidArgument, "its placeholders stand for more than 4 MiB");
  earlier_[name] = value.text;
  return value;
}

const std::string* EnvValues::find(std::string_view name) const {
  for (const Variables* const variables : {&environment_, &earlier_}) {
    if (const auto found = variables->find(std::string(name)); found != variables->end())
      return &found->second;
  }
  return nullptr;
}

void EnvValues::expand(std::string_view text, int depth, EnvValue& out) {
  for (std::size_t sign = 0; (sign = find_unescaped(text, '$')) != std::string_view::npos;) {
    append_unescaped(text.substr(0, sign), out);
    text.remove_prefix(sign);
    std::size_t size = 1;
    bool is_resolved = false;
    if (text.starts_with("$$")) {
      size = 2;
      add_doubt("keeps both signs of $$, whereas Compose keeps one", out);
    } else if (text.starts_with("${")) {
      const std::size_t end = find_closing_brace(text);
      size = std::min(end, text.size() - 1) + 1;
      is_resolved = end != std::string_view::npos && resolve(text.substr(2, end - 2), depth, out);
      const std::string name = shortened(std::string(leading_variable(text.substr(2))), 60);
      if (!is_resolved) add_doubt("keeps the placeholder ${" + name + "}, which has no value", out);
    } else if (const std::string_view name = leading_variable(text.substr(1)); !name.empty()) {
      size += name.size();
      is_resolved = resolve(name, depth, out);
      if (!is_resolved) add_doubt("keeps a $ and the word after it, which names no variable", out);
    }
    if (!is_resolved) append_unescaped(text.substr(0, size), out);
    text.remove_prefix(size);
  }
  append_unescaped(text, out);
}

// `placeholder` is a name, which one of - + ? :- :+ :? and a text may follow.
bool EnvValues::resolve(std::string_view placeholder, int depth, EnvValue& out) {
  const std::string_view name = leading_variable(placeholder);
  if (name.empty() || depth == kMostNestedPlaceholders) return false;
  const std::string* value = find(name);
  std::string_view rest = placeholder.substr(name.size());
  if (rest.size() > 1 && rest.front() == ':') {
    rest.remove_prefix(1);
    if (value != nullptr && value->empty()) value = nullptr;
  }
  if (!rest.empty() && rest.find_first_of("-+?") != 0) return false;
  if (rest.starts_with(value == nullptr ? '-' : '+')) {
    expand(rest.substr(1), depth + 1, out);
    return true;
  }
  if (value == nullptr) return rest.starts_with('+');
  if (inserted_bytes_ <= kMostInserted_bytes) {
    inserted_bytes_ += value->size();
    out.text += *value;
  }
  return true;
}

}  // namespace wt::harness
