#include "harness/check/oracle/account.h"

#include <algorithm>
#include <deque>

#include "harness/check/oracle/excuses.h"

namespace wt::harness::oracle {
namespace {

Disturbance disturbance_of(const Account& account) {
  TimeNs last_ns = account.strike.last_ns;
  for (const ProcessChange& change : account.history.changes) last_ns = std::max(last_ns, change.time_ns);
  const std::vector<Delivery>& deliveries = account.history.deliveries;
  return {last_ns, std::max({last_ns, account.strike.last_ns + account.faults.longest_delay_ns,
                             deliveries.empty() ? 0 : deliveries.back().time_ns})};
}

}  // namespace

Strike::Strike(const History& history, const FaultFacts& faults) : last_ns(faults.struck_ns.value_or(0)) {
  for (const ClientRequest& request : history.requests) {
    if (!request.hit) continue;
    if (hits++ == 0) first_hit = &request;
    last_ns = std::max(last_ns, request.time_ns);
  }
  has_struck = faults.count == 0 || hits > 0 || faults.struck_ns;
  first_ns =
      first_hit == nullptr ? last_ns : std::min(first_hit->time_ns, faults.struck_ns.value_or(kNever_ns));
  const auto next = std::ranges::find_if(
      history.requests, [this](const ClientRequest& one) { return one.hit || one.time_ns > first_ns; });
  later = std::span(next + (next != history.requests.end() && next->hit ? 1 : 0), history.requests.end());
}

Account::Account(const Baseline& usual, const History& run, const FaultFacts& facts, const CheckOutput* check,
                 const Observation* run_without_input, bool has_settled, Credit credit)
    : baseline(usual),
      history(run),
      faults(facts),
      check_output(check),
      without_input(run_without_input),
      strike(run, facts),
      writes(run, usual.roles),
      progress(progress_of_inputs(usual, writes, has_settled, credit)) {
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
    if (has_settled && faults.count > 0)
      output.compare_periodic(rows, history, disturbance_of(*this), differences);
    for (const Row& row : rows) {
      if (output.is_periodic(row)) continue;
      if (row.record->request)
        progress.idle_ns =
            std::min(progress.idle_ns, history.end_ns - history.requests[*row.record->request].time_ns);
    }
  }
  if (baseline.check && check != nullptr) check_difference = check_symptom(*baseline.check, *check);
  excuse_copies(*this);
  excuse_retries(*this);
  excuse_dead_letters(*this);
  excuse_unreadable_input(*this);
  excuse_known_loss(*this);
  pair_changes();
  pair_changed_copies();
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
    return one.kind == verdict.kind && one.topic == verdict.topic &&
           (one.symptom == Symptom::handover_copy) == (verdict.symptom == Symptom::handover_copy);
  };
  if (std::ranges::none_of(notes, is_alike)) notes.push_back(std::move(verdict));
}

void Account::leave_unexplained(const std::function<bool(const Difference&)>& is_chosen, bool with_check,
                                const std::string& reason) {
  std::erase_if(differences, [&](const Difference& one) {
    if (!is_chosen(one) || baseline.promises.allows(verdict_kind_of(one), one.topic)) return false;
    unexplained.push_back(describe(one));
    note({VerdictKind::unexplained, one.topic, reason});
    return true;
  });
  if (with_check && !baseline.promises.allows(VerdictKind::check_differs) &&
      std::exchange(check_difference, Symptom::none) != Symptom::none)
    note({VerdictKind::unexplained, "", reason});
}

// A new record with the key and value of an expected one would be quoted without what makes it new.
void Account::pair_changed_copies() {
  constexpr int kMostPaired = 50;
  for (int count = 0; Difference & one : differences) {
    if (one.kind != Difference::Kind::extra || ++count > kMostPaired) continue;
    for (const Row* usual : expected(one.topic).examples(false)) {
      const Difference change{Difference::Kind::changed, one.topic, one.row, usual};
      if (usual->key == one.row->key && std::ranges::all_of(parts_at_issue(change), [](const auto& path) {
            return is_below(path, "headers");
          }))
        one = change;
    }
  }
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
