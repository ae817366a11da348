#include "harness/replay/scenario/saved_values.h"

#include <absl/strings/str_replace.h>

namespace wt::harness::scenario {
namespace {

std::string placeholder_of(const std::string& name) {
  return "${" + name + "}";
}

void add_names(std::string_view text, std::set<std::string>& names) {
  const std::string enclosed = "\"" + std::string(text) + "\"";
  constexpr std::string_view kOpening = "\"${";
  for (std::size_t at = enclosed.find(kOpening); at != std::string::npos; at = enclosed.find(kOpening, at)) {
    at += kOpening.size();
    const std::size_t end = enclosed.find_first_of("}\"", at);
    if (end != std::string::npos && enclosed.compare(end, 2, "}\"") == 0)
      names.insert(enclosed.substr(at, end - at));
  }
}

}  // namespace

std::set<std::string> names_in(const cluster::json::object& fields) {
  std::set<std::string> names;
  for (const auto& field : fields) {
    if (field.value().is_string()) add_names(cluster::view(field.value().get_string()), names);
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
  if (values_.empty()) return;
  for (const std::string& name : names_in(fields)) {
    const auto saved = values_.find(name);
    if (saved == values_.end()) continue;
    const std::string placeholder = placeholder_of(name);
    for (auto& field : fields) {
      if (!field.value().is_string()) continue;
      const std::string text(cluster::view(field.value().get_string()));
      if (text == placeholder) {
        field.value() = saved->second;
      } else {
        field.value() =
            absl::StrReplaceAll(text, {{"\"" + placeholder + "\"", cluster::json::serialize(saved->second)}});
      }
    }
  }
}

}  // namespace wt::harness::scenario
