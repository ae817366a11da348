#include "harness/process/faults/names.h"

#include <absl/strings/numbers.h>
#include <absl/strings/str_cat.h>
#include <re2/re2.h>

#include <map>

namespace wt::harness::faults {
namespace {

const std::map<std::string, Fault>& table_faults() {
  static const auto* const kFaults = [] {
    auto* const all = new std::map<std::string, Fault>;
    for (const RequestRow& request : kRequests) {
      for (const KindRow& row : kKinds) {
        if (!strikes_any_client(row.kind, request)) continue;
        Fault fault = any_client_fault(row.kind, std::string(request.name));
        all->emplace(fault.stem, std::move(fault));
      }
    }
    return all;
  }();
  return *kFaults;
}

// Of the kinds with one action, the error or the delay chooses.
Kind kind_of_rule(const Fault& fault) {
  if (find_request(fault.site.api) == nullptr || fault.action == "hold") return Kind::point;
  if (fault.action == "answer") {
    const bool refuses =
        fault.error == kKafkaRefusal || fault.error == kPulsarRefusal || fault.error == kPulsarCppRefusal;
    return refuses ? Kind::refused : Kind::retriable;
  }
  Kind found = Kind::point;
  for (const KindRow& row : kKinds) {
    if (row.has(of_outage_stage) || row.has(repeats)) continue;
    if (row.action == fault.action && (found == Kind::point || row.delay_ms == fault.delay_ms))
      found = row.kind;
  }
  return found;
}

bool is_same_rule(const Fault& one, const Fault& other) {
  return one.point == other.point && one.action == other.action && one.site == other.site &&
         one.error == other.error && one.delay_ms == other.delay_ms;
}

std::string name_of_parts(const Fault& fault) {
  const auto part = [](const char* words, const std::string& text) {
    return text.empty() ? "" : words + text;
  };
  const Site& site = fault.site;
  return absl::StrCat("cluster: ", fault.action, " at ", fault.point, part(" for ", site.api),
                      part(" with ", fault.error),
                      fault.delay_ms == 0 ? "" : absl::StrCat(" after ", fault.delay_ms, " ms"),
                      part(" on topic ", site.topic), part(" in group ", site.group),
                      part(" in transaction ", site.transactional_id), part(" by ", site.client_id));
}

}  // namespace

bool strikes_any_client(Kind kind, const RequestRow& request) {
  if (kind == Kind::late_markers) return request.role == Role::transaction_end;
  if (kind == Kind::response_outage) return request.changes_state() || request.name == "InitProducerId";
  return row_of(kind).subject == Subject::request && !kSignals.has(kind) && !kAtDeliveries.has(kind) &&
         (request.kinds.has(kind) || request.can_have_outage(kind));
}

Fault any_client_fault(Kind kind, const std::string& api) {
  Fault fault = request_fault(kind, {api});
  // A failure after the work is the telling one, but an ACK mostly has no response.
  if (find_request(api)->is_pulsar && row_of(kind).has(after_handling) && api != "ACK")
    fault.point = "pulsar.command.answered";
  return fault;
}

Fault rule_fault(std::string point, std::string action, Site site, std::string error, std::int64_t delay_ms) {
  Fault fault{.point = std::move(point),
              .action = std::move(action),
              .error = std::move(error),
              .delay_ms = delay_ms,
              .site = std::move(site)};
  fault.kind = kind_of_rule(fault);
  const auto listed =
      table_faults().find(absl::StrCat(std::string(row_of(fault.kind).name), " ", fault.site.api));
  if (listed != table_faults().end() && is_same_rule(listed->second, fault)) return listed->second;
  fault.stem = name_of_parts(fault);
  return fault;
}

std::optional<Fault> fault_named(const std::string& stem) {
  if (const auto listed = table_faults().find(stem); listed != table_faults().end()) return listed->second;
  if (!stem.starts_with("cluster: ")) return std::nullopt;
  static const LazyRE2 kParts = {
      R"((?s)cluster: (\S+) at (\S+)(?: for (\S+))?(?: with (\S+))?(?: after (\d{1,9}) ms)?(?: on topic (\S+))?)"
      R"((?: in group (.+?))?(?: in transaction (.+?))?(?: by (.+))?)"};
  Fault parts;
  Site& site = parts.site;
  std::string delay;
  if (!RE2::FullMatch(stem, *kParts, &parts.action, &parts.point, &site.api, &parts.error, &delay,
                      &site.topic, &site.group, &site.transactional_id, &site.client_id))
    return std::nullopt;
  return rule_fault(parts.point, parts.action, site, parts.error, delay.empty() ? 0 : std::stoll(delay));
}

std::optional<std::pair<std::string, std::uint64_t>> split_number(std::string_view name) {
  const std::size_t mark = name.rfind(" #");
  std::uint64_t number = 0;
  if (mark == std::string_view::npos || !absl::SimpleAtoi(std::string(name.substr(mark + 2)), &number))
    return std::nullopt;
  return std::pair(std::string(name.substr(0, mark)), number);
}

}  // namespace wt::harness::faults
