#include "harness/replay/scenario/saved_values.h"

#include <algorithm>

namespace wt::harness::scenario {
namespace {

// One or more dollar signs and a name in braces, with a quote or an end of the text on either side.
struct Mention {
  std::size_t begin = 0;
  std::size_t end = 0;
  bool is_escaped = false;
  std::string name;
};

std::vector<Mention> mentions_in(std::string_view text) {
  std::vector<Mention> mentions;
  for (std::size_t at = text.find('$'); at != std::string_view::npos; at = text.find('$', at + 1)) {
    if (at > 0 && text[at - 1] != '"') continue;
    const std::size_t opening = text.find_first_not_of('$', at);
    if (opening == std::string_view::npos || text[opening] != '{') continue;
    const std::size_t closing = text.find_first_of("}\"", opening);
    if (closing == std::string_view::npos || text[closing] != '}') continue;
    if (closing + 1 < text.size() && text[closing + 1] != '"') continue;
    mentions.push_back(
        {at, closing + 1, opening > at + 1, std::string(text.substr(opening + 1, closing - opening - 1))});
  }
  return mentions;
}

bool saves_something(const std::vector<Step>& steps) {
  return std::ranges::any_of(steps, [](const Step& step) { return !step.save.empty(); });
}

void escape_others(cluster::json::object& fields, const std::set<std::string>& saved) {
  for (auto& field : fields) {
    cluster::json::string* const text = field.value().if_string();
    if (text == nullptr) continue;
    std::size_t added = 0;
    for (const Mention& mention : mentions_in(cluster::view(*text))) {
      if (mention.is_escaped || !saved.contains(mention.name)) text->insert(mention.begin + added++, "$");
    }
  }
}

}  // namespace

std::set<std::string> names_in(const cluster::json::object& fields) {
  std::set<std::string> names;
  for (const auto& field : fields) {
    if (!field.value().is_string()) continue;
    for (const Mention& mention : mentions_in(cluster::view(field.value().get_string()))) {
      if (!mention.is_escaped) names.insert(mention.name);
    }
  }
  return names;
}

std::string declare_names(const Step& step, std::set<std::string>& saved) {
  const auto first_unknown = [&saved](const cluster::json::object& fields) -> std::string {
    for (const std::string& name : saved.empty() ? std::set<std::string>() : names_in(fields)) {
      if (!saved.contains(name)) return "No step before this one saves the name \"" + name + "\".";
    }
    return "";
  };
  if (std::string problem = first_unknown(step.call); !problem.empty()) return problem;
  for (const auto& [name, pointer] : step.save) {
    if (name.empty() || name.find_first_of("}\"\\") != std::string::npos)
      return "The key of a 'save' is a name without braces, quotes and backslashes.";
    if (!pointer.starts_with('/'))
      return "The value of a 'save' is a JSON pointer, such as /response/memberId.";
    saved.insert(name);
  }
  return step.expect ? first_unknown(*step.expect) : "";
}

void escape_unsaved_names(std::vector<Step>& steps) {
  if (!saves_something(steps)) return;
  std::set<std::string> saved;
  for (Step& step : steps) {
    escape_others(step.call, saved);
    for (const auto& [name, pointer] : step.save) saved.insert(name);
    if (step.expect) escape_others(*step.expect, saved);
  }
}

SavedValues::SavedValues(const std::vector<Step>& steps) : has_escapes_(saves_something(steps)) {}

std::string SavedValues::take(const Step& step, const cluster::json::object& result) {
  if (step.save.empty()) return "";
  const cluster::json::value whole = result;
  for (const auto& [name, pointer] : step.save) {
    boost::system::error_code error;
    const cluster::json::value* const part = whole.find_pointer(pointer, error);
    if (part == nullptr) return "the result has no " + pointer + " to save as '" + name + "'";
    values_[name] = *part;
  }
  return "";
}

void SavedValues::fill(cluster::json::object& fields) const {
  if (values_.empty() && !has_escapes_) return;
  for (auto& field : fields) {
    if (!field.value().is_string()) continue;
    const std::string_view text = cluster::view(field.value().get_string());
    std::string filled;
    std::size_t copied = 0;  // `filled` stands for so much of the text.
    const cluster::json::value* whole = nullptr;
    for (const Mention& mention : mentions_in(text)) {
      const auto saved = mention.is_escaped ? values_.end() : values_.find(mention.name);
      if (mention.is_escaped && has_escapes_) {
        filled += text.substr(copied, mention.begin - copied);
        copied = mention.begin + 1;
      } else if (saved != values_.end() && mention.end - mention.begin == text.size()) {
        whole = &saved->second;
      } else if (saved != values_.end() && mention.begin > copied && mention.end < text.size()) {
        // The value brings its own quotes, if it needs any.
        filled += text.substr(copied, mention.begin - 1 - copied);
        filled += cluster::json::serialize(saved->second);
        copied = mention.end + 1;
      }
    }
    if (whole != nullptr) {
      field.value() = *whole;
    } else if (copied > 0) {
      field.value() = filled.append(text.substr(copied));
    }
  }
}

}  // namespace wt::harness::scenario
