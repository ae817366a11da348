// The lives of services and their instances.
#include "harness/process/supervisor/supervisor.h"

#include <absl/strings/str_cat.h>
#include <absl/strings/str_join.h>
#include <sys/wait.h>

#include <algorithm>
#include <csignal>
#include <filesystem>
#include <utility>

#include "harness/host/system/resources.h"
#include "harness/process/supervisor/debugger.h"
#include "harness/process/supervisor/problem.h"
#include "harness/process/supervisor/spawn.h"
#include "sim/kernel/hash.h"

namespace wt::harness::process {
namespace {

constexpr std::size_t kMaxWarnings = 10;
constexpr std::size_t kMaxTestWarnings = 40;
// A snapshot that has read the clock serves one start time. So that runs can share it, the program's clock
// begins at a multiple of the first interval, and jumps to the present at the snapshot. Its later instances
// wait for a multiple of the second.
constexpr DurationNs kBirthInterval_ns = 100 * kMillisecond_ns;
constexpr DurationNs kRestartInterval_ns = 500 * kMillisecond_ns;
constexpr DurationNs kLeastUptime_ns = 1000 * kSecond_ns;
constexpr std::uint64_t kMaxTimeline_lines = 20'000;

std::string last_words(const Instance& instance) {
  return instance.last_lines.empty()
             ? ""
             : " It last printed:\n    " + absl::StrJoin(instance.last_lines, "\n    ");
}

}  // namespace

Supervisor::Supervisor(Surroundings& surroundings, Snapshots& snapshots, Addresses addresses,
                       std::uint64_t seed, RunSettings settings)
    : surroundings_(surroundings),
      snapshots_(snapshots),
      address_variables_(std::move(addresses.variables)),
      seed_(seed),
      settings_(std::move(settings)),
      folder_(snapshots.workspace().next_folder()),
      network_(surroundings, std::move(addresses.ports), mix64(seed)),
      boot_ns_(now() - now() % (60 * kMinute_ns) - kLeastUptime_ns) {
  choose_checkpoint();
  remarks_.may_differ = !can_fix_addresses();
  if (!snapshots.workspace().can_execute())
    remarks_.notes.insert(
        "The temporary folder is mounted with noexec, so no process can run a program that it has written "
        "or changed. Set TMPDIR to another one.");
}

Supervisor::~Supervisor() {
  for (Service& service : services_) remove(service);
  snapshots_.checkpoints().remove(replayed_);
  overlay_.spool_logs();
  if (image_) image_->take_back(folder_.path());
}

void Supervisor::start_from(std::shared_ptr<FolderImage> image, const std::set<std::string>& warnings) {
  image_ = std::move(image);
  image_->lend(folder_.path());
  remarks_.warnings.insert(warnings.begin(), warnings.end());
}

std::string Supervisor::accept(const std::string& service, const Problem& problem) {
  if (!surroundings_.failed()) remarks_.cut = problem.cut;
  remarks_.has_machine_limit |= problem.is_machine_limit;
  return service + " " + problem.text(settings_.front_end);
}

void Supervisor::guard(const Service& service, const std::function<void()>& action) {
  const auto began = action_began_ = std::chrono::steady_clock::now();
  try {
    action();
  } catch (const Problem& problem) {
    surroundings_.note_failure(problem.check, accept(service.spec.launch.name, problem));
  } catch (const std::exception& error) {
    surroundings_.note_failure("exception", error.what());
  }
  used_real_time_ += std::chrono::steady_clock::now() - began;
}

void Supervisor::watch(const Service& service, const std::vector<pid_t>& processes) const {
  enforce(settings_.real_time);
  if (service.spec.terminal != nullptr) return;
  const bool is_debugged =
      std::ranges::any_of(services_, [](const Service& one) { return one.spec.debugged_instance != 0; });
  if (!is_debugged)
    service.spec.budgets.check_real_time(
        (used_real_time_ + (std::chrono::steady_clock::now() - action_began_)).count());
  service.spec.budgets.check_memory(processes);
}

std::uint64_t Supervisor::memory_bytes() const {
  std::uint64_t sum = 0;
  for (const Instance& one : instances_) {
    if (one.parent) sum += resident_bytes(real_processes(one.pid, one.parent->processes()));
  }
  return sum;
}

Remarks Supervisor::remarks() const {
  Remarks all = remarks_;
  all.has_missed_checkpoint = replayed_ != nullptr;
  for (const Instance& instance : instances_) {
    if (!all.may_differ || can_fix_addresses() || (can_reload_programs() && !instance.has_sanitizer))
      continue;
    all.warnings.insert(instance.service_name + " has random addresses here, because of " +
                        (instance.has_sanitizer ? "its sanitizer" : "ulimit -v") +
                        ", so its findings may not repeat. In Docker, use a seccomp profile that allows "
                        "personality(ADDR_NO_RANDOMIZE).");
  }
  for (const auto& [port, caller] : network_.unknown_ports()) {
    all.notes.insert(
        absl::StrCat(caller, " connects to ", network_.name_of(port),
                     ", where nothing in the simulation listens, and is refused.",
                     port < kShimFirstUnixPort ? advice_for(Remedy::peer, settings_.front_end) : ""));
  }
  return all;
}

void Supervisor::for_instances(Service& service, const std::function<void(Instance&)>& action) {
  for (Instance& instance : instances_) {
    if (instance.service == &service && instance.pid != 0) guard(service, [&] { action(instance); });
  }
}

void Supervisor::note_event(const Instance& instance, const std::string& what, RunEvent::Kind kind) {
  RunEvent event = event_of(instance, kind);
  event.text = what;
  note_event(std::move(event));
}

// The log already holds a step with a name, whose result is yet to come.
void Supervisor::note_event(RunEvent event) {
  const std::string line = (event.kind == RunEvent::Kind::output ? "| " : "") + event.text;
  if (++timeline_lines_ <= kMaxTimeline_lines)
    surroundings_.note_event(event.who(), timeline_lines_ < kMaxTimeline_lines
                                              ? line
                                              : "The timeline shows no more of the processes.");
  if (event.kind != RunEvent::Kind::step || event.send == 0) events_.add(std::move(event));
}

void Supervisor::warn(const Instance& instance, const std::string& what) {
  const std::string warning = instance.service_name + " " + what;
  const bool is_of_test = instance.service->spec.terminal != nullptr;
  if (remarks_.warnings.size() < (is_of_test ? kMaxTestWarnings : kMaxWarnings))
    remarks_.warnings.insert(warning);
  if (is_of_test && !remarks_.warnings.contains(warning))
    remarks_.warnings.insert("There are more warnings than are shown.");
}

// --- starting ---

Service& Supervisor::add(ServiceSpec spec) {
  namespace fs = std::filesystem;
  Launch& launch = spec.launch;
  remove_leavers();
  for (const Service& other : services_) {
    if (other.spec.launch.name == launch.name && !other.is_removed)
      throw Problem{"process.start", "is already the name of a process in this run."};
    if (other.spec.launch.name == launch.name) fs::remove_all(other.folder);
  }
  for (const std::int64_t port : spec.outside_ports) {
    if (network_.is_of_cluster(port))
      throw Problem{"process.start",
                    absl::StrCat("cannot have the cluster's port ", port, " in outside_ports.")};
    remarks_.may_differ = true;
    remarks_.lasting_state.insert(absl::StrCat("the server at port ", port));
    remarks_.notes.insert(absl::StrCat(
        "Port ", port, " is outside the simulation, so runs repeat only as far as that peer does."));
  }
  launch.variables.insert(address_variables_.begin(), address_variables_.end());
  launch.variables.merge(inherited_variables());
  launch.sandbox = settings_.sandbox;
  if ((spec.debugged_instance != 0 || !settings_.debugger.empty()) && !uses_loader() &&
      (launch.load == load_none ? !can_fix_addresses() : !follows_second_load(settings_.debugger)))
    launch.variables[WT_RELOAD_VARIABLE] = "0";
  launch.command.front() = find_program(launch.command.front(), fs::current_path(), launch.variables);
  Service service;
  service.folder = folder_.path() + "/" + launch.name;
  service.index = static_cast<int>(services_.size());
  launch.fill(folder_);
  remarks_.commands = fold64(remarks_.commands, hash_text(absl::StrJoin(launch.command, " ")));
  spec.uses_snapshot = spec.uses_snapshot && settings_.uses_snapshots;
  service.succession = {spec.restart_delay_ns, spec.stall_ns};
  service.spec = std::move(spec);
  Service& added = services_.emplace_back(std::move(service));
  const DurationNs delay_ns = added.spec.role == Role::service ? settings_.start_delay_ns : 0;
  added.succession.plan_start(0, now() + delay_ns);
  if (delay_ns == 0) start(added);
  return added;
}

// An instance's process id depends only on its service and its number, so that runs share their snapshots.
std::shared_ptr<Snapshot> Supervisor::snapshot_for(const Instance& instance) {
  constexpr int kServices = 32;
  constexpr int kInstances = 256;
  constexpr int kIdsPerSeries = 37;
  const Service& service = *instance.service;
  const int block = (instance.number - 1) % kInstances * kServices + service.index % kServices;
  const Birth birth{kShimFirstPid + block * kShimIds + settings_.pid_series * kIdsPerSeries,
                    now() - now() % kBirthInterval_ns, boot_ns_};
  const Snapshot::Watch watch_start = [this, &service](pid_t pid) { watch(service, real_processes(pid)); };
  // A snapshot may have read the user's version of a file that this run has changed.
  if (service.spec.uses_snapshot && !has_private_files())
    return snapshots_.of(service.spec.launch, birth, instance.number, settings_.has_rare_restarts,
                         watch_start);
  return std::make_shared<Snapshot>(snapshots_.workspace(), service.spec.launch, birth,
                                    Snapshot::Plan{.is_immediate = true}, watch_start);
}

TimeNs Supervisor::next_start_ns(const Service& service) {
  const TimeNs time_ns = service.succession.next_start_ns();
  if (!service.reads_clock_early || time_ns == kNever_ns) return time_ns;
  return (time_ns + kRestartInterval_ns - 1) / kRestartInterval_ns * kRestartInterval_ns;
}

void Supervisor::fork_instance(Instance& instance, std::shared_ptr<FrozenTree> tree) {
  const ServiceSpec& spec = instance.service->spec;
  const bool is_debugged =
      instance.number == spec.debugged_instance || (spec.terminal != nullptr && !settings_.debugger.empty());
  const auto watch_instance = [this, &instance] {
    watch(*instance.service, real_processes(instance.pid, instance.parent->processes()));
  };
  instance.pid =
      tree->fork(instance.channel.open(is_debugged ? 0 : spec.launch.patience_ns(), watch_instance),
                 is_debugged || !settings_.debugger.empty());
  instance.parent = std::move(tree);
  instance.processor = -1;
}

void Supervisor::start(Service& service) {
  guard(service, [&] {
    const Launch& launch = service.spec.launch;
    Instance& instance = instances_.emplace_back();
    instance.service = &service;
    instance.service_name = launch.name;
    instance.number = service.succession.note_start();
    instance.started_ns = now();
    const bool is_replayed = begin_transcript(instance);
    if (!is_replayed) instance.snapshot = snapshot_for(instance);
    service.reads_clock_early = instance.snapshot->time_ns() != 0;
    instance.due_ns = std::max(now(), instance.snapshot->time_ns());
    instance.program = instance.snapshot->program();
    instance.has_sanitizer = instance.snapshot->has_sanitizer();
    instance.has_coverage = instance.snapshot->has_coverage();
    instance.pid = is_replayed ? -1 : 0;
    if (!is_replayed) fork_instance(instance, instance.snapshot->tree());
    note_event(instance, "starts");
    note_activity();
  });
}

// No fault rule brings back a service that the test has terminated.
void Supervisor::plan_restart(const Instance& instance) {
  if (instance.restarts.value_or(true))
    instance.service->succession.plan_restart(instance.number, now() + length_.restart_backoff_ns(now()));
}

// --- ending ---

void Supervisor::remove(Service& service) {
  service.is_removed = true;
  service.succession.cancel_start();
  crash(service);
}

void Supervisor::remove_leavers() {
  for (Service* const service : std::exchange(leavers_, {})) remove(*service);
}

void Supervisor::crash(Service& service) {
  for_instances(service, [this](Instance& instance) {
    if (instance.has_coverage && instance.parent && instance.debugger == 0) instance.channel.save_coverage();
    end(instance, "a crash by the test");
  });
}

void Supervisor::terminate(Service& service) {
  service.succession.cancel_start();
  for_instances(service, [this](Instance& instance) { send_sigterm(instance, false); });
}

void Supervisor::send_sigterm(Instance& instance, bool restarts) {
  instance.restarts = restarts;
  if (instance.kill_at_ns != kNever_ns) return;
  instance.arrivals.push_front(
      {now(), {ShimSignal{SIGTERM, settings_.front_end == FrontEnd::command_line ? kShimCommands : 0}}});
  instance.kill_at_ns = now() + instance.service->spec.grace_ns;
  instance.sigterm_ns = now();
  instance.kill_reason = "SIGKILL after the grace period";
  note_event(instance, "gets SIGTERM");
}

void Supervisor::end(Instance& instance, const std::string& reason) {
  Service& service = *instance.service;
  const pid_t pid = std::exchange(instance.pid, 0);
  // The snapshot cannot reap an instance at whose end gdb still stands.
  if (instance.debugger != 0) {
    ::kill(pid, SIGKILL);
    await_child(instance.debugger);
  }
  const int real_status = instance.parent ? std::exchange(instance.parent, nullptr)->reap(pid) : SIGKILL;
  if (!instance.transcript) instance.snapshot = nullptr;  // A checkpoint would need it.
  has_end_since_turn_ = true;
  const ShimEnded own_end = instance.own_end.value_or(ShimEnded{true, real_status, cause_unseen});
  const int status = own_end.status;
  instance.channel = {};
  network_.remove(instance);
  instance.arrivals.clear();
  if (!instance.open_line.empty()) show_line(instance);
  if (service.is_removed) return;
  const std::string cause = reason.empty() ? describe_status(status) : reason;
  instance.ended_ns = now();
  instance.was_killed = !reason.empty();
  RunEvent event = event_of(instance, RunEvent::Kind::end);
  event.text = "ends with " + cause;
  if (instance.was_killed) event.brief = "is killed";
  note_event(std::move(event));
  note_activity();
  if (reason.empty()) note_own_end(instance, own_end, "");
  if (!service.succession.is_latest(instance.number)) return;
  service.exit_code = WIFEXITED(status) ? WEXITSTATUS(status) : 128 + WTERMSIG(status);
  service.exit_reason = cause;
  service.last_words = last_words(instance);
  if (!service.spec.restarts || !instance.restarts.value_or(status != 0)) return;
  if (service.succession.is_exhausted())
    throw Problem{"liveness.service", service.succession.describe_exhaustion(cause) + service.last_words};
  plan_restart(instance);
}

// An abort is how C++ ends after an uncaught exception.
void Supervisor::note_own_end(const Instance& instance, const ShimEnded& end, const std::string& child) {
  const std::string subject = child.empty() ? "" : "has a child process, " + child + ", that ";
  if (instance.service->spec.terminal != nullptr) return note_end_in_test(instance, end, subject);
  judge_end(end, subject, last_words(instance));
  if (WIFSIGNALED(end.status) && WTERMSIG(end.status) == SIGABRT && end.cause == cause_own)
    remarks_.notes.insert(instance.service_name + " " + subject + "ended with SIGABRT in at least one run.");
  if (!WIFEXITED(end.status) || WEXITSTATUS(end.status) == 0) return;
  const std::string unloadable = "ended with " + describe_status(end.status) +
                                 " while a program was loading. Check its libraries with ldd.";
  if (end.is_first_process == 0) return warn(instance, subject + unloadable);
  if (end.cause == cause_unseen) throw Problem{"process.start", unloadable};
  // POSIX reserves these two exit codes for a command that is not executable or not found.
  const bool lacks_command = WEXITSTATUS(end.status) == 126 || WEXITSTATUS(end.status) == 127;
  if (lacks_command && instance.program.traits.runtime == runtime_shell && instance.number == 1 &&
      instance.service->spec.role != Role::tool)
    throw Problem{"process.start",
                  "cannot start, because the shell cannot find or run a command." + last_words(instance)};
  note_failed_exit(instance, end.status);
}

void Supervisor::note_failed_exit(const Instance& instance, int status) {
  const ServiceSpec& spec = instance.service->spec;
  if (!spec.restarts && spec.role == Role::service)
    remarks_.notes.insert(instance.service_name + " ended with " + describe_status(status) +
                          " in at least one run, and was not started again.");
  const auto own_folder = std::filesystem::path(instance.service->folder);
  for (const std::string& word : spec.launch.command) {
    std::error_code ignored;
    if (std::filesystem::is_regular_file(word, ignored) &&
        !std::filesystem::exists(own_folder / word, ignored))
      remarks_.notes.insert(instance.service_name + " starts in a fresh folder, which has no '" + word +
                            "'. Give that file's absolute path.");
  }
}

bool Supervisor::has_ended(const Service& service) const {
  return !service.succession.awaits_start() &&
         std::ranges::none_of(instances_, [&service](const Instance& instance) {
           return instance.service == &service && instance.pid != 0;
         });
}

// --- pauses and fault rules ---

void Supervisor::set_paused(Service& service, bool is_paused) {
  for_instances(service, [is_paused](Instance& instance) { instance.is_paused = is_paused; });
}

void Supervisor::kill_client(std::uint64_t connection, bool restart) {
  auto* const instance = static_cast<Instance*>(network_.owner_of(connection));
  if (instance == nullptr) return;
  instance->kill_at_ns = now();
  instance->kill_reason = "a crash by a fault rule";
  instance->abandons_connections = settings_.loses_hosts;
  if (restart) plan_restart(*instance);
}

void Supervisor::hold_client(std::uint64_t connection, bool restart) {
  auto* const instance = static_cast<Instance*>(network_.owner_of(connection));
  if (instance == nullptr) return;
  instance->held_connections.insert(connection);
  if (restart) plan_restart(*instance);
}

void Supervisor::release_client(std::uint64_t connection) {
  for (Instance& instance : instances_) {
    if (instance.held_connections.erase(connection) > 0) note_activity();
  }
}

// --- what is due ---

TimeNs Supervisor::due_ns(const Instance& instance) {
  if (instance.pid == 0) return kNever_ns;
  if (instance.is_paused || !instance.held_connections.empty()) return instance.kill_at_ns;
  const bool has_input = !instance.arrivals.empty() && !instance.is_stalled && instance.has_begun;
  return std::min(
      {instance.kill_at_ns, instance.due_ns, has_input ? instance.arrivals.front().time_ns : kNever_ns});
}

TimeNs Supervisor::next_due_ns() const {
  TimeNs next_ns = std::min(network_.next_release_ns(), deploy_ns_.value_or(kNever_ns));
  for (const Service& service : services_) next_ns = std::min(next_ns, next_start_ns(service));
  for (const Instance& instance : instances_) next_ns = std::min(next_ns, due_ns(instance));
  return next_ns;
}

void Supervisor::run() {
  remove_leavers();
  while (next_due_ns() <= now() && !surroundings_.failed()) {
    if (network_.release_responses()) note_activity();
    if (deploy_ns_.value_or(kNever_ns) <= now()) offer_deploy();
    for (Service& service : services_) {
      if (next_start_ns(service) <= now()) start(service);
    }
    for (Instance& instance : instances_) {
      if (due_ns(instance) > now() || surroundings_.failed()) continue;
      guard(*instance.service, [this, &instance] {
        if (instance.kill_at_ns <= now()) return end(instance, instance.kill_reason);
        before_turn();
        const auto began = std::chrono::steady_clock::now();
        take_turn(instance);
        after_turn(instance, std::chrono::steady_clock::now() - began);
      });
    }
    if (const std::int64_t port = network_.read_outside_peers()) {
      remarks_.notes.insert(
          absl::StrCat("The outside peer at port ", port,
                       " sent data unasked or after outside_timeout, while virtual time went on."));
    }
  }
}

bool Supervisor::has_stalled_instance() const {
  return std::ranges::any_of(instances_, [this](const Instance& instance) {
    return instance.pid != 0 && !instance.is_paused && instance.held_connections.empty() &&
           (instance.is_stalled || instance.slow_until_ns > now());
  });
}

bool Supervisor::may_still_act() const {
  return network_.may_hold_back(length_.last_activity_ns() - kSecond_ns) || length_.keeps_inquiring();
}

std::string Supervisor::unfinished_work() const {
  for (const Service& service : services_) {
    if (service.succession.awaits_start())
      return absl::StrCat(service.spec.launch.name, " ", Succession::describe_wait(service.exit_reason),
                          service.last_words);
  }
  for (const Instance& instance : instances_) {
    if (instance.pid == 0 || instance.is_paused) continue;
    if (instance.kill_at_ns != kNever_ns) return instance.service_name + " is shutting down.";
    if (!instance.held_connections.empty()) return instance.service_name + " is paused by a rule.";
  }
  return has_stalled_instance() ? "An instance is stalled." : "";
}

}  // namespace wt::harness::process
