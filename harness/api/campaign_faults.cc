#include "harness/api/campaign_faults.h"

#include <absl/strings/str_cat.h>

#include <algorithm>
#include <array>
#include <span>
#include <string_view>

#include "harness/simulation/rule_request.h"
#include "harness/simulation/single_faults.h"
#include "harness/timeline/text.h"
#include "sim/cluster/commands/rule_request.h"
#include "sim/cluster/commands/unmatchable_rules.h"
#include "sim/faults/points.h"

namespace wavetank {
inline namespace v1 {
namespace sim {
namespace {

namespace catalogue = wt::harness::catalogue;
using catalogue::ApiRow;
using catalogue::FaultKind;
using catalogue::Role;

// Clients give up a request, and coordinators a transaction, after 60 s by default.
constexpr std::int64_t kStalledResponse_ms = 70'000;

struct Protocol {
  std::span<const ApiRow> apis;
  const char* received;  // A request passes these two points.
  const char* answered;
  const char* final_error;  // No client retries a write after it.
  const char* transaction_end;
};

constexpr std::array<Protocol, 2> kProtocols = {{
    {catalogue::kKafkaApis, "kafka.request.received", "kafka.request.answered", catalogue::kKafkaRefusal,
     "EndTxn"},
    {catalogue::kPulsarCommands, "pulsar.command.received", "pulsar.command.answered",
     catalogue::kPulsarRefusal, "END_TXN"},
}};

bool is_of_pulsar(const Fault& fault) {
  return fault.point.starts_with("pulsar.");
}

const Protocol& protocol_of(const Fault& fault) {
  return kProtocols.at(is_of_pulsar(fault) ? 1 : 0);
}

const ApiRow* row_of(const Fault& fault) {
  const std::span<const ApiRow> apis = protocol_of(fault).apis;
  const auto found = std::ranges::find(apis, std::string_view(fault.api), &ApiRow::name);
  return found == apis.end() || found->role == Role::lookup ? nullptr : &*found;
}

Fault counter_of(const Protocol& protocol, std::string_view api) {
  return {protocol.received, "observe", 0, std::string(api)};
}

// A client that stalls loses its session or its transaction, so those two actions stand for a stall.
std::vector<Fault> kinds_of(const Protocol& protocol, const ApiRow& row, bool has_members,
                            bool has_transactions) {
  std::vector<Fault> kinds;
  const auto add = [&](const char* point, FaultKind kind, std::string_view error = {},
                       std::int64_t delay_ms = 0) {
    kinds.push_back({point, std::string(catalogue::row_of(kind).action), 1, std::string(row.name),
                     std::string(error), delay_ms});
  };
  const bool writes = row.role == Role::write;
  add(protocol.received, FaultKind::lost_response);
  if (!row.retriable_error.empty())
    add(protocol.received, FaultKind::retriable, row.retriable_error, catalogue::kRetriableDelay_ms);
  if (row.role == Role::commit || row.role == Role::heartbeat || (writes && has_members))
    add(protocol.received, FaultKind::evict);
  if (row.role == Role::heartbeat || row.role == Role::other) return kinds;
  if (row.role == Role::transaction_end || (writes && has_transactions))
    add(protocol.received, FaultKind::fence);
  add(protocol.received, FaultKind::lost_request);
  add(protocol.answered, FaultKind::slow, {}, catalogue::kPastAutomaticCommit_ms);
  add(protocol.answered, FaultKind::crash);
  if (!writes) return kinds;
  add(protocol.received, FaultKind::refused, protocol.final_error);
  add(protocol.answered, FaultKind::slow, {}, kStalledResponse_ms);
  return kinds;
}

}  // namespace

std::string site_of(const Fault& fault) {
  return fault.api.empty() ? fault.point : fault.point + " for " + fault.api;
}

std::vector<Fault> counters_of(const wt::cluster::ClusterOptions& options) {
  std::vector<Fault> counters;
  for (const wt::FaultPoint& point : wt::kFaultPoints) {
    counters.push_back({std::string(point.name), "observe", 0});
    for (const Protocol& protocol : kProtocols) {
      if (point.name != protocol.received) continue;
      for (const ApiRow& row : protocol.apis) {
        if (row.role != Role::lookup) counters.push_back(counter_of(protocol, row.name));
      }
    }
  }
  // In strict mode a warning would be an error.
  std::erase_if(counters, [&options](const Fault& counter) {
    namespace commands = wt::cluster::commands;
    wt::cluster::json::object fields = wt::harness::rule_request(rule_of(counter)).value();
    fields.erase("do");
    const wt::FaultRule rule =
        commands::to_fault_rule(*commands::read<commands::RuleRequest>(fields)).value();
    return commands::warning_about(options, rule).has_value();
  });
  return counters;
}

std::vector<Fault> point_faults(const std::map<std::string, std::uint64_t>& passes, std::uint64_t per_site) {
  std::vector<Fault> faults;
  for (const wt::harness::Fault& single : wt::harness::single_faults(passes, per_site)) {
    // Nobody releases what is held, and the program may wait for it. A delay does the same for a while.
    if (single.action != "hold") faults.push_back({single.point, single.action, single.nth});
  }
  return faults;
}

std::vector<Fault> request_faults(const std::map<std::string, std::uint64_t>& passes,
                                  std::uint64_t per_site) {
  std::vector<Fault> faults;
  for (const Protocol& protocol : kProtocols) {
    const auto count = [&](std::string_view api) -> std::uint64_t {
      const auto found = passes.find(site_of(counter_of(protocol, api)));
      return found == passes.end() ? 0 : found->second;
    };
    const bool has_members = count("JoinGroup") + count("ConsumerGroupHeartbeat") > 0;
    for (const ApiRow& row : protocol.apis) {
      for (Fault& kind : kinds_of(protocol, row, has_members, count(protocol.transaction_end) > 0)) {
        for (const std::uint64_t nth : wt::harness::spread(count(row.name), per_site)) {
          kind.nth = nth;
          faults.push_back(kind);
        }
      }
    }
  }
  return faults;
}

void add_refusals_for_processes(std::vector<Fault>& faults) {
  for (Fault fault : std::vector<Fault>(faults)) {
    if (fault.error != catalogue::kPulsarRefusal) continue;
    fault.error = catalogue::kPulsarCppRefusal;
    faults.push_back(std::move(fault));
  }
}

std::optional<FaultKind> kind_in_catalogue(const Fault& fault) {
  if (fault.action.empty()) return FaultKind::of_process;
  if (fault.api.empty() || fault.action == "hold") return std::nullopt;
  if (fault.action == "answer")
    return catalogue::is_refusal(fault.error) ? FaultKind::refused : FaultKind::retriable;
  const auto* const row =
      std::ranges::find(catalogue::kKinds, std::string_view(fault.action), &catalogue::KindRow::action);
  if (row == catalogue::kKinds.end()) return std::nullopt;
  return static_cast<FaultKind>(row - catalogue::kKinds.begin());
}

std::string catalogue_name(const Fault& fault) {
  const std::optional<FaultKind> kind = kind_in_catalogue(fault);
  if (!kind || kind == FaultKind::of_process) return "";
  return absl::StrCat(std::string(catalogue::row_of(*kind).name), " ", fault.api, " #", fault.nth);
}

std::string catalogue_names(const std::vector<Fault>& faults) {
  std::string text;
  for (const Fault& fault : faults) {
    if (const std::string name = catalogue_name(fault); !name.empty())
      absl::StrAppend(&text, "  Fault: ", name, "\n");
  }
  return text;
}

std::uint64_t request_weight(const Fault& fault) {
  const ApiRow* const row = row_of(fault);
  if (row == nullptr || row->role == Role::heartbeat || row->role == Role::other) return 1;
  const std::uint64_t of_api = row->role == Role::write ? 6 : 3;
  if (catalogue::is_refusal(fault.error)) return 6 * of_api;
  // A client that sends a write again can duplicate or reorder records, and a commit that is fenced leaves
  // work to be done again. The other faults mostly take time.
  const bool matters = row->role == Role::write ? fault.action == "answer" : needs_recovery(fault);
  return matters || fault.action == "close_after" ? 3 * of_api : of_api;
}

bool needs_recovery(const Fault& fault) {
  return fault.action.empty() || fault.action == "expire_member" || fault.action == "abort_transaction" ||
         catalogue::is_refusal(fault.error);
}

bool is_same_kind(const Fault& a, const Fault& b) {
  return a.point == b.point && a.action == b.action && a.api == b.api && a.error == b.error &&
         a.delay_ms == b.delay_ms;
}

bool is_listed(const Fault& fault) {
  if (const ApiRow* const row = row_of(fault)) {
    return std::ranges::any_of(kinds_of(protocol_of(fault), *row, true, true),
                               [&fault](const Fault& kind) { return is_same_kind(kind, fault); });
  }
  return std::ranges::any_of(point_faults({{fault.point, 1}}, 1),
                             [&fault](const Fault& kind) { return is_same_kind(kind, fault); });
}

wt::cluster::json::object rule_of(const Fault& fault) {
  wt::cluster::json::object rule = wt::harness::rule_of({fault.point, fault.action, fault.nth});
  if (!fault.api.empty()) rule[is_of_pulsar(fault) ? "command" : "api"] = fault.api;
  if (!fault.error.empty()) rule["error"] = fault.error;
  if (fault.delay_ms != 0) rule["delay_ms"] = fault.delay_ms;
  return rule;
}

std::string in_words(const Fault& fault) {
  std::string action = fault.action;
  if (!fault.error.empty()) absl::StrAppend(&action, " with ", fault.error);
  if (fault.delay_ms != 0)
    absl::StrAppend(&action, fault.action == "delay" ? " of " : " after ", fault.delay_ms, " ms");
  return wt::harness::printable(
      absl::StrCat(action, fault.action.empty() ? "" : " at ", site_of(fault), ", pass ", fault.nth));
}

std::string to_string(const Fault& fault) {
  using wt::harness::string_literal;
  std::string text =
      absl::StrCat("{", string_literal(fault.point), ", ", string_literal(fault.action), ", ", fault.nth);
  const bool has_details = !fault.error.empty() || fault.delay_ms != 0;
  if (has_details || !fault.api.empty()) absl::StrAppend(&text, ", ", string_literal(fault.api));
  if (has_details) absl::StrAppend(&text, ", ", string_literal(fault.error));
  if (fault.delay_ms != 0) absl::StrAppend(&text, ", ", fault.delay_ms);
  return text + "}";
}

}  // namespace sim
}  // namespace v1
}  // namespace wavetank
