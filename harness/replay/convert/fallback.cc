#include "harness/replay/convert/fallback.h"

#include <algorithm>

#include "harness/replay/convert/idle_time.h"
#include "harness/replay/convert/interleaving.h"
#include "harness/replay/convert/needed_faults.h"
#include "harness/replay/convert/raw_steps.h"

namespace wt::harness::convert {
namespace {

// The gravest shortcoming comes first, so that the smaller of two is the better scenario.
struct Shortcomings {
  bool differs = false;
  std::int64_t missing_troubles = 0;
  std::int64_t dropped_faults = 0;
  std::int64_t missing_flows = 0;
  std::int64_t other_incidents = 0;
  bool needs_no_fault = false;
  bool lacks_final_trouble = false;
  bool lacks_requests = false;

  auto operator<=>(const Shortcomings&) const = default;
};

struct Candidate {
  Reproduction result;
  Shortcomings shortcomings{};
};

// No response shows that the storage has fenced a leader, so a last step expects it.
void expect_storage_fences(Conversion& conversion) {
  json::array fences;
  for (const auto& [topic, partition] : conversion.observed.fenced_logs)
    fences.emplace_back(json::object{{"topic", topic}, {"partition", partition}});
  if (fences.empty()) return;
  scenario::Step& step = conversion.scenario.steps.emplace_back();
  step.call = {{"get", "incidents"}, {"kind", "storage_fence"}};
  step.expect = json::object{{"incidents", std::move(fences)}};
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
  for (const Trouble& trouble : missing_troubles(own.observed, transcript)) {
    ++(trouble.is_flow ? lacks.missing_flows : lacks.missing_troubles);
    if (trouble.is_flow) {
      own.notes.insert("The scenario's diagnosis lacks this: " + trouble.text);
    } else {
      out.result.missing.push_back(trouble.text);
    }
  }
  lacks.dropped_faults = out.result.dropped_faults = dropped_faults(own, transcript);
  out.result.missing_flows = lacks.missing_flows;
  const IncidentDifferences incidents = compare_incidents(transcript.incidents, own.observed.incidents);
  own.notes.insert(incidents.grave.begin(), incidents.grave.end());
  own.notes.insert(incidents.harmless.begin(), incidents.harmless.end());
  lacks.other_incidents = out.result.other_incidents = std::ssize(incidents.grave);
  lacks.needs_no_fault = out.result.needs_no_fault = passes_without_cause(own, transcript);
  if (lacks.needs_no_fault)
    own.notes.insert(
        "The scenario also passes without the faults that caused its problem, in every step that looks at "
        "those records.");
  lacks.lacks_final_trouble = !expect_troubled_partitions(own.scenario, transcript);
  if (lacks.lacks_final_trouble)
    own.notes.insert("The final LSO or leader is not expected, because the scenario ends with another.");
  if (incidents.grave.empty()) expect_storage_fences(own);
  return out;
}

// Returns those that are worth a try, the most readable first.
std::vector<Fidelity> fidelities_for(const Wire& wire, const Transcript& transcript) {
  std::vector<Fidelity> all;
  if (!transcript.has_lookup_by_time && can_translate_writes(wire))
    all.push_back(Fidelity::translated_writes);
  for (const Fidelity one : {Fidelity::brief, Fidelity::exact, Fidelity::connections}) all.push_back(one);
  if (!simultaneous_commands(wire).empty()) all.push_back(Fidelity::simultaneous_reads);
  if (!postponed_exchanges(wire).empty()) all.push_back(Fidelity::serial_writes);
  return all;
}

// Each fidelity is first tried without the idle time, if that saves steps.
std::vector<std::pair<Fidelity, const Wire*>> attempts_for(const Wire& wire, const std::optional<Wire>& quiet,
                                                           const Transcript& transcript) {
  std::vector<std::pair<Fidelity, const Wire*>> all;
  for (const Fidelity fidelity : fidelities_for(wire, transcript)) {
    const auto requests_of = [&](const Wire& one) {
      return std::ranges::count(kept_exchanges(one, transcript, fidelity), true);
    };
    if (quiet && requests_of(*quiet) < requests_of(wire)) all.emplace_back(fidelity, &*quiet);
    all.emplace_back(fidelity, &wire);
  }
  return all;
}

}  // namespace

Reproduction best_reproduction(Conversion translated, const Transcript& transcript,
                               const JournalReader& journal) {
  Candidate best = assess(std::move(translated), transcript);
  const std::set<Detail>& left_out = best.result.conversion.left_out;
  best.shortcomings.lacks_requests = transcript.has_untranslated_refusal || transcript.has_lookup_by_time ||
                                     transcript.has_waiting_request ||
                                     left_out.lower_bound(kResults) != left_out.end();
  if (best.shortcomings == Shortcomings() || !transcript.has_real_clients) return std::move(best.result);
  Wire wire;
  const StatusOr<Transcript> again = transcribe(journal, &wire);
  if (!again.ok()) return std::move(best.result);
  std::string raw_difference;
  bool has_raw_passed = false;
  const std::optional<Wire> quiet = without_idle_time(wire, *again);
  for (const auto& [fidelity, requests] : attempts_for(wire, quiet, transcript)) {
    Transcript raw = with_raw_steps(*again, *requests, fidelity);
    raw.notes = transcript.notes;
    Conversion conversion = write_scenario(raw, {kOriginalRules});
    conversion.difference = find_difference(conversion.scenario, raw, conversion.observed);
    raw_difference = conversion.difference;
    has_raw_passed = has_raw_passed || raw_difference.empty();
    if (Candidate next = assess(std::move(conversion), raw); next.shortcomings < best.shortcomings)
      best = std::move(next);
    if (best.shortcomings == Shortcomings()) return std::move(best.result);
  }
  if (!has_raw_passed)
    best.result.conversion.notes.insert("Raw steps at the recorded times go another way. " + raw_difference);
  return std::move(best.result);
}

}  // namespace wt::harness::convert
