#include "harness/campaign/campaign_player.h"

#include <absl/strings/str_cat.h>

#include <algorithm>

#include "harness/campaign/campaign_explain.h"
#include "harness/core/diagnosis/client_defects.h"
#include "harness/core/text/text.h"
#include "harness/embed/api/cluster_impl.h"
#include "harness/host/system/test_run.h"

namespace wavetank {
inline namespace v1 {
namespace sim {
namespace {

// Returns sentences that say where two plays of one run part, or nothing.
std::string difference_between(const search::Played& first, const std::vector<ProgramEvent>& first_events,
                               const search::Played& again, const std::vector<ProgramEvent>& again_events) {
  if (first.remarks.trace == again.remarks.trace &&
      (!first.has_processes() || first.failure == again.failure))
    return "";
  if (!first.has_processes())
    return "Played again, the program went another way: it uses time, chance or addresses of its own, or "
           "keeps "
           "state in a global or static variable.";
  std::string text =
      "Played again from a new snapshot, the run went another way. The test or a process uses something that "
      "the simulation does not control: a file outside its folder, an inode number, rdrand, or what a "
      "wrapper script has computed.";
  const auto line = [](const ProgramEvent& event) { return event.who + " " + event.what; };
  const auto [one, other] = std::ranges::mismatch(first_events, again_events, {}, line, line);
  if (one != first_events.end()) text += "\n    first: " + line(*one);
  if (other != again_events.end()) text += "\n    again: " + line(*other);
  return text;
}

// Below the scheduler, it gives a run its own schedule, random bytes and date.
class ScheduledRun {
 public:
  ScheduledRun(const search::Trial& trial, TimePoint date, const std::string& input_code) {
    constexpr std::size_t kMaxDescription_bytes = 8000;
    wt::harness::begin_test_case();
    const std::string description = faults_text(trial) + "\nTo repeat it: " + repeat_code(trial, input_code);
    link_.begin(trial.seed, wt::harness::shortened(description, kMaxDescription_bytes).c_str());
    link_.set_date(date.time_since_epoch().count());
  }
  ScheduledRun(const ScheduledRun&) = delete;
  ScheduledRun& operator=(const ScheduledRun&) = delete;
  ~ScheduledRun() { link_.end(); }

 private:
  const RunLink& link_ = *wt::harness::run_link();
};

}  // namespace

Options FunctionPlayer::options_of(const search::Script& script, bool is_recorded) const {
  Options options = campaign_.cluster;
  options.seed = script.trial.seed;
  options.clock = Clock::virtual_time;
  options.drive = Drive::caller;
  options.recording = is_recorded ? Recording::memory() : Recording::off();
  options.real_delays = true;  // without, nothing happens between two steps
  options.print_timeouts = false;
  options.timeline = false;
  // Every run creates and checks all partitions of these topics. Each broker still coordinates one.
  for (const char* const name : {"offsets.topic.num.partitions", "transaction.state.log.num.partitions",
                                 "share.coordinator.state.topic.num.partitions"}) {
    if (options.config_files.empty())
      options.broker_configs.try_emplace(name, std::to_string(std::max(3, options.brokers)));
  }
  return options;
}

search::Played FunctionPlayer::play_once(const search::Script& script, bool is_recorded,
                                         const std::function<void(RunImpl&, search::Played&)>& inspect) {
  // The variants differ in every field of a date, down to the millisecond. But a date that the user has
  // chosen may be that of a certificate, which must not expire, so then they differ only in the time of day.
  const TimePoint date = campaign_.cluster.date.value_or(campaign_.date);
  const Duration between_variants =
      std::chrono::hours(date == Campaign().date ? 24 * 412 + 7 : 1) + std::chrono::milliseconds(1'517'237);
  Options options = options_of(script, is_recorded);
  // The limit also bounds the replay from which a failure's timeline comes.
  if (is_recorded && !shared_.has_oracle) options.recording = run_recording();
  const TimePoint start = date + script.variant * between_variants;
  std::optional<ScheduledRun> scheduled;
  if (wt::harness::run_link() != nullptr) scheduled.emplace(script.trial, start, input_code_);
  RunImpl run(options, start, script, shared_, settings_);
  judges_broker() ? run.add_judge() : detail::ClusterImpl::of(run.cluster()).witness.reset();
  search::Played played = run.play(program_);
  scheduled.reset();
  if (!settings_.out.empty()) {
    wt::harness::Session& session = detail::ClusterImpl::of(run.cluster()).session();
    (void)session.stop_recording();  // A replay says when it is incomplete.
    played.recording = session.recorded().text();
  }
  if (inspect) inspect(run, played);
  return played;
}

search::Played FunctionPlayer::play(const search::Script& script) {
  return play_once(script, true);
}

search::Played CampaignPlayer::play_and_watch(const search::Script& script, bool is_recorded,
                                              std::vector<ProgramEvent>& events) {
  return play_once(script, is_recorded, [&](RunImpl& run, search::Played& played) {
    if (played.has_processes()) events = run.events();
    if (script.trial.faults.empty() && !played.recording.empty()) usual_recording_ = played.recording;
    if (!run.assertion()) return;
    assertions_.emplace(played.failure, *run.assertion());
    if (!run.assertion()->is_printed) return;
    played.ends_search = true;
    // Catch2 has counted the assertion, so nothing can excuse it.
    if (const std::string defect = std::exchange(played.known_stall, ""); !defect.empty()) {
      played.failure_text += "\n  A known defect: " + defect + ". " +
                             wt::harness::diagnosis::client_defect::remedy_of(defect) +
                             " With run.expect in place of this assertion, it is only a note.";
    }
    for (const faults::Fault& fault : script.trial.faults) printed_.injected.push_back(published(fault));
    if (campaign().explain) explain_run(run, campaign().recording_folder, usual_recording_, printed_);
  });
}

search::Played CampaignPlayer::play(const search::Script& script) {
  constexpr std::size_t kMostCommands = 1000;
  const bool cannot_play_again = campaign().explain && detail::framework_hooks().prints_assertions;
  SharedProcesses& kept = shared();
  std::vector<ProgramEvent> events;
  search::Played played = play_and_watch(
      script, script.wants_history || cannot_play_again || kept.has_oracle || kept.has_processes, events);
  kept.has_processes = played.has_processes();
  remember_names(played);
  const bool is_new = !played.failure.empty() || !kept.compared_commands.contains(played.remarks.commands);
  if (!played.ends_search && !script.is_repeat && played.remarks.cut == wt::harness::process::Cut::none &&
      (script.counts_passes || (played.has_processes() && is_new))) {
    kept.clear_snapshots();
    std::vector<ProgramEvent> again_events;
    search::Played again = play_and_watch(script, played.has_processes(), again_events);
    const bool can_compare = again.remarks.cut == wt::harness::process::Cut::none &&
                             !played.remarks.has_machine_limit && !again.remarks.has_machine_limit;
    const std::string difference = can_compare ? difference_between(played, events, again, again_events) : "";
    if (played.failure.empty() && (assertions_.contains(again.failure) || again.remarks.has_machine_limit))
      played = std::move(again);
    else if (!played.history)
      played.history = std::move(again.history);
    if (!difference.empty() && played.remarks.may_differ)
      played.remarks.notes.insert("A run went another way when it was played again.");
    if (!difference.empty() && !played.remarks.may_differ) played.details["repeatable"] = difference;
    if (kept.compared_commands.size() == kMostCommands) kept.compared_commands.clear();
    if (can_compare && !played.details.contains("repeatable"))
      kept.compared_commands.insert(played.remarks.commands);
  }
  add_remarks(script, played);
  return played;
}

// An outcome is kept until the search ends, so it has only the notes that no earlier one of this process had.
void CampaignPlayer::add_remarks(const search::Script& script, search::Played& played) {
  constexpr std::size_t kMostToldNotes = 200;
  if (script.is_repeat) return;
  std::vector<std::string> notes;
  for (const std::string& note : played.remarks.notes) {
    if (told_.size() < kMostToldNotes && told_.insert(note).second) notes.push_back(note);
  }
  const std::set<std::string>& warnings = played.remarks.warnings;
  if (!notes.empty()) played.details["notes"] = search::to_array(notes);
  if (!warnings.empty()) played.details["warnings"] = search::to_array({warnings.begin(), warnings.end()});
  if (!warnings.empty() || played.details.contains("repeatable"))
    played.details["faults"] = faults::to_json(script.trial.faults);
}

// A drawn list often misses one of its faults, but the search for the candidates has passed each name.
std::set<std::string>& CampaignPlayer::names_ever_passed() {
  thread_local std::set<std::string> names;
  return names;
}

void CampaignPlayer::remember_names(const search::Played& played) {
  constexpr std::size_t kMostNames = 100'000;
  std::set<std::string>& names = names_ever_passed();
  if (names.size() >= kMostNames) names.clear();
  for (const auto& passes : played.own_passes) names.insert(passes.first);
  for (const search::Step& step : played.steps) {
    names.insert(step.fault.stem);
    for (const faults::Fault& sequel : step.sequels) names.insert(sequel.stem);
  }
}

}  // namespace sim
}  // namespace v1
}  // namespace wavetank
