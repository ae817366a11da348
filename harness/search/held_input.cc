#include "harness/search/held_input.h"

#include <algorithm>

#include "harness/check/oracle/writes.h"
#include "harness/core/text/text.h"
#include "harness/search/survey.h"
#include "harness/search/virtual_runner.h"

namespace wt::harness::search {
namespace {

// A fault in the middle of fewer records has none in flight on one of its sides.
constexpr std::size_t kFewestFlowing = 3;

// The loaded records that the services receive from one partition.
struct InputLane {
  HeldOffsets::key_type partition;
  std::vector<std::int64_t> offsets;
};

// The partition that is read last comes first.
std::vector<InputLane> input_lanes(const VirtualBaseline& baseline) {
  const History& history = baseline.first();
  std::vector<InputLane> lanes;
  for (const Delivery& delivery : history.deliveries) {
    const auto& [topic, partition, first_offset] = delivery.at;
    InputLane lane{{topic, partition}, {}};
    if (std::ranges::count(baseline.recovery.inputs, topic) == 0 ||
        std::ranges::count(lanes, lane.partition, &InputLane::partition) > 0)
      continue;
    for (const WrittenRecord& one : history.loaded) {
      if (one.at.topic == topic && one.at.partition == partition && one.at.offset >= first_offset)
        lane.offsets.push_back(one.at.offset);
    }
    // A client's own records would take the offsets of the held ones.
    if (std::ranges::any_of(history.records, [&lane](const WrittenRecord& one) {
          return one.at.topic == lane.partition.first;
        }))
      lane.offsets.clear();
    lanes.insert(lanes.begin(), std::move(lane));
  }
  return lanes;
}

// Takes `depth` records of each partition, and at first at most half of all.
std::pair<HeldOffsets, std::size_t> last_records(const std::vector<InputLane>& lanes, std::size_t total,
                                                 std::size_t depth) {
  const std::size_t most = depth == 1 ? total / 2 : total - 1;
  HeldOffsets offsets;
  std::size_t held = 0;
  for (const InputLane& lane : lanes) {
    const std::size_t count = std::min({depth, lane.offsets.size(), most - held});
    if (count > 0) offsets[lane.partition] = lane.offsets[lane.offsets.size() - count];
    held += count;
  }
  return {offsets, held};
}

bool shows_effect(const Baseline& baseline, const WorkDone& work) {
  return std::ranges::any_of(work.after, [&baseline](const auto& one) {
    return !baseline.compares_records() || baseline.outputs.contains(one.first);
  });
}

// Returns why nothing can be held back, or nothing.
std::string hold_input(Player& player, const Settings& settings, VirtualBaseline& baseline) {
  const std::vector<InputLane> lanes = input_lanes(baseline);
  std::size_t total = 0;
  for (const InputLane& lane : lanes) total += lane.offsets.size();
  if (total < 2) return "that needs two loaded records, in topics that no client writes";
  if (baseline.has_lasting_state) return "a server outside keeps the state of each run";
  for (std::size_t depth = 1, held = 0; held + 1 < total; depth *= 2) {
    Script script = survey_script({}, settings, baseline, ++baseline.state.last_run);
    std::tie(script.held, held) = last_records(lanes, total, depth);
    if (baseline.late_topics.empty()) script.fault_times_ns = {process::kAfterAnyRun_ns};
    std::optional<Survey> survey = play_survey(player, script, settings);
    if (settings.is_time_over()) return "the time is over";
    if (!survey || !survey->has_usual_result) return "a pause in the input changes the result";
    const History& history = survey->run.history;
    WorkDone work(baseline, history);
    if (!shows_effect(baseline, work)) continue;
    for (Step& step : survey->catalogue.steps)
      std::erase_if(step.occurrences,
                    [&history](const Occurrence& one) { return one.time_ns >= history.release_ns; });
    const bool needs_copies = script.held.size() < lanes.size() || baseline.recovery.call.has_value();
    baseline.held = {script.held,    held, total - held, needs_copies, std::move(survey->catalogue),
                     std::move(work)};
    return "";
  }
  return "explore sees no write for any record after the first one or its batch";
}

}  // namespace

WorkDone::WorkDone(const Baseline& baseline, const History& history) {
  const auto side_of = [&](TimeNs time_ns) -> auto& {
    return time_ns < history.release_ns || history.release_ns == kNever_ns ? before : after;
  };
  for (const WrittenRecord& record : history.records) {
    const std::string& topic = record.at.topic;
    if (record.state == WriteState::committed && baseline.outputs.contains(topic) &&
        !baseline.is_written_idly(topic))
      ++side_of(history.time_of_write(record))[topic];
  }
  for (const RunEvent& event : *history.events) {
    if (!event.is_of_service || event.is_poll) continue;
    if (event.kind == RunEvent::Kind::step && (event.writes || event.has_arrived) && !event.failed)
      side_of(event.time_ns)[event.service + " " + event.name] += std::max<std::int64_t>(1, event.rows);
    if (event.kind == RunEvent::Kind::file) ++side_of(event.time_ns)[event.service + " changes a file"];
  }
  for (const OffsetCommit& commit : history.commits) {
    if (commit.state != WriteState::committed ||
        history.requests[commit.request].time_ns >= history.release_ns)
      continue;
    std::int64_t& offset = before[commit.at.topic + " " + std::to_string(commit.at.partition)];
    offset = std::max(offset, commit.at.offset);
  }
}

InputChoice HeldInput::choice_for(const Trial& trial, const Catalogue& whole) const {
  if (trial.has(faults::Subject::input)) return InputChoice::whole;
  if (trial.has_flowing_input)
    return earlier_records < kFewestFlowing ? InputChoice::whole : InputChoice::held;
  bool differs = earlier_records < 2;
  for (const Fault& fault : trial.faults) {
    const Occurrence* const usual = find_occurrence(whole, fault);
    const Occurrence* const own = find_occurrence(catalogue, fault);
    if (usual == nullptr) continue;
    if (own == nullptr) return InputChoice::whole;
    // At least the first record needs another one behind it, which can overtake it.
    const bool has_lost_successor = fault.nth == 1 && find_occurrence(whole, fault.at(2)) != nullptr &&
                                    find_occurrence(catalogue, fault.at(2)) == nullptr;
    differs = differs || has_lost_successor ||
              std::tie(usual->action, usual->paths) != std::tie(own->action, own->paths);
  }
  return differs ? InputChoice::both : InputChoice::held;
}

bool HeldInput::was_behind(const WorkDone& run) const {
  return std::ranges::any_of(work.before, [&run](const auto& one) {
    return !run.before.contains(one.first) || run.before.at(one.first) < one.second;
  });
}

bool HeldInput::has_recovered(const WorkDone& run) const {
  return std::ranges::all_of(work.after, [&run](const auto& one) { return run.after.contains(one.first); });
}

void plan_held_input(Player& player, const Settings& settings, VirtualBaseline& baseline) {
  if (baseline.state.compares_nothing) return;
  const std::string obstacle = hold_input(player, settings, baseline);
  const bool has_copies = baseline.recovery.signs && !baseline.recovery.signs->empty();
  std::string line = "recovery  No input is held back, because " + obstacle +
                     (has_copies ? ". Runs end with copies of the input, whose results are not compared."
                                 : ". No run tests the recovery.");
  if (baseline.held)
    line =
        "recovery  Runs hold back " + counted(static_cast<std::int64_t>(baseline.held->records), "record") +
        " until the fault is over." +
        (has_copies ? " If a fault needs all records, its run ends with copies of the input instead." : "");
  baseline.state.summary.roles.push_back(std::move(line));
}

}  // namespace wt::harness::search
