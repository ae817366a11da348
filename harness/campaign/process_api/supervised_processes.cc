#include "harness/campaign/process_api/supervised_processes.h"

#include <algorithm>
#include <utility>

#include "harness/campaign/process_api/recovery_tester.h"
#include "harness/campaign/run_port.h"
#include "harness/embed/api/cluster_impl.h"
#include "harness/search/command_output.h"

namespace wavetank {
inline namespace v1 {
namespace sim {
namespace {

namespace process = wt::harness::process;

struct SnapshotCache final : RunProcesses::Cache {
  process::Snapshots snapshots;

  void clear() override { snapshots.clear(); }
};

}  // namespace

void begin_processes(RunImpl& run) {
  if (run.port().processes() == nullptr)
    run.port().attach_processes(std::make_unique<SupervisedProcesses>(run));
}

std::shared_ptr<process::Supervisor> supervisor_of(RunImpl& run) {
  const auto* const processes = static_cast<SupervisedProcesses*>(run.port().processes());
  return processes == nullptr ? nullptr : processes->supervisor();
}

process::Snapshots& snapshots_of(SharedProcesses& shared) {
  std::unique_ptr<RunProcesses::Cache>& cache = shared.snapshots();
  if (cache == nullptr) cache = std::make_unique<SnapshotCache>();
  return static_cast<SnapshotCache&>(*cache).snapshots;
}

void fail_with(RunImpl& run, const std::string& name, const process::Problem& problem) {
  const std::shared_ptr<process::Supervisor> supervisor = supervisor_of(run);
  run.fail(problem.check, supervisor ? supervisor->accept(name, problem)
                                     : name + " " + problem.text(run.settings().front_end));
}

SupervisedProcesses::SupervisedProcesses(RunImpl& run)
    : run_(run),
      supervisor_(std::make_shared<process::Supervisor>(
          run.port().surroundings(), snapshots_of(run.shared()),
          process::addresses_of(detail::ClusterImpl::of(run.cluster()).session().simulated(),
                                run.shared().ports),
          run.port().seed(), run.settings())) {
  if (run.pace()) supervisor_->length().set_pace(*run.pace());
}

void SupervisedProcesses::on_signal(const wt::FaultNotice& notice) {
  using Kind = wt::FaultNotice::Kind;
  if (notice.kind == Kind::kill) supervisor_->kill_client(notice.connection, notice.restart);
  if (notice.kind == Kind::pause) supervisor_->hold_client(notice.connection, notice.restart);
  if (notice.kind == Kind::resume) supervisor_->release_client(notice.connection);
}

void SupervisedProcesses::crash(int pid) {
  for (const Instance& instance : supervisor_->instances()) {
    if (pid_of(instance) == pid) return supervisor_->crash(*instance.service);
  }
}

void SupervisedProcesses::close_abandoned_connections() {
  supervisor_->network().close_abandoned_connections();
}

std::uint64_t SupervisedProcesses::exits() const {
  return static_cast<std::uint64_t>(std::ranges::count_if(supervisor_->instances(), [](const Instance& one) {
    return one.pid == 0 && !one.was_killed && !one.service->is_test &&
           one.service->spec.role == process::Role::service;
  }));
}

std::uint64_t SupervisedProcesses::commits() const {
  std::uint64_t sum = 0;
  for (const Instance& instance : supervisor_->instances()) sum += instance.facts.commits;
  return sum;
}

void SupervisedProcesses::take_steps() {
  expire_departed();
  wake_zombies();
  if (!run_.has_faults() ||
      run_.script().trial.has({faults::Kind::unreadable_record, faults::Kind::transactional_input}))
    watch_starts();
}

// A successor need not wait for the session of an instance that has ended or is a zombie.
void SupervisedProcesses::expire_departed() {
  const auto tell = [this](const json::object& command) { run_.cluster().execute(json::serialize(command)); };
  for (const Instance& instance : supervisor_->instances()) {
    const bool is_gone = instance.pid == 0 || !instance.held_connections.empty();
    if (!is_gone || instance.abandons_connections ||
        instance.service->succession.is_latest(instance.number) || !departed_.insert(pid_of(instance)).second)
      continue;
    for (const std::string& group : run_.served_groups()) {
      for (const auto& member : run_.cluster().group(group).members) {
        if (instance.facts.member_ids.contains(member.member_id))
          tell({{"do", "expire_member"}, {"group", group}, {"member", member.member_id}});
      }
    }
    if (instance.facts.subscriptions.empty()) continue;
    for (const std::uint64_t connection : std::set(instance.held_connections))
      tell({{"do", "reset_connection"}, {"connection", connection}});
  }
}

// A zombie does most harm while work is left, so it continues at its successor's first commit.
void SupervisedProcesses::wake_zombies() {
  const std::list<Instance>& instances = supervisor_->instances();
  const auto is_succeeded = [&instances](const Instance& one) {
    const Instance& last = instances.back();
    return !one.held_connections.empty() && &one != &last && one.service == last.service &&
           !last.facts.offsets.empty();
  };
  if (std::ranges::none_of(instances, is_succeeded)) return;
  for (const auto& state :
       detail::ClusterImpl::of(run_.cluster()).session().simulated().cluster().rules().all()) {
    if (state.rule.action == wt::FaultAction::pause_client && state.holding > 0)
      run_.cluster().execute(json::serialize(json::object{{"do", "release_rule"}, {"rule", state.id}}));
  }
}

// A service may exit a few times until its peer or its topic exists, but the user should not wait for that.
// Nor will an unreadable record or a marker go away.
void SupervisedProcesses::watch_starts() {
  const int most_failed_starts = run_.has_faults() ? 10 : 20;
  constexpr std::size_t kQuotedLines = 8;
  for (const Instance& instance : supervisor_->instances()) {
    if (instance.pid != 0 || instance.service->exit_code == 0 || !instance.service->spec.restarts) continue;
    if (run_.script().is_first && !std::exchange(has_told_of_failure_, true)) {
      run_.search_settings().tell(
          instance.service_name + " has ended with " + instance.service->exit_reason +
              ", and is started again." +
              search::quoted_lines(" Its last output:", instance.service->output, kQuotedLines) + "\n",
          false);
    }
    if (instance.number >= most_failed_starts)
      run_.fail(run_.has_faults() ? "liveness.service" : "process.start",
                instance.service_name + " has failed " + std::to_string(instance.number) + " times.");
  }
}

std::string SupervisedProcesses::dump_stacks() {
  std::map<int, std::size_t> printed;
  for (const Instance& one : supervisor_->instances()) {
    if (one.service->spec.role == process::Role::service)
      printed[one.service->index] = one.service->output.size();
  }
  supervisor_->request_stack_dumps();
  run_.port().sleep_until(run_.port().now_ns() + wt::kSecond_ns);
  std::string text;
  for (const Instance& one : supervisor_->instances()) {
    const auto earlier = printed.extract(one.service->index);
    if (earlier && one.service->output.size() > earlier.mapped())
      text += "# The stacks of " + one.service_name + ", after a signal from the search\n" +
              one.service->output.substr(earlier.mapped());
  }
  return text;
}

// The run's result is complete by now. A process that fails from here on only leaves its work undone.
void SupervisedProcesses::test_recovery(const search::RecoveryTest& test, search::Played& played) {
  RecoveryTester tester(run_, test, played.test);
  const wt::TimeNs began_ns = run_.elapsed_ns();
  std::optional<search::Sign> missing;
  try {
    if (run_.script().learns_recovery) played.signs = tester.learn();
    if (!run_.script().learns_recovery) missing = tester.find_missing_sign();
  } catch (const Error& error) {
    run_.note_failure("exception", error.what());
  }
  played.remarks.cut = supervisor_->remarks().cut;
  if (played.remarks.cut != process::Cut::none || run_.cluster().finding() ||
      run_.failed_check() == "exception") {
    played.failure = run_.failed() ? run_.failed_check() : run_.cluster().finding()->check;
    played.failure_text = run_.failed() ? run_.failure_text() : run_.cluster().finding()->message;
    return;
  }
  if (!missing) return;
  played.unhandled = missing->absence();
  std::ranges::copy(tester.events(), back_inserter(played.history->cluster_events));
  auto events = std::make_shared<std::vector<wt::harness::RunEvent>>(*played.history->events);
  using EventKind = wt::harness::RunEvent::Kind;
  for (wt::harness::RunEvent& event : supervisor_->events(run_.epoch_ns())) {
    if (event.time_ns > began_ns && (event.kind == EventKind::output || event.kind == EventKind::end))
      events->push_back(std::move(event));
  }
  played.history->events = std::move(events);
}

}  // namespace sim
}  // namespace v1
}  // namespace wavetank
