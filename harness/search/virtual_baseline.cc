// The runs without faults in virtual time.
#include <absl/cleanup/cleanup.h>
#include <absl/strings/str_join.h>

#include <algorithm>
#include <set>
#include <tuple>

#include "harness/core/text/text.h"
#include "harness/host/system/resources.h"
#include "harness/host/system/this_process.h"
#include "harness/search/assessment.h"
#include "harness/search/baseline_errors.h"
#include "harness/search/command_output.h"
#include "harness/search/input_faults.h"
#include "harness/search/lasting_state.h"
#include "harness/search/parallel_runs.h"
#include "harness/search/paths.h"
#include "harness/search/sites.h"
#include "harness/search/virtual_runner.h"

namespace wt::harness::search {
namespace {

constexpr int kVirtualVariants = 3;

// The times of each effect: a request that changes state, for each topic, and a write to a file or a peer.
std::vector<std::vector<TimeNs>> effect_times(const Played& idle_run) {
  std::vector<std::vector<TimeNs>> all;
  std::map<std::string, std::vector<TimeNs>> writes;
  for (const ClientRequest& request : idle_run.history->requests) {
    if (request.writes() && request.pid != 0)
      writes[absl::StrJoin(request.topics, " ")].push_back(request.time_ns);
  }
  all.reserve(writes.size());
  for (auto& [topic, times] : writes) all.push_back(std::move(times));
  for (const Step& step : idle_run.steps) {
    if (step.fault.kind != Kind::crash || step.fault.moment.side != faults::Side::after) continue;
    std::vector<TimeNs>& times = all.emplace_back();
    for (const Occurrence& occurrence : step.occurrences) {
      // The polls of a peer have not kept the run going.
      if (occurrence.purpose != faults::Purpose::work) continue;
      if (idle_run.is_restless || occurrence.time_ns <= idle_run.history->work_end_ns)
        times.push_back(occurrence.time_ns);
    }
  }
  return all;
}

process::Pace measure_pace(const Played& idle_run) {
  const History& history = *idle_run.history;

  const TimeNs started_ns = history.requests.empty() ? 0 : history.requests.front().time_ns;
  const TimeNs work_ns = history.deliveries.empty() ? started_ns : history.deliveries.front().time_ns;
  return process::RunLength::measure_pace(
      {effect_times(idle_run), work_ns, idle_run.last_input_ns, idle_run.is_restless});
}

// Returns the names of the services whose effects neither a topic nor the check shows, by process id.
std::map<int, std::string> unobserved_services(const Baseline& baseline) {
  if (baseline.check) return {};
  std::map<int, std::string> readers;
  std::set<int> writers;
  for (const oracle::Activity& activity : baseline.roles.activities) {
    if (activity.writes) {
      writers.insert(activity.pid);
    } else if (activity.service) {
      readers[activity.pid] = activity.process;
    }
  }
  for (const int writer : writers) {
    // A service that only writes, such as an outbox relay, may publish the effects of the others.
    if (readers.erase(writer) == 0) return {};
  }
  return readers;
}

// The roles know only the clients of the cluster, but an HTTP front gets faults too.
void name_services_without_topics(const std::vector<Step>& steps, std::vector<std::string>& roles) {
  std::map<std::string, bool> uses_topic;
  for (const Step& step : steps) {
    const faults::Moment& moment = step.fault.moment;
    if (step.fault.kind != Kind::crash) continue;
    uses_topic[moment.service] |=
        moment.effect == faults::Effect::request || moment.effect == faults::Effect::delivery;
  }
  auto place =
      std::ranges::find_if(roles, [](const std::string& line) { return !line.starts_with("service"); });
  for (const auto& [service, uses] : uses_topic) {
    if (!uses) place = roles.insert(place, "service   " + service + ": uses no topic") + 1;
  }
}

void describe_spared_steps(const History& history, const process::Remarks& remarks, Summary& summary) {
  if (!remarks.spared_writes.empty())
    summary.limits.push_back(
        "These get no faults of their own: " + absl::StrJoin(remarks.spared_writes, ", ") + ".");
  std::set<std::string> polls;
  for (const RunEvent& event : *history.events) {
    if (event.is_poll && event.is_of_service) polls.insert(event.name);
  }
  if (!polls.empty())
    summary.unseen.push_back(
        "These count as polls, which get only two faults: " + absl::StrJoin(polls, ", ") + ".");
}

oracle::Observation observation_of(Played& played) {
  return {*std::move(played.history), {}, std::move(played.check)};
}

std::size_t received_records(const History& history) {
  std::set<RecordPosition> positions;
  for (const Delivery& delivery : history.deliveries) positions.insert(delivery.at);
  return positions.size();
}

void add_steps(const Baseline& baseline, std::vector<Step> of_processes, const Settings& settings,
               SearchState& state) {
  add_request_steps(baseline, settings, state);
  std::ranges::move(of_processes, back_inserter(state.catalogue.steps));
  follow_paths(timeline_of_run(baseline.first(), baseline.roles), count_inputs(baseline), state.catalogue);
  describe_gaps(settings, state);
}

// A call that the test makes first has the fewest preconditions.
RecoveryTest recovery_test_of(const Baseline& first, const Played& idle_run) {
  RecoveryTest test;
  for (const std::string& topic : flowing_topics(first)) {
    const oracle::Input& input = first.inputs.at(topic);
    if (!input.is_internal && input.received > 0) test.inputs.push_back(topic);
  }
  for (const auto& [topic, output] : first.outputs) {
    if (std::ranges::count(test.inputs, topic) == 0) test.outputs.insert(topic);
  }
  for (const process::Call& call : idle_run.test ? idle_run.test->calls : std::vector<process::Call>()) {
    if (!call.request.empty() && !process::is_ephemeral_port(call.port) &&
        (!test.call || (test.call->is_safe() && !call.is_safe())))
      test.call = call;
  }
  return test;
}

void learn_signs(const std::set<Sign>& signs, RecoveryTest& test) {
  std::set<Sign>& of_work = test.signs.emplace();
  for (const Sign& sign : signs) {
    if (sign.kind == Sign::Kind::response_to_retry)
      test.retriable.insert(sign.subject);
    else
      of_work.insert(sign);
  }
}

// A second order of the partitions needs two of them.
std::vector<Script::Schedule> schedules_for(const Baseline& baseline) {
  std::set<std::pair<std::string, std::int32_t>> partitions;
  for (const Delivery& delivery : baseline.first().deliveries)
    partitions.emplace(delivery.at.topic, delivery.at.partition);
  std::vector<Script::Schedule> schedules = {Script::Schedule::paced, Script::Schedule::reversed};
  schedules.resize(std::min(schedules.size(), partitions.size()));
  return schedules;
}

// Only the first variant and the schedules can use the snapshots of this process, so it takes those first.
std::vector<std::size_t> order_of_runs(std::size_t schedules) {
  std::vector<std::size_t> order = {0};
  for (std::size_t run = kVirtualVariants + schedules - 1; run > 0; --run) order.push_back(run);
  return order;
}

class BaselineMaker {
 public:
  BaselineMaker(Player& player, const Settings& settings) : player_(player), settings_(settings) {}

  std::optional<SearchError> measure(VirtualBaseline& baseline) {
    const DurationNs began_ns = settings_.elapsed_ns();
    shows_progress_ = settings_.front_end == FrontEnd::command;
    const absl::Cleanup clear_progress = [this] { show_progress(""); };
    baseline.pace = idle_pace();
    Played idle_run = play(baseline, 0);
    if (std::optional<SearchError> error = object_to_run(idle_run, settings_)) return error;
    if (player_.has_input_file()) delay_input(baseline, idle_run);
    if (std::optional<SearchError> error = object_to_run(idle_run, settings_)) return error;
    if (std::optional<SearchError> error = object_to_test(idle_run, settings_)) return error;
    const auto is_work = [](const ClientRequest& request) { return request.pid != 0 && request.writes(); };
    if (idle_run.history->deliveries.empty() && std::ranges::none_of(idle_run.history->requests, is_work))
      return idle_service_error(idle_run, settings_);
    baseline.real_ns = settings_.elapsed_ns() - began_ns;
    baseline.pace = measure_pace(idle_run);
    baseline.has_lasting_state = !idle_run.remarks.lasting_state.empty();
    const LastingState lasting(idle_run, settings_);
    baseline.learn(measure_alone(idle_run));
    baseline.recovery = recovery_test_of(baseline, idle_run);
    fit_jobs(idle_run, baseline.state);
    const std::vector<Script::Schedule> schedules = schedules_for(baseline);
    const std::size_t earlier_runs = std::exchange(runs_, runs_ + kVirtualVariants + schedules.size());
    const auto play_one = [&](std::size_t run) {
      const bool is_variant = run < kVirtualVariants;
      return play(baseline, earlier_runs + run + 1, is_variant ? static_cast<int>(run) : 0,
                  is_variant ? Script::Schedule::usual : schedules[run - kVirtualVariants]);
    };
    ParallelRuns others(player_, play_one, order_of_runs(schedules.size()),
                        player_.shares_outside() ? 1 : std::min(settings_.jobs, baseline.state.most_jobs),
                        settings_);
    oracle::BaselineRuns runs;
    runs.idle = observation_of(idle_run);
    Played first;
    std::optional<std::set<Sign>> signs;
    for (std::size_t variant = 0; variant < kVirtualVariants; ++variant) {
      Played played = others.take(variant);
      if (std::optional<SearchError> error = object_to_run(played, settings_))
        return lasting.explained(*error);
      if (std::optional<SearchError> error = lasting.object_to(played)) return error;
      if (std::optional<SearchError> error = object_to_test(played, settings_))
        return lasting.explained(*error);
      if (signs) std::erase_if(played.signs, [&signs](const Sign& one) { return !signs->contains(one); });
      signs = std::move(played.signs);
      runs.variants.push_back(observation_of(played));
      if (variant == 0) first = std::move(played);
    }
    for (std::size_t index = 0; index < schedules.size(); ++index)
      add_schedule(others.take(kVirtualVariants + index), baseline, runs);
    baseline.test = first.test;
    learn_signs(signs.value_or(std::set<Sign>()), baseline.recovery);
    if (settings_.is_interrupted()) return SearchError{SearchError::Reason::interrupted, "Interrupted."};
    baseline.learn(oracle::measure(std::move(runs), settings_.promises, settings_.overrides));
    baseline.usual_output = std::move(first.output);
    baseline.state.usual_recording = std::move(first.recording);
    const std::optional<SearchError> error = describe(baseline, first);
    return error ? std::optional(lasting.explained(*error)) : std::nullopt;
  }

  // Its runs may do no work at all, and their test may fail.
  bool measure_control(const VirtualBaseline& whole, VirtualBaseline& baseline, bool is_thorough,
                       const VirtualBaseline* quick) {
    runs_ = whole.state.last_run;
    if (!is_thorough && settings_.front_end == FrontEnd::command) shared_until_ns_ = {whole.test->began_ns};
    oracle::BaselineRuns runs;
    const int variants = is_thorough || !whole.mask_lines.empty() ? kVirtualVariants : 1;
    std::optional<TestRun> test;
    if (quick != nullptr) std::tie(runs.variants, test) = std::tie(quick->plain_variants, quick->test);
    const int known = static_cast<int>(runs.variants.size());
    runs.variants.resize(static_cast<std::size_t>(variants));
    // The start of only one later variant is kept, so each case begins with the one that ended the last case.
    const bool goes_back = !baseline.calls.failures.empty() && !baseline.calls.failures.front().arrives;
    is_control_ = true;
    for (int step = known; step < variants; ++step) {
      const int variant = goes_back && step > 0 ? variants - step : step;
      Played played = play(baseline, variant);
      if (object_to_run(played, settings_) || !played.test) return false;
      if (variant == 0) test = played.test;
      runs.variants[static_cast<std::size_t>(variant)] = observation_of(played);
    }
    if (!is_thorough) baseline.plain_variants = runs.variants;
    if (is_thorough) {
      baseline.learn(oracle::measure({runs.variants}, {}, settings_.overrides));
      for (const Script::Schedule schedule : schedules_for(baseline))
        add_schedule(play(baseline, ++runs_, 0, schedule), baseline, runs);
    }
    if (is_thorough || baseline.pace->linger_ns > 0) {
      baseline.pace = idle_pace();
      Played idle_run = play(baseline, 0);
      if (object_to_run(idle_run, settings_)) return false;
      runs.idle = observation_of(idle_run);
    }
    baseline.test = std::move(test);
    baseline.learn(oracle::measure(std::move(runs), settings_.promises, settings_.overrides));
    // A topic that these runs cannot compare would let any result pass.
    return std::ranges::includes(whole.uncompared, baseline.uncompared) &&
           baseline.check.has_value() == whole.check.has_value();
  }

 private:
  // These are the idle run, the variants and two schedules.
  static constexpr int kUsualRuns = kVirtualVariants + 3;

  process::Pace idle_pace() const { return process::RunLength::idle_pace(settings_.start_patience_ns()); }

  Baseline measure_alone(const Played& played) const {
    return oracle::measure({{{*played.history}}}, settings_.promises, settings_.overrides);
  }

  // Replaces the idle run if its input must come later.
  void delay_input(VirtualBaseline& baseline, Played& idle_run) {
    baseline.late_topics = skipped_topics(*idle_run.history);
    if (settings_.has_late_input) baseline.late_topics.merge(streamed_topics(measure_alone(idle_run)));
    if (baseline.late_topics.empty()) return;
    Played late = play(baseline, 0);
    const bool fails = object_to_run(late, settings_).has_value();
    const std::set<std::string> fed =
        fails ? std::set<std::string>() : topics_with_loaded_deliveries(*late.history);
    std::erase_if(baseline.late_topics, [&fed](const std::string& topic) { return !fed.contains(topic); });
    if (settings_.has_late_input || !baseline.late_topics.empty()) idle_run = std::move(late);
  }

  // A job keeps checkpoints beside the processes of its run, and these share only a part of their memory.
  void fit_jobs(const Played& idle_run, SearchState& state) const {
    constexpr std::uint64_t kCopies = 3;
    constexpr std::uint64_t kLeastJob_bytes = std::uint64_t{256} << 20;
    if (!settings_.may_lower_jobs) return;
    const std::uint64_t own_bytes = resident_bytes({process_id()});
    const std::uint64_t job_bytes = kLeastJob_bytes + kCopies * (own_bytes + idle_run.memory_bytes);
    state.most_jobs =
        player_.shares_outside() ? 1 : std::max<std::uint64_t>(1, available_memory_bytes() / job_bytes);
  }

  Played play(const VirtualBaseline& baseline, int variant) {
    return play(baseline, ++runs_, variant, Script::Schedule::usual);
  }

  Played play(const VirtualBaseline& baseline, std::size_t run, int variant, Script::Schedule schedule) {
    Script script = script_of({.seed = settings_.seed + static_cast<std::uint64_t>(variant)}, settings_);
    script.variant = variant;
    script.schedule = schedule;
    baseline.apply_to(script);
    script.lists_steps = variant == 0 && schedule == Script::Schedule::usual;
    script.wants_history = true;
    script.learns_recovery = schedule == Script::Schedule::usual;
    // What a start computes before the snapshot must vary too.
    script.uses_snapshots = variant == 0;
    if (variant == 0) script.fault_times_ns = shared_until_ns_;
    if (script.fault_times_ns.empty() && settings_.front_end == FrontEnd::command &&
        (is_control_ || (variant == 0 && baseline.late_topics.empty())))
      script.fault_times_ns = {process::kAfterAnyRun_ns};
    script.is_first = run == 2;
    script.run = run;
    if (process_id() == pid_)
      show_progress("Run " + std::to_string(run - 1) + " without faults, of about " +
                    std::to_string(kUsualRuns));
    return player_.play(script);
  }

  void show_progress(const std::string& line) const {
    if (shows_progress_) settings_.tell(line, true);
  }

  // A service that reads only what is there at its start cannot have another schedule.
  void add_schedule(Played played, const VirtualBaseline& baseline, oracle::BaselineRuns& runs) const {
    const bool spoils_test = baseline.calls.failures.empty() && played.test && played.test->failed();
    if (!object_to_run(played, settings_) && !spoils_test &&
        received_records(*played.history) >= received_records(runs.variants.front().history))
      runs.schedules.push_back(observation_of(played));
  }

  std::optional<SearchError> describe(VirtualBaseline& baseline, Played& first) {
    Summary& summary = baseline.state.summary;
    if (std::optional<SearchError> error = introduce(baseline, settings_, summary)) return error;
    std::ranges::copy(first.remarks.warnings, back_inserter(summary.warnings));
    for (const std::string& note : first.remarks.notes) {
      if (settings_.front_end == FrontEnd::command) summary.roles.push_back("runtime   " + note);
    }
    const bool accepts_blindness = settings_.promises.allows_blind_check;
    if (baseline.check && !accepts_blindness && !settings_.lists_only &&
        is_blind(baseline, player_.check_without_work(runs_ + 1)))
      summary.doubts.push_back(blind_check_doubt(baseline, settings_) +
                               quoted_lines(" Its errors:", baseline.check->errors, 3));
    baseline.unobserved = unobserved_services(baseline);
    for (const auto& [pid, name] : baseline.unobserved) {
      (accepts_blindness ? summary.limits : summary.doubts)
          .push_back(name + " writes no topic, so nothing shows whether it loses or repeats its work. " +
                     (settings_.front_end == FrontEnd::command ? "See --check." : "Return its effects."));
    }
    name_services_without_topics(first.steps, summary.roles);
    baseline.state.catalogue.has_outage_stage = true;
    add_input_steps(baseline, player_.has_input_file(), settings_, baseline.state.catalogue);
    add_steps(baseline, std::move(first.steps), settings_, baseline.state);
    if (baseline.test) {
      TimeNs& begin_ns = baseline.state.catalogue.work.begin_ns;
      begin_ns = std::min(begin_ns, baseline.test->began_ns);
      summary.roles.push_back("test      It runs in every run, and makes " +
                              counted(std::ssize(baseline.test->calls), "call") + " to the services.");
    }
    if (!baseline.late_topics.empty())
      summary.roles.push_back("input     The records of " + absl::StrJoin(baseline.late_topics, ", ") +
                              " arrive in steps, once the services are ready.");
    if (!summary.unseen.empty())
      summary.unseen.back() += " No run waits for work that is over " +
                               std::to_string(process::RunLength::kLongestPause_ns / kSecond_ns) + " s late.";
    describe_spared_steps(baseline.first(), first.remarks, summary);
    baseline.state.last_run = runs_;
    baseline.state.compares_nothing = baseline.compares_nothing();
    return std::nullopt;
  }

  Player& player_;
  const Settings& settings_;
  std::vector<TimeNs> shared_until_ns_;  // See Script::fault_times_ns.
  std::size_t runs_ = 1;                 // The test may have had this number.
  const int pid_ = process_id();
  bool shows_progress_ = false;
  bool is_control_ = false;
};

}  // namespace

std::variant<std::shared_ptr<VirtualBaseline>, SearchError> measure_baseline(Player& player,
                                                                             const Settings& settings) {
  auto baseline = std::make_shared<VirtualBaseline>();
  if (std::optional<SearchError> error = BaselineMaker(player, settings).measure(*baseline)) return *error;
  return baseline;
}

std::shared_ptr<const VirtualBaseline> measure_with_failed_calls(Player& player, const Settings& settings,
                                                                 const VirtualBaseline& whole,
                                                                 const process::CallScript& calls,
                                                                 bool is_thorough,
                                                                 const VirtualBaseline* quick) {
  auto baseline = std::make_shared<VirtualBaseline>();
  baseline->pace = whole.pace;
  baseline->late_topics = whole.late_topics;
  baseline->test = whole.test;
  baseline->calls = calls;
  return BaselineMaker(player, settings).measure_control(whole, *baseline, is_thorough, quick) ? baseline
                                                                                               : nullptr;
}

SearchState list_function_faults(Player& player, const Settings& settings, Played& baseline_run,
                                 std::uint64_t passes) {
  // The classes have three occurrences of each step, which is what two passes ask for.
  constexpr std::uint64_t kProcessPassFactor = 3;
  SearchState state;
  if (baseline_run.baseline) {
    state = baseline_run.baseline->state;
  } else if (baseline_run.has_processes() && baseline_run.history) {
    // A second variant shows which client ids and topics can be the filters of a rule.
    Script script = script_of({.seed = settings.seed + 1}, settings);
    script.variant = 1;
    script.wants_history = script.is_repeat = true;
    oracle::BaselineRuns runs{{observation_of(baseline_run)}};
    if (Played other = player.play(script); other.failure.empty() && other.history)
      runs.variants.push_back(observation_of(other));
    add_steps(oracle::measure(std::move(runs)), baseline_run.steps, settings, state);
  }
  Catalogue& catalogue = state.catalogue;
  for (const Step& step : passes > 2 ? baseline_run.steps : std::vector<Step>()) {
    for (const std::uint64_t nth : faults::spread(step.occurrences.size(), passes * kProcessPassFactor)) {
      if (!step.occurrences[nth - 1].is_alias) catalogue.listed.push_back(step.fault.at(nth));
    }
  }
  for (const auto& [name, count] : baseline_run.own_passes) {
    for (const std::uint64_t nth : faults::spread(count, passes))
      catalogue.listed.push_back(faults::own_fault(name).at(nth));
  }
  if (!baseline_run.has_processes() || baseline_run.has_simulated_clients)
    std::ranges::move(faults::request_faults(baseline_run.passes, passes), back_inserter(catalogue.listed));
  const bool has_real_clients = baseline_run.has_real_clients || baseline_run.has_processes();
  const auto list_points = has_real_clients ? faults::point_faults_of_real_clients : faults::point_faults;
  for (Fault& fault : list_points(baseline_run.passes, passes)) {
    // Nobody releases what is held, and the program may wait for it. A delay does the same for a while.
    if (fault.action != "hold") catalogue.listed.push_back(std::move(fault));
  }
  if (baseline_run.has_real_clients) {
    for (Fault& fault : faults::lasting_faults(baseline_run.passes, passes))
      catalogue.outages.push_back({.faults = {std::move(fault)}, .is_in_outage_stage = true});
  }
  for (const auto& [point, count] : baseline_run.own_passes) {
    const std::string limit = list_every_pass(point, count, catalogue);
    if (!limit.empty()) state.summary.limits.push_back(limit);
  }
  return state;
}

}  // namespace wt::harness::search
