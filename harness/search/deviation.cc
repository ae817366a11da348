#include "harness/search/deviation.h"

#include <absl/strings/str_cat.h>
#include <absl/strings/str_join.h>

#include <algorithm>
#include <utility>

#include "harness/search/command_output.h"
#include "harness/search/input_tracer.h"

namespace wt::harness::search {
namespace {

class DeviationFinder {
 public:
  DeviationFinder(Deviation& out, const Verdict& verdict, TimeNs work_end_ns)
      : out_(out), run_(out.run), verdict_(verdict) {
    InputTracer tracer(out.usual.empty() ? run_ : out.usual);
    InputTracer of_run = tracer;  // After the fault, another input may get the same id.
    usual_inputs_ = tracer.trace(out.usual);
    inputs_ = of_run.trace(run_);
    affected_ = (verdict.kind == VerdictKind::lost ? tracer : of_run).inputs_in(verdict.record);
    learn_usual(work_end_ns);
  }

  void find() {
    const auto fault = std::ranges::find_if(
        run_, [](const RunEvent& one) { return one.kind == RunEvent::Kind::fault || !one.fault.empty(); });
    if (fault != run_.end()) out_.fault = static_cast<std::size_t>(fault - run_.begin());
    from_ = fault == run_.end() ? 0 : out_.fault + 1;
    for (std::size_t index = from_; affected_.empty() && index-- > 0;) {
      if (is_work_step(run_[index])) affected_ = inputs_[index];
    }
    for (std::size_t index = 0; index < run_.size(); ++index) classify(index);
    find_output();
    if (out_.usual.empty()) return;
    count_effects();
    find_difference();
  }

 private:
  struct Usual {
    std::size_t first = 0;
    std::set<std::string> results{};
    int effects = 0;
    bool commits = false;
    bool is_at_start = false;
    bool is_in_work = false;
    bool goes_on_when_idle = false;
    std::set<std::string> successors{};
  };

  static std::string key_of(const RunEvent& event) { return event.service + "\n" + event.name; }
  static std::string key_of(const RunEvent& event, const InputSet& inputs) {
    return absl::StrCat(key_of(event), "\n", event.form, " ", absl::StrJoin(inputs, " "));
  }
  const Usual* usual_at(const std::string& key) const {
    return usual_.contains(key) ? &usual_.at(key) : nullptr;
  }
  const Usual* nearest_usual(std::size_t index) const {
    const Usual* const exact = usual_at(key_of(run_[index], inputs_[index]));
    return exact != nullptr ? exact : usual_at(key_of(run_[index]));
  }
  bool lacks(const std::string& name) const { return std::ranges::count(out_.lacking, name) > 0; }

  void learn_usual(TimeNs work_end_ns) {
    const auto brings_work = [](const RunEvent& one) {
      return one.kind == RunEvent::Kind::delivery || one.kind == RunEvent::Kind::call;
    };
    bool has_begun = std::ranges::none_of(out_.usual, brings_work);
    std::map<std::string, std::string> last_keys;
    for (std::size_t index = 0; index < out_.usual.size(); ++index) {
      const RunEvent& event = out_.usual[index];
      has_begun = has_begun || brings_work(event);
      if (event.name.empty()) continue;
      for (const std::string& key : {key_of(event), key_of(event, usual_inputs_[index])}) {
        Usual& usual = usual_.try_emplace(key, Usual{index}).first->second;
        usual.is_at_start = usual.is_at_start || (!has_begun && !event.is_poll);
        if (!has_begun) continue;
        if (!std::exchange(usual.is_in_work, true)) usual.first = index;
        usual.results.insert(event.result);
        usual.effects += event.effects;
        usual.commits = usual.commits || (event.commits && event.writes);
        usual.goes_on_when_idle =
            usual.goes_on_when_idle ||
            (event.effects > 0 && (event.is_poll || event.time_ns - kSecond_ns > work_end_ns));
      }
      if (!is_work_step(event)) continue;
      const std::string last = std::exchange(last_keys[event.service], key_of(event));
      if (!last.empty()) usual_.at(last).successors.insert(event.name);
    }
  }

  void classify(std::size_t index) {
    using enum Deviation::Concern;
    const Usual* const usual = nearest_usual(index);
    const bool is_affected =
        std::ranges::any_of(inputs_[index], [this](std::size_t one) { return affected_.contains(one); });
    out_.concerns.push_back(is_affected
                                ? affected_record
                                : (inputs_[index].empty() || affected_.empty() ? unknown : other_record));
    out_.counterparts.push_back(usual == nullptr ? Deviation::kNowhere : usual->first);
    const RunEvent& event = run_[index];
    if (event.kind == RunEvent::Kind::delivery) at_work_.insert(event.who());
    if (event.kind == RunEvent::Kind::call) at_work_.merge(started_);
    started_.insert(event.who());
    const bool is_of_start =
        usual != nullptr && (!usual->is_in_work || (usual->is_at_start && !at_work_.contains(event.who()) &&
                                                    inputs_[index].empty()));
    out_.is_routine.push_back(event.is_poll ||
                              (is_of_start && !event.failed && event.kind != RunEvent::Kind::file));
  }

  void find_output() {
    std::vector<std::string> usual;
    std::vector<std::string> lines;
    std::vector<std::size_t> places;
    for (const RunEvent& event : out_.usual) {
      if (event.kind == RunEvent::Kind::output) usual.push_back(event.text);
    }
    // What the test and the peers print is mostly a consequence.
    for (const bool of_service : {true, false}) {
      for (std::size_t index = 0; index < run_.size(); ++index) {
        if (run_[index].kind != RunEvent::Kind::output || run_[index].is_of_service != of_service) continue;
        (index < from_ ? usual : lines).push_back(run_[index].text);
        if (index >= from_) places.push_back(index);
      }
    }
    for (const std::size_t line : first_unusual(lines, usual)) out_.unusual_output.push_back(places[line]);
  }

  int effects_of(const RunEvent& event) const {
    const Usual* const usual = usual_at(key_of(event));
    return event.has_arrived && usual != nullptr && usual->commits ? 1 : event.effects;
  }

  void count_effects() {
    std::map<std::string, int> effects;
    for (std::size_t index = 0; index < run_.size(); ++index) {
      if (!out_.is_routine[index]) effects[key_of(run_[index])] += effects_of(run_[index]);
    }
    for (std::size_t index = 0; index < out_.usual.size(); ++index) {
      const RunEvent& event = out_.usual[index];
      const Usual* const usual = usual_at(key_of(event));
      if (usual == nullptr || usual->first != index || !usual->is_in_work || usual->goes_on_when_idle ||
          !event.is_of_service)
        continue;
      const int count = effects[key_of(event)];
      std::vector<std::string>& names = count < usual->effects ? out_.lacking : out_.repeated;
      if (count != usual->effects && std::ranges::count(names, event.name) == 0) names.push_back(event.name);
    }
  }

  // `count` is how often the step has taken effect for its input by now.
  std::string difference_at(std::size_t index, const RunEvent* previous, int count) {
    const RunEvent& event = run_[index];
    const Usual* const usual = nearest_usual(index);
    if (usual == nullptr) return "no such step without faults";
    // A result that varies without faults, as that of a poll does, shows nothing.
    if (!usual->results.contains(event.result) && (usual->results.size() == 1 || event.failed)) {
      const std::string& result = out_.usual[usual->first].result;
      if (!event.failed && event.kind == RunEvent::Kind::step && !event.awaits_response)
        out_.with_other_result.insert(event.name);
      return (event.failed || result.empty() ? "success" : result) + " without faults";
    }
    if (event.effects > 0 && count > usual->effects && !usual->goes_on_when_idle) return "it is done again";
    if (verdict_.kind == VerdictKind::reordered && event.effects > 0 &&
        std::ranges::count(event.topics, verdict_.topic) > 0 &&
        out_.concerns[index] == Deviation::Concern::affected_record)
      return "it overtakes a record";
    const Usual* const before = previous == nullptr ? nullptr : usual_at(key_of(*previous));
    if (before == nullptr || before->successors.contains(event.name) || previous->name == event.name)
      return "";
    if (!previous->fault.empty() && lacks(previous->name)) return previous->name + " is not tried again";
    const auto skipped =
        std::ranges::find_if(before->successors, [this](const std::string& name) { return lacks(name); });
    return skipped == before->successors.end() ? "" : *skipped + " is left out";
  }

  // A step of the affected record goes before those of others. If no step differs, a missing write does.
  void find_difference() {
    std::map<std::string, int> counts;
    std::map<std::string, const RunEvent*> previous;
    std::map<int, std::pair<std::size_t, std::string>> by_rank;
    for (std::size_t index = 0; index < run_.size(); ++index) {
      const RunEvent& event = run_[index];
      if (!is_work_step(event) || out_.is_routine[index]) continue;
      const int count = counts[key_of(event, inputs_[index])] += effects_of(event);
      const RunEvent* const last = std::exchange(previous[event.who()], &event);
      if (index < from_ || !event.fault.empty() || !event.remark.empty()) continue;
      const std::string what = difference_at(index, last, count);
      if (!what.empty())
        by_rank.try_emplace(out_.concerns[index] == Deviation::Concern::other_record ? 2 : 0, index, what);
      if (!out_.lacking.empty() &&
          (event.writes || event.commits || out_.concerns[index] == Deviation::Concern::other_record))
        by_rank.try_emplace(1, index, out_.lacking[0] + " is still missing");
    }
    if (by_rank.empty()) return;
    out_.difference = by_rank.begin()->second.first;
    run_[out_.difference].remark = "first difference: " + by_rank.begin()->second.second;
  }

  Deviation& out_;
  RunTimeline& run_;
  const Verdict& verdict_;
  std::vector<InputSet> inputs_;
  std::vector<InputSet> usual_inputs_;
  InputSet affected_;
  std::set<std::string> started_;  // instances
  std::set<std::string> at_work_;  // those that may have had input
  std::map<std::string, Usual> usual_;
  std::size_t from_ = 0;  // the first event after the fault
};

}  // namespace

Deviation deviation_of(const History& history, const Baseline* baseline, const Verdict& verdict) {
  const oracle::Roles roles = baseline == nullptr ? oracle::infer_roles(history) : baseline->roles;
  // A history without events, such as that of a recording, has no steps to compare.
  const bool compares = baseline != nullptr && history.events;
  Deviation deviation{timeline_of_run(history, roles),
                      compares ? timeline_of_run(baseline->first(), roles) : RunTimeline()};
  DeviationFinder(deviation, verdict, compares ? baseline->first().work_end_ns : 0).find();
  return deviation;
}

}  // namespace wt::harness::search
