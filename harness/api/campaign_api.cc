// Campaign: which runs there are, and what came of them.
#include <absl/strings/str_cat.h>
#include <absl/strings/str_join.h>

#include <algorithm>
#include <cstdio>
#include <iterator>
#include <set>
#include <utility>

#include "harness/api/campaign_assertions.h"
#include "harness/api/campaign_explain.h"
#include "harness/api/campaign_processes.h"
#include "harness/api/campaign_run.h"
#include "harness/api/cluster_impl.h"
#include "harness/simulation/rule_request.h"
#include "harness/simulation/single_faults.h"
#include "harness/system/kept_recordings.h"
#include "harness/timeline/text.h"

namespace wavetank {
inline namespace v1 {
namespace sim {
namespace {

constexpr std::size_t kMostNotes = 50;
// The faults of a process depend on which record is in work, so they need more passes than the cluster's.
constexpr std::uint64_t kProcessPassFactor = 3;

using Program = std::function<void(Run&)>;

struct Trial {
  std::uint64_t seed = 0;
  std::vector<Fault> faults;
};

std::string trial_in_words(const Trial& trial) {
  std::string text = "seed " + std::to_string(trial.seed);
  for (const Fault& fault : trial.faults)
    text += (&fault == &trial.faults.front() ? ": " : "; ") + in_words(fault);
  return trial.faults.empty() ? text + ", without a fault" : text;
}

std::string repeating_code(const Trial& trial) {
  const auto append = [](std::string* out, const Fault& fault) { *out += to_string(fault); };
  return absl::StrCat("campaign.cluster.seed = ", trial.seed, trial.seed > INT64_MAX ? "U" : "",
                      "; const auto result = campaign.run_with(program, {",
                      absl::StrJoin(trial.faults, ", ", append), "});");
}

// A drawn list often misses one of its faults, but the search for the candidates has passed each name.
std::set<std::string>& names_ever_passed() {
  thread_local std::set<std::string> names;
  return names;
}

void remember_names(const RunImpl& run) {
  constexpr std::size_t kMostNames = 100'000;
  if (names_ever_passed().size() >= kMostNames) names_ever_passed().clear();
  for (const auto& passes : run.own_passes()) names_ever_passed().insert(passes.first);
  for (const auto& fault : run.process_faults())
    names_ever_passed().insert(fault.second.begin(), fault.second.end());
}

class Search {
 public:
  Search(const Campaign& campaign, const Program& program)
      : campaign_(campaign), program_(program), shared_(SharedProcesses::borrow(campaign)) {}

  Result run() {
    if (!campaign_.gdb.empty())
      throw Error(ErrorCode::invalid_argument,
                  "Campaign::gdb needs run_with(), as in the line that repeats a failure.");
    if (!explore()) {
      explain_failures();
      return std::move(result_);
    }
    if (singles_.empty())
      warn("The campaign tries no fault, because its function uses no client and never calls run.fault().");
    const std::uint64_t count = 1 + planned_.size() + (singles_.empty() ? 0 : campaign_.pairs);
    if (campaign_.only && *campaign_.only >= count)
      throw Error(ErrorCode::invalid_argument, "There is no run " + std::to_string(*campaign_.only) +
                                                   ": the last one of this program is " +
                                                   std::to_string(count - 1) + ".");
    for (std::uint64_t number = 1; number < count; ++number) {
      if (!campaign_.only || *campaign_.only == number) play(number, trial(number));
      if (!must_stop_) continue;
      if (!campaign_.only && number + 1 < count)
        note(absl::StrCat("The campaign has left out ", count - number - 1,
                          " of its runs, because Catch2 would print a failed assertion in each."));
      break;
    }
    explain_failures();
    return std::move(result_);
  }

  std::vector<Fault> single_faults() {
    if (!explore()) {
      explain_failures();
      throw Error(ErrorCode::invalid_argument, "The program fails without faults: " + result_.report());
    }
    add_recovery_faults();
    for (const std::string& name : sequels_) {
      if (own_names_.insert(name).second) singles_.push_back({name, "", 1});
    }
    return std::move(singles_);
  }

  Result run_with(const std::vector<Fault>& faults) {
    const Trial chosen{campaign_.cluster.seed, faults};
    check_faults(chosen);
    if (!campaign_.gdb.empty()) return debug(chosen);
    const std::vector<Fault> struck = play(0, chosen);
    for (const Fault& fault : faults) {
      if (std::ranges::find(struck, fault) != struck.end()) continue;
      result_.unreached.push_back(fault);
      if (fault.action.empty() && !names_ever_passed().contains(fault.point))
        warn("The fault '" + fault.point +
             "' has no effect, because no run has passed a point with this name.");
    }
    explain_failures();
    if (!result_.failures.empty()) delete_superseded_recording(program_, result_.failures.front());
    return std::move(result_);
  }

 private:
  void warn(const std::string& message) {
    if (!campaign_.cluster.strict) {
      std::fprintf(stderr, "wavetank: warning: %s\n", wt::harness::printable(message).c_str());
    } else if (result_.failures.empty()) {
      throw Error(ErrorCode::invalid_argument, message);
    }
  }

  // A program that is not repeatable has no run that could be shown.
  void explain_failures() {
    for (std::size_t i = 0; campaign_.explain && i < result_.failures.size(); ++i) {
      Failure& failure = result_.failures[i];
      if (failure.check == "repeatable" || !failure.timeline.empty()) continue;
      explain_failure(program_, options_of(trial(failure.run)), campaign_.recording_folder, *shared_,
                      failure);
    }
    leave_assertions();
  }

  void leave_assertions() const {
    for (const Failure& failure : result_.failures) {
      const auto found = assertions_.find(failure.check);
      if (found != assertions_.end()) leave_to_framework(found->second, failure);
    }
  }

  static bool has_printed_assertion(const RunImpl& run) {
    return run.assertion() && run.assertion()->is_printed;
  }

  // A run whose assertion the framework has printed is explained from its own recording, and is the last one.
  void take_failure(std::uint64_t number, const Trial& one, RunImpl& run) {
    if (!run.failed()) return;
    const std::size_t kinds = result_.failures.size();
    add(number, one, run.check(), run.what());
    if (run.assertion()) assertions_.emplace(run.check(), *run.assertion());
    if (!has_printed_assertion(run)) return;
    must_stop_ = true;
    if (campaign_.explain && result_.failures.size() > kinds)
      explain_run(run, campaign_.recording_folder, result_.failures.back());
  }

  // A run would take a rule that is rejected for a failure of the program.
  void check_faults(const Trial& chosen) const {
    std::optional<Cluster> probe;
    for (const Fault& fault : chosen.faults) {
      if (fault.nth == 0) throw Error(ErrorCode::invalid_argument, "The passes of a point count from 1.");
      if (fault.action.empty() && fault != Fault{fault.point, "", fault.nth}) {
        throw Error(
            ErrorCode::invalid_argument,
            "The fault " + to_string(fault) + " has an API, an error or a delay, so it needs an action.");
      }
      if (fault.action.empty() || is_listed(fault)) continue;
      const auto request = wt::harness::rule_request(rule_of(fault));
      if (!request.ok()) detail::ClusterImpl::raise(request.status());
      if (!probe) detail::ClusterImpl::of(probe.emplace(options_of(chosen))).is_campaign_run = true;
      detail::unwrap(probe->execute(json::serialize(*request)));
    }
  }

  // Run 0 is without faults, and played twice. False when that fails: then nothing can be learned from
  // others.
  bool explore() {
    const Trial calm = trial(0);
    RunImpl first(options_of(calm), {}, *shared_);
    first.play(program_);
    ++result_.runs;
    compare(0, calm, first, {});
    take_failure(0, calm, first);
    take_remarks(0, calm, first);
    singles_ = point_faults(first.passes(), passes());
    add_own_faults(first);
    std::ranges::move(request_faults(first.passes(), passes()), std::back_inserter(singles_));
    if (first.remarks().commands != 0) add_refusals_for_processes(singles_);
    plan(first);
    return result_.failures.empty();
  }

  // The faults of processes find the most, so they and their pairs come before those of the cluster.
  void plan(const RunImpl& calm) {
    std::vector<std::vector<Fault>> pairs;
    std::vector<std::vector<Fault>> others;
    for (const Fault& fault : singles_) {
      const auto found = calm.process_faults().find(fault.point);
      (found == calm.process_faults().end() ? others : planned_).push_back({fault});
      if (found == calm.process_faults().end()) continue;
      sequels_.insert(found->second.begin(), found->second.end());
      for (const std::string& sequel : found->second) pairs.push_back({fault, {sequel, "", 1}});
    }
    std::ranges::move(pairs, std::back_inserter(planned_));
    std::ranges::move(others, std::back_inserter(planned_));
  }

  // Plays a run again, with new snapshots of its processes.
  void compare(std::uint64_t number, const Trial& one, const RunImpl& first,
               const std::vector<Fault>& faults) {
    constexpr std::size_t kMostCommands = 1000;
    if (has_printed_assertion(first)) return;
    shared_->snapshots.clear();
    RunImpl again(options_of(one), faults, *shared_);
    again.play(program_);
    if (again.assertion() && !first.assertion()) take_failure(number, one, again);
    if (first.remarks().commands == 0) {
      if (first.hash() == again.hash()) return;
      return add(number, one, "repeatable",
                 "Played again, the program went another way: it uses time, chance or addresses of its own, "
                 "or keeps state in a global or static variable.");
    }
    const std::string difference = difference_between(first, again);
    if (!difference.empty() && !first.remarks().may_differ) return add(number, one, "repeatable", difference);
    if (!difference.empty())
      note(absl::StrCat("Run ", number, " went another way when it was played again."));
    if (shared_->compared_commands.size() == kMostCommands) shared_->compared_commands.clear();
    shared_->compared_commands.insert(first.remarks().commands);
  }

  void note(const std::string& text) {
    if (result_.notes.size() < kMostNotes && std::ranges::find(result_.notes, text) == result_.notes.end())
      result_.notes.push_back(text);
  }

  void take_remarks(std::uint64_t number, const Trial& one, const RunImpl& run) {
    for (const std::string& text : run.remarks().notes) note(text);
    for (const std::string& text : std::exchange(shared_->oracle_notes, {})) note(text);
    for (const std::string& text : run.remarks().warnings) {
      note(text);
      if (campaign_.cluster.strict) return add(number, one, "strict", text);
      if (shared_->printed_warnings.size() < kMostNotes && shared_->printed_warnings.insert(text).second)
        warn(text);
    }
  }

  // What the user does in gdb may change the run, so it is played only once.
  Result debug(const Trial& one) {
    shared_->set_debugged(campaign_.gdb);
    RunImpl run(options_of(one), without_counters(one.faults), *shared_);
    run.play(program_);
    ++result_.runs;
    if (!shared_->has_debugged(run) && run.check() != "process.start")
      throw Error(ErrorCode::not_found, "The run has no instance '" + campaign_.gdb + "' for Campaign::gdb.");
    take_failure(0, one, run);
    leave_assertions();
    return std::move(result_);
  }

  std::uint64_t passes() const { return static_cast<std::uint64_t>(std::max(1, campaign_.passes)); }

  void add_own_faults(const RunImpl& run) {
    remember_names(run);
    for (const auto& [name, last] : run.own_passes()) {
      if (!own_names_.insert(name).second) continue;
      const std::uint64_t count = passes() * (run.process_faults().contains(name) ? kProcessPassFactor : 1);
      for (const std::uint64_t nth : wt::harness::spread(last, count)) singles_.push_back({name, "", nth});
    }
  }

  // A program passes some of its own points only while it recovers from a crash or from a failed request.
  void add_recovery_faults() {
    constexpr std::size_t kMostProbes = 40;
    std::vector<Fault> probes;
    // The failed requests come first, because a program may have any number of points.
    for (auto fault = singles_.rbegin(); fault != singles_.rend() && probes.size() < kMostProbes; ++fault) {
      if (!needs_recovery(*fault) || (fault->action.empty() && fault->nth > 1)) continue;
      probes.push_back(*fault);
      // The first and the last write may both be those of the test, and not of the code that it tests.
      if (!fault->error.empty() && fault->nth > 2) probes.emplace_back(*fault).nth = fault->nth / 2 + 1;
      if (!fault->error.empty() && fault->nth == 1) probes.emplace_back(*fault).nth = 2;
    }
    for (const Fault& probe : probes) {
      RunImpl run(options_of(trial(0)), {probe}, *shared_);
      run.play(program_);
      add_own_faults(run);
      if (!has_printed_assertion(run)) continue;
      take_failure(0, {campaign_.cluster.seed, {probe}}, run);
      return leave_assertions();
    }
  }

  Trial trial(std::uint64_t number) const {
    Trial out;
    out.seed = campaign_.cluster.seed;
    if (number == 0) return out;
    if (number <= planned_.size()) {
      out.faults = planned_[number - 1];
      return out;
    }
    out.seed += number;
    wt::RandomStream random(out.seed);
    for (int i = 0; i < 2; ++i) out.faults.push_back(draw_faults(singles_, random.next(), 1).front());
    return out;
  }

  Options options_of(const Trial& trial) const {
    Options options = campaign_.cluster;
    options.seed = trial.seed;
    options.clock = Clock::virtual_time;
    options.drive = Drive::caller;
    const bool cannot_play_again = campaign_.explain && detail::framework_hooks().prints_assertions;
    options.recording = cannot_play_again || shared_->has_oracle ? run_recording() : Recording::off();
    options.real_delays = true;  // without, nothing happens between two steps
    options.print_timeouts = false;
    options.timeline = false;
    return options;
  }

  // Returns the faults that have struck.
  std::vector<Fault> play(std::uint64_t number, const Trial& one) {
    RunImpl run(options_of(one), without_counters(one.faults), *shared_);
    run.play(program_);
    ++result_.runs;
    remember_names(run);
    take_failure(number, one, run);
    const std::uint64_t commands = run.remarks().commands;
    if (commands != 0 && (run.failed() || !shared_->compared_commands.contains(commands)))
      compare(number, one, run, without_counters(one.faults));
    take_remarks(number, one, run);
    return run.struck();
  }

  void add(std::uint64_t number, const Trial& trial, const std::string& check, const std::string& what) {
    const auto known = std::find_if(result_.failures.begin(), result_.failures.end(),
                                    [&](const Failure& failure) { return failure.check == check; });
    if (known != result_.failures.end()) {
      ++known->times;
      return;
    }
    result_.failures.push_back(
        {check, what, trial_in_words(trial), number, 1, trial.faults, repeating_code(trial)});
  }

  const Campaign& campaign_;
  const Program& program_;
  const std::shared_ptr<SharedProcesses> shared_;
  std::vector<Fault> singles_;
  std::vector<std::vector<Fault>> planned_;  // These are the runs before the random pairs.
  std::set<std::string> sequels_;
  std::set<std::string> own_names_;
  std::map<std::string, detail::Assertion> assertions_;  // These are by the check that they have failed.
  bool must_stop_ = false;
  Result result_;
};

}  // namespace

Result Campaign::run(const Program& program) const {
  return Search(*this, program).run();
}

std::vector<Fault> Campaign::faults(const Program& program) const {
  return Search(*this, program).single_faults();
}

Result Campaign::run_with(const Program& program, const std::vector<Fault>& chosen) const {
  return Search(*this, program).run_with(chosen);
}

std::string to_string(const Failure& failure) {
  mark_asserted(failure, &detail::AssertedFailure::is_shown);
  return failure_text(failure);
}

std::string failure_text(const Failure& failure) {
  std::string text = absl::StrCat(failure.check, " in ", failure.times, " of them, first in run ",
                                  failure.run, " (", failure.faults, ")\n");
  if (!failure.what.empty()) absl::StrAppend(&text, "  ", failure.what, "\n");
  text += catalogue_names(failure.injected);
  text += failure.timeline;
  if (!failure.repeat.empty()) absl::StrAppend(&text, "To repeat it: ", failure.repeat, "\n");
  if (!failure.recording.empty()) text += wt::harness::recording_commands(failure.recording);
  return text;
}

std::string Result::report() const {
  std::string text = absl::StrCat(wt::harness::counted(static_cast<std::int64_t>(runs), "run"), ", ",
                                  wt::harness::counted(std::ssize(failures), "kind"), " of failure\n");
  for (const Failure& failure : failures) text += to_string(failure);
  for (const Fault& fault : unreached) text += "The run did not reach this fault: " + in_words(fault) + "\n";
  for (const std::string& note : notes) text += "Note: " + wt::harness::printable(note) + "\n";
  return text;
}

}  // namespace sim
}  // namespace v1
}  // namespace wavetank
