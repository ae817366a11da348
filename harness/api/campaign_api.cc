// Campaign: which runs there are, and what came of them.
#include <algorithm>

#include "harness/api/campaign_run.h"
#include "harness/api/cluster_impl.h"
#include "harness/simulation/rule_request.h"

namespace wavetank {
inline namespace v1 {
namespace sim {
namespace {

using Injection = wt::harness::Fault;
using Program = std::function<void(Run&)>;

struct Trial {
  std::uint64_t seed = 0;
  std::vector<Injection> faults;
};

std::string trial_in_words(const Trial& trial) {
  std::string text = "seed " + std::to_string(trial.seed);
  for (const Injection& fault : trial.faults) {
    const std::string pass = fault.point + ", pass " + std::to_string(fault.nth);
    text += (&fault == &trial.faults.front() ? ": " : "; ");
    text += fault.action.empty() ? pass : wt::harness::in_words(fault);
  }
  return trial.faults.empty() ? text + ", without a fault" : text;
}

class Search {
 public:
  Search(const Campaign& campaign, const Program& program) : campaign_(campaign), program_(program) {}

  Result run() {
    if (!explore()) return std::move(result_);
    const std::uint64_t count = 1 + singles_.size() + (singles_.empty() ? 0 : campaign_.pairs);
    if (campaign_.only && *campaign_.only >= count)
      throw Error(ErrorCode::invalid_argument, "There is no run " + std::to_string(*campaign_.only) +
                                                   ": the last one of this program is " +
                                                   std::to_string(count - 1) + ".");
    for (std::uint64_t number = 1; number < count; ++number) {
      if (!campaign_.only || *campaign_.only == number) play(number, trial(number));
    }
    return std::move(result_);
  }

  std::vector<Fault> single_faults() {
    if (!explore())
      throw Error(ErrorCode::invalid_argument, "The program fails without faults: " + result_.report());
    std::vector<Fault> faults;
    faults.reserve(singles_.size());
    for (const Injection& single : singles_) faults.push_back({single.point, single.action, single.nth});
    return faults;
  }

  Result run_with(const std::vector<Fault>& faults) {
    Trial chosen = trial(0);
    for (const Fault& fault : faults) chosen.faults.push_back({fault.point, fault.action, fault.nth});
    check_faults(chosen);
    play(0, chosen);
    return std::move(result_);
  }

 private:
  // A run would take a rule that is rejected for a failure of the program.
  void check_faults(const Trial& chosen) const {
    Cluster probe(options_of(chosen));
    for (const Injection& fault : chosen.faults) {
      if (fault.nth == 0) throw Error(ErrorCode::invalid_argument, "The passes of a point count from 1.");
      if (fault.action.empty()) continue;
      const auto request = wt::harness::rule_request(wt::harness::rule_of(fault));
      if (!request.ok()) detail::ClusterImpl::raise(request.status());
      detail::unwrap(probe.execute(json::serialize(*request)));
    }
  }

  // Run 0 is without faults, and played twice. False when that fails: then nothing can be learned from
  // others.
  bool explore() {
    const Trial calm = trial(0);
    RunImpl first(options_of(calm), {});
    first.play(program_);
    RunImpl again(options_of(calm), {});
    again.play(program_);
    ++result_.runs;
    if (first.hash() != again.hash())
      add(0, calm, "repeatable",
          "Played again, the program went another way: it uses time, chance or addresses of its own.");
    if (first.failed()) add(0, calm, first.check(), first.what());
    const auto passes = static_cast<std::uint64_t>(std::max(1, campaign_.passes));
    singles_ = wt::harness::single_faults(first.passes(), passes);
    // Nobody lets go what is held, and the program may wait for it: a delay does the same for a while.
    singles_.erase(std::remove_if(singles_.begin(), singles_.end(),
                                  [](const Injection& fault) { return fault.action == "hold"; }),
                   singles_.end());
    for (const auto& [name, last] : first.own_passes()) {
      for (const std::uint64_t nth : wt::harness::spread(last, passes)) singles_.push_back({name, "", nth});
    }
    return result_.ok();
  }

  Trial trial(std::uint64_t number) const {
    Trial out;
    out.seed = campaign_.cluster.seed;
    if (number == 0) return out;
    if (number <= singles_.size()) {
      out.faults.push_back(singles_[number - 1]);
      return out;
    }
    out.seed += number;
    wt::RandomStream random(out.seed);
    for (int i = 0; i < 2; ++i) out.faults.push_back(singles_[random.below(singles_.size())]);
    return out;
  }

  Options options_of(const Trial& trial) const {
    Options options = campaign_.cluster;
    options.seed = trial.seed;
    options.clock = Clock::virtual_time;
    options.drive = Drive::caller;
    options.recording = Recording::off();
    options.real_delays = true;  // without, nothing happens between two steps
    options.print_timeouts = false;
    options.timeline = false;
    return options;
  }

  void play(std::uint64_t number, const Trial& one) {
    RunImpl run(options_of(one), one.faults);
    run.play(program_);
    ++result_.runs;
    if (run.failed()) add(number, one, run.check(), run.what());
  }

  void add(std::uint64_t number, const Trial& trial, const std::string& check, const std::string& what) {
    const auto known = std::find_if(result_.failures.begin(), result_.failures.end(),
                                    [&](const Failure& failure) { return failure.check == check; });
    if (known != result_.failures.end()) {
      ++known->times;
      return;
    }
    result_.failures.push_back({check, what, trial_in_words(trial), number, 1});
  }

  const Campaign& campaign_;
  const Program& program_;
  std::vector<Injection> singles_;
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

std::string Result::report() const {
  std::string text =
      std::to_string(runs) + " runs, " + std::to_string(failures.size()) + " kinds of failures\n";
  for (const Failure& failure : failures) {
    text += failure.check + " in " + std::to_string(failure.times) + " of them, first in run " +
            std::to_string(failure.run) + " (" + failure.faults + ")\n  " + failure.what + "\n";
  }
  return text;
}

}  // namespace sim
}  // namespace v1
}  // namespace wavetank
