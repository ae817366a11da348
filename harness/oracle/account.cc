#include "harness/oracle/account.h"

#include <algorithm>
#include <deque>

#include "harness/oracle/excuses.h"

namespace wt::harness::oracle {

Account::Account(const Baseline& usual, const History& run, const FaultFacts& facts, const CheckOutput* check,
                 const Observation* run_without_input, bool has_settled)
    : baseline(usual),
      history(run),
      faults(facts),
      check_output(check),
      without_input(run_without_input),
      writes(run, usual.roles),
      progress(progress_of_inputs(usual, writes, has_settled)) {
  writes.name(baseline.writes->drawn);
  for (const auto& [topic, output] : baseline.outputs) rows_[topic];
  for (const auto& [topic, records] : writes.by_service) {
    // A new name may be that of the topic which has another one in each run.
    if (!baseline.has_unmatched_topic || baseline.fixed_topics.contains(topic)) rows_[topic];
  }
  for (auto& [topic, rows] : rows_) {
    const ExpectedOutput& output = expected(topic);
    if (output.masks().promise().ignore || baseline.uncompared.contains(topic)) continue;
    rows = output.masks().rows(writes.of_service(topic), writes);
    output.compare(rows, differences);
    for (const Row& row : rows) {
      if (output.is_periodic(row)) continue;
      ++progress.events;
      if (row.record->request)
        progress.idle_ns =
            std::min(progress.idle_ns, history.end_ns - history.requests[*row.record->request].time_ns);
    }
  }
  if (baseline.check && check != nullptr) check_difference = check_symptom(*baseline.check, *check);
  for (const Excuse& excuse : kExcuses) excuse.apply(*this);
  pair_changes();
  progress.output_is_missing = std::ranges::any_of(differences, [this](const Difference& one) {
    return one.kind == Difference::Kind::missing ||
           (one.kind == Difference::Kind::changed && !expected(one.topic).masks().promise().latest.empty());
  });
  add_expectations(baseline, faults, history, progress);
}

const ExpectedOutput& Account::expected(const std::string& topic) {
  if (const auto output = baseline.outputs.find(topic); output != baseline.outputs.end())
    return *output->second;
  if (!empty_outputs_.contains(topic)) empty_outputs_.emplace(topic, baseline.promises.about(topic));
  return empty_outputs_.at(topic);
}

void Account::note(Verdict verdict) {
  const auto is_alike = [&verdict](const Verdict& one) {
    return one.kind == verdict.kind && one.topic == verdict.topic;
  };
  if (std::ranges::none_of(notes, is_alike)) notes.push_back(std::move(verdict));
}

// A new record stands in for a missing one of its key. Of the next few, it is the one that differs least.
void Account::pair_changes() {
  constexpr std::ptrdiff_t kMostCandidates = 8;
  std::map<std::pair<std::string_view, std::string_view>, std::deque<Difference*>> missing;
  for (Difference& one : differences) {
    if (one.kind == Difference::Kind::missing) missing[{one.topic, one.row->key}].push_back(&one);
  }
  // A record that differs in one part only has the first choice.
  for (const std::size_t most_parts : {std::size_t{1}, SIZE_MAX}) {
    for (Difference& one : differences) {
      const auto found =
          one.kind == Difference::Kind::extra ? missing.find({one.topic, one.row->key}) : missing.end();
      if (found == missing.end() || found->second.empty()) continue;
      std::deque<Difference*>& candidates = found->second;
      const auto distance = [&one](const Difference* other) {
        return parts_at_issue({Difference::Kind::changed, "", one.row, other->row}).size();
      };
      const auto nearest = std::ranges::min_element(
          candidates.begin(), candidates.begin() + std::min(kMostCandidates, std::ssize(candidates)), {},
          distance);
      if (distance(*nearest) > most_parts) continue;
      one.kind = Difference::Kind::changed;
      one.other = std::exchange((*nearest)->row, nullptr);
      candidates.erase(nearest);
    }
  }
  std::erase_if(differences, [](const Difference& one) { return one.row == nullptr; });
}

}  // namespace wt::harness::oracle
