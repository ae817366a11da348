// Makes a failing scenario small: whatever can be left out without the failure going away is left out.
#include <algorithm>
#include <set>
#include <utility>

#include "harness/replay/fuzzer/campaign.h"
#include "harness/replay/fuzzer/reductions.h"
#include "harness/replay/fuzzer/validity.h"

namespace wt::harness::fuzzer {
namespace {

using cluster::json::value;
using scenario::Scenario;
using scenario::Step;

constexpr int kShareOfPolish = 7;  // one of so many runs is kept for making the steps that are left plain
constexpr int kRunsForLeniency = 4;
// Most of the time of a story that is stuck goes into waiting for it.
constexpr std::int64_t kShortPatience_ms = 75'000;

// What playing it violates; nothing when it was not played to its end. A child plays it: a story that lost
// some of its fields may end its process.
std::optional<std::string> check_of(const Scenario& scenario, const Wanted& wanted) {
  std::optional<std::string> check;
  const auto take = [&check](std::uint64_t, const std::optional<std::string>& told) {
    check = told.value_or("process");
    return true;
  };
  const auto play = [&scenario](std::uint64_t) {
    return scenario::play(scenario, scenario::Story::left_out).check;
  };
  return share_out(1, 1, play, take, wanted).ok() ? check : std::nullopt;
}

// Whether clients use a topic that nobody creates: some wait for it for ever.
bool lacks_topic(const Scenario& scenario) {
  auto missing = places_used(scenario);
  for (const Step& step : scenario.steps) {
    if (step.word() == "create_topic") missing.erase(text_at(step.call, "name"));
  }
  return !missing.empty();
}

class Shrinker {
 public:
  Shrinker(Scenario scenario, const std::string& check, int runs, const Wanted& wanted)
      : check_(check), wanted_(wanted), left_(runs), hurries_(check.starts_with("liveness.")) {
    // What must never be is a finding whatever has led to it.
    const bool relative =
        check.starts_with("liveness.") || check.starts_with("expectation.") || check == "rule";
    needs_trouble_ = relative && outcome(calm(scenario), false) != check;
    if (!needs_trouble_ && check.starts_with("expectation.")) left_ = 0;
    out_.scenario = std::move(scenario);
  }

  Shrunk run() {
    kept_ = left_ / kShareOfPolish;
    while (cut() || loosen() || apply(with_one_rule) || apply(with_one_wait) || search() || polish()) {
    }
    kept_ = std::min(kept_, kRunsForLeniency);
    while (polish() || cut()) {
    }
    kept_ = 0;
    apply(with_leniency);
    apply(without_leniency);
    forget_names();
    return std::move(out_);
  }

 private:
  const std::vector<Step>& steps() const { return out_.scenario.steps; }

  bool cut() {
    return apply_all({with_plain_judge, without_clients, with_shorter_programs, without_stretches,
                      without_steps, with_joined_waits, unrolled});
  }
  // These make the failure depend on less, so that more can be cut.
  bool loosen() {
    return apply_all(
        {in_one_place, with_plainer_rules, one_after_the_other, with_merged_clients, without_transactions});
  }
  bool polish() { return apply_all({without_options, without_fields, with_smaller_numbers}); }
  // Many runs for each step that goes.
  bool search() { return apply(without_pairs) || apply(shaken_without_steps) || apply(with_later_steps); }

  bool apply_all(std::initializer_list<Reduction> reductions) {
    bool any = false;
    for (const Reduction reduction : reductions) any = apply(reduction) || any;
    return any;
  }
  bool apply(Reduction reduction) {
    const Scenario before = out_.scenario;
    bool any = false;
    Candidates candidates = reduction(before);
    // Runs are kept for the question below.
    for (std::size_t i = 0; i < candidates.size() && left_ > kept_ + (hurries_ ? 2 : 0);) {
      if (!fails_alike(candidates[i])) {
        ++i;
        continue;
      }
      any = true;
      out_.scenario = std::move(candidates[i]);
      candidates = reduction(out_.scenario);
    }
    if (!any || !hurries_ || outcome(out_.scenario, false) == check_) return any;
    // It was only slow.
    hurries_ = false;
    out_.scenario = before;
    taken_.clear();
    return apply(reduction);
  }

  // What it violates; nothing when there is no run or no time left for it.
  std::optional<std::string> outcome(Scenario scenario, bool in_a_hurry) {
    const std::pair<std::string, bool> key(scenario::to_text(scenario), in_a_hurry);
    if (const auto found = known_.find(key); found != known_.end()) return found->second;
    if (wanted_ && !wanted_()) left_ = 0;
    if (left_ <= 0) return std::nullopt;
    --left_;
    ++out_.runs;
    for (Step& step : scenario.steps) {
      if (in_a_hurry && step.word() == "judge")
        step.within_ms = std::min(step.within_ms.value_or(kShortPatience_ms), kShortPatience_ms);
    }
    return known_[key] = check_of(scenario, wanted_);
  }

  // A reduction must not add a flaw, or the failure could become that of a scenario that makes no sense.
  bool make_valid(Scenario& candidate) const {
    erase_flawed_steps(candidate, flaws_of(out_.scenario));
    const auto can_be_read = [](const Scenario& one) {
      return scenario::parse_scenario(scenario::to_text(one)).ok();
    };
    return can_be_read(candidate) || !can_be_read(out_.scenario);
  }

  bool fails_alike(Scenario& candidate) {
    if (!make_valid(candidate)) return false;
    if (!needs_trouble_ && check_.starts_with("liveness.") && lacks_topic(candidate) &&
        !lacks_topic(out_.scenario))
      return false;
    const bool needs_judge =
        check_.starts_with("history.") || (check_.starts_with("liveness.") && check_ != "liveness.step");
    const auto judges = [](const Step& step) { return step.word() == "judge"; };
    if (needs_judge && std::none_of(candidate.steps.begin(), candidate.steps.end(), judges)) return false;
    taken_.insert(scenario::to_text(out_.scenario));
    if (taken_.count(scenario::to_text(candidate)) != 0 || outcome(candidate, hurries_) != check_)
      return false;
    // What a trouble did must not become a story that could never end well, such as one without its topics.
    return !needs_trouble_ || outcome(calm(candidate), hurries_).value_or(check_) != check_;
  }

  // Those that no other step uses. What goes on in the background needs one.
  void forget_names() {
    std::set<std::string> used;
    for (const Step& step : steps()) {
      used.insert(text_at(step.call, "rule"));
      used.insert(text_at(step.call, "id"));
    }
    for (Step& step : out_.scenario.steps) {
      if (!step.background && used.count(step.name) == 0) step.name.clear();
    }
  }

  const std::string check_;
  const Wanted& wanted_;
  int left_;
  int kept_ = 0;  // runs, for later
  bool hurries_;
  bool needs_trouble_ = false;
  Shrunk out_;
  std::map<std::pair<std::string, bool>, std::optional<std::string>> known_;  // what was played
  std::set<std::string> taken_;  // what it has been: there is no way back
};

}  // namespace

std::size_t size_of(const Step& step) {
  const value* const operations = step.call.if_contains("operations");
  if (operations == nullptr || !operations->is_array()) return 1;
  const value* const rounds = step.call.if_contains("rounds");
  const std::int64_t times = rounds != nullptr && rounds->is_int64() ? rounds->get_int64() : 1;
  return operations->get_array().size() * static_cast<std::size_t>(std::max<std::int64_t>(times, 1));
}

Shrunk shrink(const Scenario& from, const std::string& check, int runs, const Wanted& wanted) {
  return Shrinker(from, check, runs, wanted).run();
}

}  // namespace wt::harness::fuzzer
