#include "harness/replay/convert/fallback.h"

#include <algorithm>
#include <array>

#include "harness/replay/convert/raw_steps.h"
#include "harness/replay/scenario/play.h"

namespace wt::harness::convert {
namespace {

// The gravest shortcoming comes first, so that the smaller of two is the better scenario.
struct Shortcomings {
  bool differs = false;
  std::int64_t missing_troubles = 0;
  std::int64_t dropped_faults = 0;
  std::int64_t missing_flows = 0;
  bool needs_no_fault = false;
  bool lacks_final_trouble = false;
  bool lacks_requests = false;

  auto operator<=>(const Shortcomings&) const = default;
};

struct Candidate {
  Reproduction result;
  Shortcomings shortcomings{};
};

// Whether it is about records that were lost, skipped, repeated or reordered, which no single response shows.
bool concerns_records(const Trouble& trouble) {
  return trouble.is_flow || trouble.kind == Trouble::Kind::lost || trouble.kind == Trouble::Kind::duplicate;
}

constexpr auto kFaultCommands = std::to_array<std::string_view>(
    {"crash_broker", "stop_broker", "pause_broker", "close_port", "crash_controller", "pause_controller",
     "crash_bookie", "damage", "crash_leader", "move_leader", "move_leaders", "move_coordinator",
     "elect_leader", "power_off", "wipe_disk", "set_disk_bytes", "expire_member", "block", "clog"});
// These may be refused once there is nothing to repair.
constexpr auto kRepairCommands =
    std::to_array<std::string_view>({"restart_broker", "resume_broker", "open_port", "restart_controller",
                                     "resume_controller", "restart_bookie", "unblock", "unclog"});

// Returns nothing if the scenario has no fault.
std::optional<scenario::Scenario> without_faults(scenario::Scenario scenario) {
  std::size_t faults = std::erase_if(scenario.steps, [](const scenario::Step& step) {
    return std::ranges::count(kFaultCommands, step.word()) > 0;
  });
  for (scenario::Step& step : scenario.steps) {
    if (std::ranges::count(kRepairCommands, step.word()) > 0) step.may_fail = true;
    if (step.word() != "add_rule") continue;
    // Later steps may name the rule, so it stays.
    step.call = {
        {"do", "add_rule"}, {"point", text_at(step.call, "point")}, {"action", "observe"}, {"once", true}};
    ++faults;
  }
  return faults > 0 ? std::optional(std::move(scenario)) : std::nullopt;
}

// Whether a trouble goes away with the faults while every step still passes, so that no step asserts it. A
// trouble that stays has another cause. `missing` are those that the scenario lacks even with its faults.
bool passes_without_cause(const scenario::Scenario& scenario, const Transcript& transcript,
                          const std::vector<Trouble>& missing) {
  const auto count = [](const std::vector<Trouble>& troubles) {
    return std::ranges::count_if(troubles, concerns_records);
  };
  if (count(transcript.troubles) == count(missing)) return false;
  const std::optional<scenario::Scenario> calm = without_faults(scenario);
  return calm && find_difference(*calm, transcript).empty() &&
         count(missing_troubles(*calm, transcript)) > count(missing);
}

// Returns whether the scenario still passes, and leaves it as it was if not.
bool expect_troubled_partitions(scenario::Scenario& scenario, const Transcript& transcript) {
  if (transcript.troubled_partitions.empty()) return true;
  scenario::Scenario stricter = scenario;
  for (const auto& [place, state] : transcript.troubled_partitions) {
    scenario::Step& step = stricter.steps.emplace_back();
    step.call = {{"get", "partition"}, {"topic", place.first}, {"partition", place.second}};
    step.expect = state;
  }
  if (!find_difference(stricter, transcript).empty()) return false;
  scenario = std::move(stricter);
  return true;
}

Candidate assess(Conversion conversion, const Transcript& transcript) {
  Candidate out{{std::move(conversion)}};
  Conversion& own = out.result.conversion;
  Shortcomings& lacks = out.shortcomings;
  lacks.differs = !own.difference.empty();
  if (lacks.differs) return out;
  const std::vector<Trouble> missing = missing_troubles(own.scenario, transcript);
  for (const Trouble& trouble : missing) {
    ++(trouble.is_flow ? lacks.missing_flows : lacks.missing_troubles);
    if (trouble.is_flow) {
      own.notes.insert("The scenario's diagnosis lacks this: " + trouble.text);
    } else {
      out.result.missing.push_back(trouble.text);
    }
  }
  lacks.dropped_faults = out.result.dropped_faults = dropped_faults(own, transcript);
  out.result.missing_flows = lacks.missing_flows;
  lacks.needs_no_fault = out.result.needs_no_fault = passes_without_cause(own.scenario, transcript, missing);
  if (lacks.needs_no_fault)
    own.notes.insert("The scenario also passes without the faults that caused its problem.");
  lacks.lacks_final_trouble = !expect_troubled_partitions(own.scenario, transcript);
  if (lacks.lacks_final_trouble)
    own.notes.insert("The final LSO or leader is not expected, because the scenario ends with another.");
  return out;
}

}  // namespace

Reproduction best_reproduction(Conversion translated, const Transcript& transcript,
                               const JournalReader& journal) {
  Candidate best = assess(std::move(translated), transcript);
  const std::set<Detail>& left_out = best.result.conversion.left_out;
  best.shortcomings.lacks_requests = transcript.has_untranslated_refusal || transcript.has_lookup_by_time ||
                                     left_out.lower_bound(kResults) != left_out.end();
  if (best.shortcomings == Shortcomings() || !transcript.has_real_clients) return std::move(best.result);
  Wire wire;
  const StatusOr<Transcript> again = transcribe(journal, &wire);
  if (!again.ok()) return std::move(best.result);
  std::string raw_difference;
  for (const Fidelity fidelity : {Fidelity::translated_writes, Fidelity::brief, Fidelity::exact}) {
    if (fidelity == Fidelity::translated_writes &&
        (transcript.has_lookup_by_time || !can_translate_writes(wire)))
      continue;
    Transcript raw = with_raw_steps(*again, wire, fidelity);
    raw.notes = transcript.notes;
    Conversion conversion = write_scenario(raw, {kOriginalRules});
    conversion.difference = find_difference(conversion.scenario, raw);
    raw_difference = conversion.difference;
    if (Candidate next = assess(std::move(conversion), raw); next.shortcomings < best.shortcomings)
      best = std::move(next);
    if (best.shortcomings == Shortcomings()) return std::move(best.result);
  }
  if (!raw_difference.empty())
    best.result.conversion.notes.insert("Raw steps at the recorded times go another way. " + raw_difference);
  return std::move(best.result);
}

}  // namespace wt::harness::convert
