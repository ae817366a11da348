#include "harness/replay/convert/needed_faults.h"

#include <algorithm>
#include <array>

#include "harness/replay/convert/interleaving.h"
#include "sim/clients/request_traits.h"

namespace wt::harness::convert {
namespace {

using scenario::Scenario;
using scenario::Step;

constexpr std::size_t kMostSortsTried = 16;

constexpr auto kFaultCommands = std::to_array<std::string_view>(
    {"crash_broker", "stop_broker", "pause_broker", "close_port", "crash_controller", "pause_controller",
     "crash_bookie", "damage", "crash_leader", "move_leader", "move_leaders", "move_coordinator",
     "elect_leader", "power_off", "wipe_disk", "set_disk_bytes", "expire_member", "block", "clog"});
// These may be refused once there is nothing to repair.
constexpr auto kRepairCommands =
    std::to_array<std::string_view>({"restart_broker", "resume_broker", "open_port", "restart_controller",
                                     "resume_controller", "restart_bookie", "unblock", "unclog"});

// These show which records are stored, delivered or consumed.
constexpr auto kLooksAtRecords =
    std::to_array<std::string_view>({"read_records", "poll", "partition", "subscription", "group"});

// Whether it is about records that were lost, skipped, repeated or reordered, which no single response shows.
bool concerns_records(const Trouble& trouble) {
  return trouble.is_flow || trouble.kind == Trouble::Kind::lost || trouble.kind == Trouble::Kind::duplicate;
}

// Faults of one sort are removed together, because a problem may need several. It is empty for other steps.
std::string sort_of_fault(const Step& step) {
  if (step.name.starts_with(kGatheringStep)) return "";
  if (is_fault_command(step.word())) return step.word();
  std::string sort;
  for (const char* const field : {"point", "action", "api", "command", "error", "topic"})
    sort += text_at(step.call, field) + " ";
  return step.word() == "add_rule" ? sort : "";
}

Scenario without_faults(Scenario scenario, const std::set<std::string>& sorts) {
  for (Step& step : scenario.steps) {
    if (std::ranges::count(kRepairCommands, step.word()) > 0) step.may_fail = true;
    if (step.word() != "add_rule" || !sorts.contains(sort_of_fault(step))) continue;
    // Later steps may name the rule, so it stays.
    step.call = {
        {"do", "add_rule"}, {"point", text_at(step.call, "point")}, {"action", "observe"}, {"once", true}};
  }
  std::erase_if(scenario.steps, [&sorts](const Step& step) {
    return step.word() != "add_rule" && sorts.contains(sort_of_fault(step));
  });
  return scenario;
}

// Returns the troubles with records that the scenario has, and lacks without those faults.
std::vector<Trouble> troubles_caused_by(const std::set<std::string>& sorts, const Conversion& conversion,
                                        const Transcript& transcript) {
  Scenario calm = without_faults(conversion.scenario, sorts);
  for (Step& step : calm.steps) step.may_fail = true;
  Observed observed;
  find_difference(calm, transcript, observed);
  std::multiset<std::string> absent;
  for (const Trouble& trouble : missing_troubles(conversion.observed, transcript))
    absent.insert(trouble.text);
  std::vector<Trouble> gone;
  for (Trouble& trouble : missing_troubles(observed, transcript)) {
    if (concerns_records(trouble) && !absent.extract(trouble.text)) gone.push_back(std::move(trouble));
  }
  return gone;
}

bool is_raw_write(const Step& step) {
  return (step.word() == "request" && text_at(step.call, "api") == "Produce") ||
         (step.word() == "pulsar_request" && text_at(step.call, "command") == "SEND");
}

// Kafka's responses have an "errorCode", which is 0 without an error, and Pulsar's have an "error".
bool has_error(const json::value& part) {
  if (!part.is_object()) return std::ranges::any_of(items(part), has_error);
  return member(part, "errorCode").is_string() || member(part, "error").is_string() ||
         std::ranges::any_of(part.get_object(), has_error, [](const auto& field) { return field.value(); });
}

bool expects_failure(const Step& step) {
  if (!step.expect) return false;
  return step.expect->contains("error") ||
         has_error(json_access::parse_or_null(text_at(*step.expect, "response")));
}

bool can_assert(const Step& step, const Trouble& trouble) {
  if (step.word() == "pulsar_request") return text_at(step.call, "receive") == "message";
  if (step.word() == "request")
    return requests::traits_of(text_at(step.call, "api")).purpose == requests::Purpose::fetch;
  const std::string topic = text_at(step.call, "topic");
  return std::ranges::count(kLooksAtRecords, step.word()) > 0 &&
         (topic.empty() || trouble.partitions.empty() ||
          std::ranges::count(trouble.partitions, topic, &diagnosis::TroubledPartition::topic) > 0);
}

void relax_other_steps(Scenario& scenario, const std::vector<Trouble>& troubles) {
  const bool has_duplicate = std::ranges::count(troubles, Trouble::Kind::duplicate, &Trouble::kind) > 0;
  std::set<std::string> asserting;  // The names of such steps in the background.
  std::set<std::string> writes;     // the same for raw writes
  for (Step& step : scenario.steps) {
    const auto ends_one_of = [&step](const std::set<std::string>& names) {
      return step.word() == "operation" && names.contains(text_at(step.call, "id"));
    };
    if (is_raw_write(step)) writes.insert(step.name);
    // Raw steps repeat a write whatever its response was, so the log has the copy even without the fault.
    // Only the write that expects a failure tells a duplicate from a record that was written twice.
    if (has_duplicate && (is_raw_write(step) || ends_one_of(writes)) && expects_failure(step)) continue;
    if (std::ranges::any_of(troubles, [&step](const Trouble& one) { return can_assert(step, one); })) {
      asserting.insert(step.name);
    } else if (!ends_one_of(asserting)) {
      step.may_fail = true;
    }
  }
}

}  // namespace

bool is_fault_command(std::string_view word) {
  return std::ranges::count(kFaultCommands, word) > 0;
}

bool passes_without_cause(const Conversion& conversion, const Transcript& transcript) {
  std::set<std::string> sorts;
  for (const Step& step : conversion.scenario.steps) sorts.insert(sort_of_fault(step));
  sorts.erase("");
  if (sorts.empty() || std::ranges::none_of(transcript.troubles, concerns_records)) return false;
  const std::vector<Trouble> gone = troubles_caused_by(sorts, conversion, transcript);
  if (gone.empty()) return false;
  // Where Wavetank has spared a client a refusal, the problem is in responses and not in records.
  if (std::ranges::all_of(gone, [](const Trouble& one) { return one.kind == Trouble::Kind::refused; }))
    return find_difference(without_faults(conversion.scenario, sorts), transcript).empty();
  // An unrelated fault stays, or else the steps that expect its effects would seem to assert the problem.
  std::vector<std::string> suspects(sorts.begin(), sorts.end());
  suspects.resize(std::min(suspects.size(), kMostSortsTried));
  for (const std::string& sort : suspects) {
    if (sorts.size() == 1 || !troubles_caused_by({sort}, conversion, transcript).empty()) continue;
    // Each of two faults may be enough for the problem.
    sorts.erase(sort);
    if (troubles_caused_by(sorts, conversion, transcript).size() < gone.size()) sorts.insert(sort);
  }
  Scenario calm = without_faults(conversion.scenario, sorts);
  relax_other_steps(calm, gone);
  return find_difference(calm, transcript).empty();
}

}  // namespace wt::harness::convert
