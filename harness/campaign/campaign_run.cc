#include "harness/campaign/campaign_run.h"

#include <absl/cleanup/cleanup.h>
#include <absl/strings/str_cat.h>
#include <absl/strings/str_join.h>
#include <absl/strings/str_split.h>

#include <algorithm>
#include <exception>
#include <utility>

#include "harness/campaign/campaign_assertions.h"
#include "harness/campaign/campaign_explain.h"
#include "harness/campaign/campaign_processes.h"
#include "harness/campaign/coverage.h"
#include "harness/campaign/run_judge.h"
#include "harness/campaign/run_port.h"
#include "harness/core/journal/json_access.h"
#include "harness/core/simulation/campaign_notes.h"
#include "harness/embed/api/cluster_impl.h"
#include "harness/host/system/test_run.h"
#include "harness/search/fault_injector.h"
#include "harness/search/virtual_runner.h"
#include "sim/faults/points.h"
#include "sim/kernel/warnings.h"

namespace wavetank {
inline namespace v1 {
namespace sim {
using wt::harness::json_access::text_of;

namespace {

constexpr std::chrono::minutes kPatience{5};
constexpr std::chrono::milliseconds kLook{100};
// No program has so much to do in one run.
constexpr std::chrono::hours kLongestRun{24 * 7};
constexpr std::uint64_t kMostCallsAtOnce = 20'000;

}  // namespace

RunImpl::RunImpl(const Options& options, TimePoint date, search::Script script, SharedProcesses& shared,
                 const search::Settings& settings)
    : shared_(shared),
      script_(std::move(script)),
      settings_(settings),
      cluster_(detail::ClusterImpl::starting_at(options, date)),
      epoch_ns_(date.time_since_epoch().count()),
      random_(options.seed),
      pace_(script_.pace),
      began_(cluster_.now()),
      last_call_(began_) {
  detail::ClusterImpl::of(cluster_).is_campaign_run = true;
  detail::ClusterImpl::of(cluster_).session().share_printed_warnings(shared_.printed_cluster_warnings);
  if (options.recording.where != Recording::Where::off || wt::harness::run_link() != nullptr)
    taps_.emplace(detail::ClusterImpl::of(cluster_).session().simulated(), has_faults() ? SIZE_MAX : 0);
  if (options.recording.where != Recording::Where::off && has_faults())
    cluster_.execute(search::faults_note(script_.trial.faults));
}

wt::cluster::Cluster& RunImpl::simulated() {
  return detail::ClusterImpl::of(cluster_).session().simulated().cluster();
}

void RunImpl::look(absl::FunctionRef<void()> work) {
  real_clients_ ? detail::ClusterImpl::of(cluster_).on_own_thread(work) : work();
}

// --- real clients ---

void RunImpl::admit_real_clients() {
  const std::scoped_lock lock(admission_);
  if (real_clients_) return;
  if (wt::harness::run_link() == nullptr) {
    const std::string message =
        "A campaign's cluster has addresses only below the scheduler, which needs Linux. Run "
        "'wavetank test -- PROGRAM', or add to CMake: "
        "target_link_libraries(PROGRAM PRIVATE wavetank::scheduler). "
        "Simulated clients need no address, and a sim::Process has them in its environment.";
    note_failure("no.scheduler", message);
    throw Error(ErrorCode::invalid_argument, message);
  }
  real_clients_.emplace(*this, *taps_).begin();
  // A new leader refuses the first write, which would use a fault up without showing anything.
  const auto is_ready = [this](const View&) { return find_obstacle().empty(); };
  (void)detail::ClusterImpl::of(cluster_).wait_until(is_ready, std::chrono::milliseconds(100), false);
}

// Another thread may yet ask for an address, and would get no turn while this one waits in virtual time.
void RunImpl::admit_threads() {
  const RunLink* const link = wt::harness::run_link();
  if (link != nullptr && link->thread_name(0) != nullptr) admit_real_clients();
}

bool RunImpl::pass_time(Duration by) {
  admit_threads();
  if (!real_clients_) return false;
  limit_calls();
  real_clients_->sleep(by);
  return true;
}

void RunImpl::begin_wait(Duration timeout) {
  admit_threads();
  if (!real_clients_) return;
  limit_calls();
  real_clients_->allow_wait(timeout);
}

void RunImpl::end_wait(bool has_succeeded) {
  if (real_clients_ && !failed()) real_clients_->note_wait(has_succeeded);
}

// --- the function ---

void RunImpl::call_program(const std::function<void(Run&)>& program) {
  Run run(*this);
  std::atomic<detail::RunHooks*>& hooks = detail::ClusterImpl::of(cluster_).run;
  hooks = this;
  const absl::Cleanup unhook = [&hooks] { hooks = nullptr; };
  try {
    with_assertions(*this, [&] { program(run); });
  } catch (const Ended&) {
  } catch (const std::exception& thrown) {
    note_failure("exception", thrown.what());
  } catch (...) {
    note_foreign_exception();
  }
}

void RunImpl::note_foreign_exception() {
  const auto recognise = detail::framework_hooks().recognise;
  if (!assertion_ && recognise != nullptr) {
    if (const std::optional<detail::Assertion> found = recognise(std::current_exception())) {
      // A Service has noted the same exception without knowing it.
      if (failing_exception_ == std::current_exception()) check_.clear();
      note_assertion(*found);
    }
  }
  note_failure("exception",
               "The program threw what is no std::exception. If that was an assertion, include "
               "<wavetank/catch2.h> or <wavetank/rapidcheck.h>.");
}

void RunImpl::note_assertion(const detail::Assertion& assertion) {
  if (assertion_) return;
  assertion_ = assertion;
  const std::string text =
      absl::StrJoin(absl::StrSplit(assertion.text, '\n', absl::SkipWhitespace()), "\n  ");
  note_failure(absl::StrCat("assertion at ", assertion.file.substr(assertion.file.find_last_of("/\\") + 1),
                            ":", assertion.line),
               absl::StrCat(assertion.file, ":", assertion.line, ": ", text));
}

wt::harness::process::RunSettings RunImpl::settings() const {
  using wt::harness::process::FrontEnd;
  constexpr wt::DurationNs kStartDelay_ns = 1'237 * wt::kMillisecond_ns;
  std::vector<wt::TimeNs> fault_times_ns = script_.fault_times_ns;
  for (wt::TimeNs& time_ns : fault_times_ns) time_ns += epoch_ns_;
  return {script_.uses_snapshots,
          script_.variant,
          script_.variant * kStartDelay_ns,
          script_.real_time,
          settings_.front_end == search::FrontEnd::command ? FrontEnd::command_line : FrontEnd::library,
          shared_.sandbox,
          std::move(fault_times_ns),
          script_.is_debugged ? settings_.debugger : "",
          script_.trial.has({faults::Kind::host_failure}),
          script_.trial.has_flowing_input ||
              std::ranges::any_of(script_.trial.faults,
                                  [](const faults::Fault& one) { return one.outage_ns() > 0; }),
          script_.trial.deploy_delay_ns(),
          !script_.held.empty(),
          script_.trial.has_flowing_input};
}

void RunImpl::use_baseline(std::shared_ptr<const search::VirtualBaseline> baseline) {
  pace_ = baseline->pace;
  played_.baseline = std::move(baseline);
}

wt::DurationNs RunImpl::usual_test_ns() const {
  return played_.baseline ? played_.baseline->test_ns() : script_.test_ns;
}

wt::DurationNs RunImpl::elapsed_ns() const {
  return port_->now_ns() - epoch_ns_;
}

wt::TimeNs RunImpl::work_end_ns() {
  if (!work_end_ns_) work_end_ns_ = port_->processes()->length().work_end_ns();
  return *work_end_ns_;
}

void RunImpl::take_processes() {
  RunProcesses& processes = *port_->processes();
  played_.remarks = processes.remarks();
  if (std::exchange(has_taken_processes_, true)) return;
  processes.add_to(played_);
  has_history_ = taps_ && played_.remarks.cut == wt::harness::process::Cut::none &&
                 !played_.remarks.has_missed_checkpoint && (script_.wants_history || pace_ || failed());
  if (!has_history_) return;
  search::History& history = taps_->stop();
  history.work_end_ns = work_end_ns() - epoch_ns_;
  history.release_ns = release_ns_;
  history.cluster_events.insert(history.cluster_events.begin(), fault_events_.begin(), fault_events_.end());
  processes.add_to(history);
}

void RunImpl::note_release() {
  release_ns_ = elapsed_ns();
  fault_events_.push_back({release_ns_, "the records that were held back arrive", false, "input"});
}

bool RunImpl::tests_recovery() const {
  if (baseline() == nullptr || !healed_ || failed() || !baseline()->recovery.has_work()) return false;
  const std::optional<std::set<search::Sign>>& signs = baseline()->recovery.signs;
  return signs ? !signs->empty() && script_.tests_recovery && has_faults() : script_.learns_recovery;
}

search::Played RunImpl::play(const std::function<void(Run&)>& program) {
  bool is_concluded = false;
  {
    detail::RunPort port(*this);
    port_ = &port;
    call_program(program);
    if (real_clients_) {
      real_clients_->end(played_);
      real_clients_.reset();
    }
    if (port.processes() != nullptr) take_processes();
    is_concluded = has_history_ && !port.failed() && keeps_processes();
    if (is_concluded) {
      port.processes()->keep_leavers();
      conclude();
      if (!port.failed() && tests_recovery()) port.processes()->test_recovery(baseline()->recovery, played_);
      if (!port.failed() && script_.is_patient) played_.stacks = port.processes()->dump_stacks();
    }
    port_ = nullptr;
  }
  if (!is_concluded) conclude();
  if (judge_ != nullptr) judge_broker();
  if (call_watch_ || !expectations_.empty())
    calls::CoverageCounter::put(call_watch_ ? call_watch_->outcomes() : calls::OutcomeBits(), expectations_,
                                played_.details);
  return std::move(played_);
}

void RunImpl::add_judge() {
  const detail::ClusterImpl& impl = detail::ClusterImpl::of(cluster_);
  judge_ = std::make_shared<RunJudge>(impl.session(), *impl.history, *impl.witness);
}

void RunImpl::expect_exactly_once() {
  if (judge_ != nullptr) judge_->expect_exactly_once();
}

// It comes last, so that it moves no pass of a fault point and adds nothing to the oracle's history.
void RunImpl::judge_broker() {
  if (played_.failure.empty() && played_.remarks.cut == wt::harness::process::Cut::none)
    judge_->judge(played_, detail::ClusterImpl::of(cluster_).raised_timeouts.longest().count());
  judge_.reset();
}

std::vector<std::string> RunImpl::served_groups() {
  std::vector<std::string> ids;
  look([&] { ids = simulated().groups(); });
  return ids;
}

void RunImpl::conclude() {
  count_hits();
  const wt::Warnings& warnings = detail::ClusterImpl::of(cluster_).session().simulated().kernel().warnings();
  if (warnings.failures() > 0)
    note_failure(simulated().options().strict ? "strict" : "warning", warnings.last_failure());
  // Only the campaign's first run is sure to have no fault, and an input that the function's rules are made
  // for.
  if (script_.counts_passes && !has_faults()) {
    detail::ClusterImpl& cluster = detail::ClusterImpl::of(cluster_);
    const auto query = [&cluster](const std::string& one) { return cluster.session().query(one); };
    if (const std::string problem = cluster.test_end.check_all(query); !problem.empty())
      note_failure("rule", problem);
  }
  if (const std::optional<Finding> found = cluster_.finding()) {
    check_ = found->check;
    what_ = found->message;
  }
  played_.failure = check_;
  played_.failure_text = what_;
  if (!played_.known_stall.empty() && cluster_.finding()) played_.known_stall.clear();
  if (!played_.has_real_clients)
    played_.remarks.trace = wt::fold64(cluster_.trace_hash(), played_.remarks.trace);
  played_.has_simulated_clients = !client_names_.empty();
  // The judge ends what the program has left open, so the run without faults is kept as it is now.
  if (judge_ != nullptr && script_.counts_passes) played_.recording = whole_recording_of(*this);
  if (has_history_) {
    (void)detail::ClusterImpl::of(cluster_)
        .session()
        .stop_recording();  // A replay says when it is incomplete.
    played_.history = taps_->finish();
  }
  taps_.reset();
}

void RunImpl::note_failure(const std::string& check, const std::string& what) {
  if (failed()) return;
  check_ = check;
  what_ = what;
  if (check == "exception") failing_exception_ = std::current_exception();
  if (real_clients_) real_clients_->note_failure();
}

void RunImpl::fail(const std::string& check, const std::string& what) {
  note_failure(check, what);
  throw Ended();
}

void RunImpl::note_event(std::string_view who, const std::string& what) {
  events_.push_back({std::string(who), what, cluster_.now()});
}

// --- healing ---

void RunImpl::heal() {
  // Before the first client or address this only waits for the cluster, and the faults begin later. But a
  // real client may be about to connect.
  admit_threads();
  if (real_clients_) {
    arm();
    real_clients_->note_heal();
  }
  healed_ = armed_;
  if (healed_ && port_->processes() != nullptr) work_end_ns();
  look([this] { count_hits(); });
  if (steps_) steps_->end_outages();
  cluster_.execute(wt::harness::kHealBeginsNote);
  cluster_.remove_rules();
  cluster_.execute(R"({"do":"heal"})");
  // A member would wait five minutes for the response to a JoinGroup. bring_back() opens the ports again.
  const bool drops_requests = std::ranges::any_of(script_.trial.faults, [](const faults::Fault& fault) {
    return wt::point_serves(fault.point, wt::FaultProtocol::kafka, wt::FaultRequest::any) &&
           fault.action.starts_with("drop_");
  });
  for (const int broker : drops_requests ? cluster_.brokers() : std::vector<int>())
    cluster_.execute(json::serialize(json::object{{"do", "close_port"}, {"broker", broker}}));
  const TimePoint limit =
      cluster_.now() + kPatience + detail::ClusterImpl::of(cluster_).raised_timeouts.longest();
  for (;;) {
    bring_back();
    std::string obstacle;
    look([&] { obstacle = find_obstacle(); });
    if (obstacle.empty()) break;
    if (cluster_.now() >= limit)
      fail("liveness.partition",
           "Not every partition is well again: " + obstacle + ". " + cluster_.waiting_report());
    cluster_.advance(kLook);
  }
  cluster_.execute(wt::harness::kHealEndsNote);
}

// What runs is left alone: to start it again would be one more fault.
void RunImpl::bring_back() {
  const auto is_lost = [this](const json::object& command) {
    return steps_ && steps_->has_lost(wt::harness::json_access::number_at<int>(command, "broker", -1));
  };
  std::vector<json::object> commands;
  look([&] {
    for (const int broker : simulated().options().replicated ? simulated().broker_ids() : std::vector<int>())
      commands.push_back({{"do", "set_disk_bytes"}, {"broker", broker}});
    std::ranges::move(search::revivals(simulated()), std::back_inserter(commands));
    for (const int broker : simulated().broker_ids()) {
      if (!simulated().accepts(broker)) commands.push_back({{"do", "open_port"}, {"broker", broker}});
    }
  });
  for (const json::object& command : commands) {
    if (!is_lost(command)) cluster_.execute(json::serialize(command));
  }
}

std::string RunImpl::find_obstacle() {
  const wt::controller::ImagePtr image = simulated().image();
  if (image == nullptr) return "no controller is active";
  std::string found;
  image->for_each_topic([&](const wt::controller::TopicState& topic) {
    for (std::int32_t i = 0; found.empty() && i < topic.partition_count(); ++i)
      found = wt::harness::scenario::partition_obstacle(simulated(), topic.name, i);
  });
  return found.empty() && !simulated().settled() ? "a broker lacks the latest metadata" : found;
}

// --- clients ---

std::string RunImpl::name_client(const std::string& wanted) {
  arm();
  const std::string stem = wanted.empty() ? "client " + std::to_string(++clients_) : wanted;
  std::string name = stem;
  for (int count = 2; !client_names_.insert(name).second; ++count) name = absl::StrCat(stem, "#", count);
  return name;
}

void RunImpl::note_expectation(const std::string& check) {
  if (expectations_.size() < calls::kMaxCountedChecks) expectations_.insert(check);
}

// Also while the run ends with a failure.
void RunImpl::remove_client(const std::string& name) noexcept {
  try {
    cluster_.execute(wt::harness::kClientLeavesNote);
    cluster_.execute(json::serialize(json::object{{"do", "remove_client"}, {"client", name}}));
  } catch (const Error&) {  // the cluster has ended before its client
  }
}

Cluster& RunImpl::cluster_for_function() {
  admit_threads();
  limit_calls();
  return cluster_;
}

void RunImpl::limit_calls() {
  if (std::uncaught_exceptions() > 0 || !is_on_own_thread())
    return;  // A run that ends has destructors that call.
  if (real_clients_ && real_clients_->is_overdue()) throw Ended();
  if (real_clients_) return;
  const TimePoint now = detail::to_time_point(simulated().kernel().now());
  calls_ = std::exchange(last_call_, now) == now ? calls_ + 1 : 0;
  if (calls_ > kMostCallsAtOnce || now - began_ > kLongestRun)
    fail("liveness.program", "The function never returns. " + cluster_.waiting_report());
}

std::optional<json::object> RunImpl::call(const json::object& request, std::string* error_name) {
  limit_calls();
  json::object answer =
      wt::cluster::parse_answer(detail::ClusterImpl::of(cluster_).execute_for_client(request));
  const json::value* error = answer.if_contains("error");
  if (error == nullptr) return answer;
  const std::string code = text_of(error->at("code"));
  const std::string message = text_of(error->at("message"));
  if (code == "timed_out") fail("liveness.client", message + " " + cluster_.waiting_report());
  if (code == "finding") fail(code, message);
  if (!detail::is_protocol_error(code)) detail::unwrap(json::serialize(answer));
  if (error_name != nullptr) *error_name = code;
  return std::nullopt;
}

// --- the public faces ---

Cluster& Run::cluster() const {
  return impl_.cluster_for_function();
}
Run& Run::named(const std::string& client) {
  if (client.empty()) throw Error(ErrorCode::invalid_argument, "The name of a client cannot be empty.");
  Run& run = impl_.named_run(client);
  run.client_name_ = client;
  return run;
}
bool Run::fault(const std::string& name) {
  return impl_.fault(name);
}
std::uint64_t Run::below(std::uint64_t bound) {
  if (bound == 0) throw Error(ErrorCode::invalid_argument, "There is no number below 0.");
  return impl_.random().below(bound);
}
void Run::heal() {
  impl_.heal();
}
void Run::expect_exactly_once() {
  impl_.expect_exactly_once();
}
void Run::expect(bool holds, const std::string& check, const std::string& what) {
  impl_.note_expectation(check);
  if (holds) return;
  impl_.is_on_own_thread() ? impl_.fail(check, what) : impl_.note_failure(check, what);
}

}  // namespace sim
}  // namespace v1
}  // namespace wavetank
