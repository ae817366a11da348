#include "sim/registry/rest/handlers.h"

#include <algorithm>
#include <charconv>
#include <utility>

#include "sim/registry/errors.h"
#include "sim/registry/limits.h"
#include "sim/registry/names.h"

namespace wt::registry {

void Exchange::ignore(Ignored part) const {
  if (std::find(ignored.begin(), ignored.end(), part) == ignored.end()) ignored.push_back(std::move(part));
}

bool Exchange::flag(std::string_view name) const {
  constexpr std::string_view kTrue = "true";
  constexpr char kLowerCaseBit = 0x20;
  const std::string_view value = parameter(name);
  return std::equal(value.begin(), value.end(), kTrue.begin(), kTrue.end(),
                    [](char letter, char wanted) { return (letter | kLowerCaseBit) == wanted; });
}

bool Exchange::lists(bool deleted) const {
  return flag("deletedOnly") ? deleted : !deleted || flag("deleted");
}

Page::Page(const Exchange& exchange)
    : skip_(to_int32(exchange.parameter("offset")).value_or(0)),
      left_(to_int32(exchange.parameter("limit")).value_or(-1)) {}

bool Page::wants_next() {
  if (skip_-- > 0 || left_ == 0) return false;
  --left_;
  return true;
}

Outcome Page::outcome() const {
  return respond(items_);
}

Outcome respond(const JsonValue& body, std::vector<Change> changes) {
  Outcome outcome;
  outcome.body = print_json(body);
  outcome.changes = std::move(changes);
  return outcome;
}

std::optional<std::int32_t> to_int32(std::string_view text) {
  std::int32_t number = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), number);
  if (error != std::errc() || end != text.data() + text.size()) return std::nullopt;
  return number;
}

Status check_name(const std::string& name) {
  if (name.size() > kMaxName_bytes) {
    return failure(Error::invalid_subject, "A subject with its context has at most " +
                                               std::to_string(kMaxName_bytes) + " bytes, and this one has " +
                                               std::to_string(name.size()) + ".");
  }
  if (local_name(name) == "__GLOBAL" || local_name(name) == "__EMPTY" || name.starts_with(":*:"))
    return failure(Error::invalid_subject, "The name '" + name + "' is reserved.");
  return ok_status();
}

std::vector<std::string> subjects_with_prefix(const Exchange& exchange, std::string_view default_prefix) {
  constexpr std::string_view kAllContexts = ":*:";
  const bool given = exchange.call.request->query.contains("subjectPrefix");
  const std::string_view written = given ? exchange.parameter("subjectPrefix") : default_prefix;
  const bool wildcard = written.starts_with(kAllContexts);
  const std::string prefix =
      qualify(written.substr(wildcard ? kAllContexts.size() : 0), exchange.call.context);
  // A context in the path narrows the wildcard to that context.
  const bool all_contexts = wildcard && exchange.call.context.empty();
  std::vector<std::string> names;
  for (const auto& [name, versions] : exchange.subjects.subjects()) {
    if ((all_contexts || context_of(name) == context_of(prefix)) &&
        local_name(name).starts_with(local_name(prefix)))
      names.push_back(name);
  }
  return names;
}

}  // namespace wt::registry
