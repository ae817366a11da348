#include "harness/search/plan.h"

#include <absl/strings/str_cat.h>
#include <absl/strings/str_join.h>

#include <set>
#include <span>
#include <utility>

#include "harness/core/text/text.h"
#include "sim/kernel/hash.h"
#include "sim/kernel/random.h"

namespace wt::harness::search {
namespace {

// The result lists every run, so a search ends after so many.
constexpr std::size_t kMaxFurtherRuns = 200'000;

Status not_found(const std::string& sentence, const Catalogue& catalogue, const Settings& settings) {
  if (!catalogue.tests.empty())
    return make_status(StatusCode::kNotFound, sentence + "; a name looks like " +
                                                  shell_quoted(catalogue.listed.front().name()) + ".");
  const bool lists = settings.front_end == FrontEnd::command;
  return make_status(StatusCode::kNotFound, sentence + (lists ? "; --list shows the faults." : "."));
}

Status check_aim(const Catalogue& catalogue, const Settings& settings) {
  std::set<std::string> services;
  for (const Step& step : settings.aimed.empty() ? std::span<const Step>() : catalogue.steps)
    services.insert(step.fault.service());
  services.erase("");
  for (const std::string& name : settings.aimed) {
    if (!services.contains(name))
      return make_status(StatusCode::kNotFound, "--aim: no service '" + name +
                                                    "' does any work. Those that do are " +
                                                    absl::StrJoin(services, ", ") + ".");
  }
  return ok_status();
}

// An edit of the service can move a bug to another occurrence of its step.
void add_siblings(const Catalogue& catalogue, std::vector<Trial>& trials) {
  for (const Trial& named : std::vector(trials)) {
    for (Trial& sibling : sibling_trials(catalogue, named)) {
      if (std::ranges::count(trials, sibling.name(), &Trial::name) == 0) trials.push_back(std::move(sibling));
    }
  }
}

}  // namespace

StatusOr<Plan> Plan::make(const Catalogue& catalogue, const Settings& settings) {
  Plan plan;
  plan.seed_ = settings.seed;
  plan.shard_ = static_cast<std::uint64_t>(settings.shard);
  plan.shards_ = static_cast<std::uint64_t>(settings.shards);
  plan.only_number_ = settings.only_number;
  plan.is_chosen_ = !settings.only.empty();
  for (const std::string& name : settings.only) {
    auto [trials, unknown] = find_trials(catalogue, name);
    if (trials.empty()) return not_found("This test has no fault '" + unknown + "'", catalogue, settings);
    std::ranges::move(trials, back_inserter(plan.classes_));
  }
  std::vector<Trial> occurrences;
  std::vector<Trial> pairs;
  if (settings.only.empty()) {
    plan.classes_ = class_trials(catalogue);
    occurrences = occurrence_trials(catalogue);
    occurrences.erase(occurrences.begin(), occurrences.begin() + std::ssize(plan.classes_));
    pairs = pair_trials(catalogue);
  }
  if (settings.every_occurrence)
    std::ranges::move(std::exchange(occurrences, {}), back_inserter(plan.classes_));
  if (settings.pairs) std::ranges::move(std::exchange(pairs, {}), back_inserter(plan.classes_));
  for (std::size_t index = 0; index < std::max(occurrences.size(), pairs.size()); ++index) {
    if (index < occurrences.size()) plan.others_.push_back(std::move(occurrences[index]));
    if (index < pairs.size()) plan.others_.push_back(std::move(pairs[index]));
  }
  std::set<std::string> unmatched(settings.without.begin(), settings.without.end());
  unmatched.erase(std::string(kOutageStagePattern));
  const auto is_left_out = [&](const Trial& trial) {
    return std::ranges::count_if(settings.without, [&](const std::string& pattern) {
             const bool matches = matches_pattern(trial, pattern);
             if (matches) unmatched.erase(pattern);
             return matches;
           }) > 0;
  };
  // Several services can share one list, although a kind does not apply to all of them.
  for (const faults::KindRow& row : faults::kKinds)
    is_left_out({{faults::own_fault("a service: " + std::string(row.name))}});
  const bool has_faults = !plan.classes_.empty();
  std::erase_if(plan.classes_, is_left_out);
  std::erase_if(plan.others_, is_left_out);
  if (Status known = check_aim(catalogue, settings); !known.ok()) return known;
  const auto is_spared = [&](const Trial& trial) { return !is_aimed_at(trial, settings.aimed, catalogue); };
  if (settings.only.empty()) std::erase_if(plan.classes_, is_spared);
  std::erase_if(plan.others_, is_spared);
  const std::string option = settings.option("without");
  if (!unmatched.empty())
    return not_found(option + ": no fault begins with '" + *unmatched.begin() + "'", catalogue, settings);
  if (has_faults && plan.classes_.empty())
    return not_found(option + " leaves no fault to try", catalogue, settings);
  for (Trial& trial : plan.classes_) {
    if (!catalogue.tests.empty()) trial.test = catalogue.tests.at(trial.faults.front().stem);
  }
  if (plan.is_chosen_ && settings.tries_other_classes) {
    plan.first_sibling_ = plan.classes_.size();
    add_siblings(catalogue, plan.classes_);
  }
  std::ranges::copy_if(plan.classes_, back_inserter(plan.outages_), &Trial::is_in_outage_stage);
  std::erase_if(plan.classes_, [](const Trial& trial) { return trial.is_in_outage_stage; });
  std::map<Kind, std::vector<std::size_t>> by_kind;
  for (std::size_t index = 0; index < plan.classes_.size(); ++index) {
    const Trial& trial = plan.classes_[index];
    plan.is_replicated_ = plan.is_replicated_ || trial.has(faults::Subject::replicas);
    if (trial.faults.size() == 1 || trial.has(faults::Subject::process))
      by_kind[trial.faults.front().kind].push_back(index);
  }
  for (auto& [kind, indexes] : by_kind) plan.by_kind_.push_back(std::move(indexes));
  plan.size_ = plan.required_ =
      plan.classes_.size() + (plan.by_kind_.empty() ? 0 : settings.random_lists) + plan.outages_.size();
  if (settings.time_ns > 0 && settings.only.empty() && !plan.by_kind_.empty())
    plan.size_ += kMaxFurtherRuns * plan.shards_;
  const auto is_of_cluster = [](const Trial& trial) { return trial.has(faults::Subject::cluster); };
  if (settings.time_ns > 0 && std::ranges::all_of(plan.outages_, &Trial::is_outage_of_function))
    plan.outage_turn_ =
        static_cast<std::size_t>(std::ranges::find_if(plan.classes_, is_of_cluster) - plan.classes_.begin());
  return plan;
}

std::size_t Plan::number_at(std::size_t turn) const {
  if (turn < outage_turn_ || turn >= required_) return turn;
  const std::size_t later = turn - outage_turn_;
  return later < outages_.size() ? first_outage() + later : turn - outages_.size();
}

const Trial* Plan::fixed_trial(std::size_t number) const {
  if (number < classes_.size()) return &classes_[number];
  return number >= first_outage() && number < required_ ? &outages_[number - first_outage()] : nullptr;
}

bool Plan::has(std::size_t number) const {
  if (only_number_) return *only_number_ == number + 1;
  if (shards_ == 1) return true;
  const Trial* const fixed = fixed_trial(number);
  return mix64(fixed != nullptr ? hash_text(fixed->name()) : number) % shards_ == shard_;
}

Trial Plan::at(std::size_t number) const {
  const Trial* const fixed = fixed_trial(number);
  if (fixed == nullptr) return number < required_ ? random_list(number, 2) : further(number);
  Trial trial = *fixed;
  trial.seed = seed_;
  return trial;
}

std::vector<Trial> Plan::listed() const {
  std::vector<Trial> trials;
  for (std::size_t number = 0; number < required_; ++number) {
    if (has(number) && !is_random_list(number)) trials.push_back(at(number));
  }
  return trials;
}

std::string Plan::describe_classes() const {
  const auto is_single = [](const Trial& trial) {
    return trial.faults.size() == 1 || !trial.faults[0].has_rule();
  };
  const std::ptrdiff_t classes = std::ssize(classes_) + std::ssize(outages_);
  return absl::StrCat("The search picks its faults from ",
                      classes + std::ranges::count_if(others_, is_single), " candidates.");
}

// The other occurrences and the pairs, the classes under other seeds, and random lists take turns.
Trial Plan::further(std::size_t number) const {
  constexpr std::size_t kSources = 3;
  const std::size_t index = number - required_;
  const std::size_t round = index / kSources;
  if (index % kSources == 2) return random_list(number, 2 + round % 3);
  const bool is_other = index % kSources == 1 && round < others_.size();
  Trial trial = is_other ? others_[round] : classes_[round % classes_.size()];
  // The numbers of late occurrences hold only under the seed that has counted them.
  trial.seed = is_other ? seed_ : seed_ + number + 1;
  return trial;
}

// Each kind is equally likely, so that one with many classes does not crowd out the others.
Trial Plan::random_list(std::size_t number, std::uint64_t length) const {
  Trial trial{.seed = seed_ + number + 1};
  RandomStream random(trial.seed);
  std::set<std::size_t> drawn;
  for (; length > 0; --length) {
    const std::vector<std::size_t>& indexes = by_kind_[random.below(by_kind_.size())];
    drawn.insert(indexes[random.below(indexes.size())]);
  }
  for (const std::size_t index : drawn) {
    const Trial& part = classes_[index];
    // No setting protects a replicated log from several brokers that fail together.
    if (is_replicated_ && part.has(faults::kBrokerFailures) && trial.has(faults::kBrokerFailures)) continue;
    trial.faults.insert(trial.faults.end(), part.faults.begin(), part.faults.end());
  }
  return trial;
}

namespace {

std::vector<Trial> fewer_pauses(const Trial& trial) {
  constexpr std::ptrdiff_t kLongList = 5;
  const std::ptrdiff_t size = std::ssize(trial.faults);
  std::vector<Trial> fewer;
  const auto leave_out_each_of = [&](std::ptrdiff_t parts) {
    for (std::ptrdiff_t part = parts; part-- > 0;) {
      std::vector<Fault>& pauses = fewer.emplace_back(trial).faults;
      pauses.erase(pauses.begin() + size * part / parts, pauses.begin() + size * (part + 1) / parts);
    }
  };
  if (size < 2) return fewer;
  for (std::ptrdiff_t parts = 2; size >= kLongList && parts < size; parts *= 2) leave_out_each_of(parts);
  leave_out_each_of(size);
  if (size >= kLongList) return fewer;
  // Pauses that only add up to a timeout are better told as one.
  std::int64_t sum_ms = 0;
  for (const Fault& pause : trial.faults) sum_ms += pause.delay_ms;
  for (Fault pause : trial.faults) {
    pause.delay_ms = sum_ms;
    fewer.emplace_back(trial).faults = {pause};
  }
  return fewer;
}

// A candidate is tried only if those before it have not failed, so it keeps what they have shown. That makes
// the shorter delays a bisection.
std::vector<Trial> simpler_pauses(Trial trial) {
  constexpr std::int64_t kSteps = 12;
  std::vector<Trial> simpler;
  if (!trial.faults.front().harmless_ms) simpler = fewer_pauses(trial);
  for (Fault& pause : trial.faults) pause.harmless_ms = pause.harmless_ms.value_or(0);
  for (std::size_t index = 0; index < trial.faults.size(); ++index) {
    Fault& pause = trial.faults[index];
    for (std::int64_t harmless_ms = pause.harmless_ms.value_or(0);
         pause.delay_ms - harmless_ms > std::max<std::int64_t>(1, pause.delay_ms / kSteps);) {
      harmless_ms = (pause.delay_ms + harmless_ms) / 2;
      simpler.emplace_back(trial).faults[index].delay_ms = harmless_ms;
      pause.harmless_ms = harmless_ms;
    }
  }
  return simpler;
}

}  // namespace

std::vector<Trial> simpler_trials(const Trial& trial) {
  if (trial.has({Kind::pause})) return simpler_pauses(trial);
  std::vector<Trial> simpler;
  if (trial.faults.size() < 2) return simpler;
  for (std::ptrdiff_t index = 0; index < std::ssize(trial.faults); ++index) {
    std::vector<Fault>& faults = simpler.emplace_back(trial).faults;
    faults.erase(faults.begin() + index);
  }
  for (std::size_t index = 0; index < trial.faults.size(); ++index) {
    // The first pass of a step at work may be a poll.
    if (trial.faults[index].nth > 1 && trial.faults[index].work_number.empty())
      simpler.emplace_back(trial).faults[index].nth = 1;
  }
  return simpler;
}

}  // namespace wt::harness::search
