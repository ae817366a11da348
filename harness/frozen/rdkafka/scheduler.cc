#include "harness/frozen/rdkafka/scheduler.h"

#include <unistd.h>

#include <algorithm>
#include <atomic>
#include <cstdio>
#include <utility>

#include "absl/strings/str_cat.h"

namespace wt::rdkafka {
namespace {

// Responses take this long, so that several requests can be in flight and no retry loop stops the clock.
constexpr DurationNs kRoundTrip_ns = kMillisecond_ns;
constexpr std::uint64_t kMaxRequests = 200'000;
constexpr int kExitCodeOfCrash = 137;
constexpr int kExitCodeOfException = 134;

std::atomic<int> schedulers = 0;
std::atomic<std::uint64_t> foreign_calls = 0;
std::atomic<const char*> foreign_function = "";
std::atomic<std::uint64_t> abandoned_instances = 0;

sighandler_t sigterm_handler() {
  struct sigaction action {};
  ::sigaction(SIGTERM, nullptr, &action);
  return action.sa_handler;
}

// A handler acts on the whole process, as by closing stdin or setting a flag that all later runs would find
// set.
void warn_of_untested_shutdown() {
  static std::atomic<bool> printed = false;
  if (printed.exchange(true)) return;
  std::fputs(
      "wavetank: warning: A service handles SIGTERM, but wavetank::rdkafka refuses to send it, because "
      "the handler would act on all instances and runs. So the campaign does not test its shutdown. Run the "
      "service as a sim::Process, which has this fault.\n",
      stderr);
}

}  // namespace

void Owned::give_to_caller() {
  Scheduler* const scheduler = Scheduler::existing();
  if (scheduler == nullptr || !scheduler->in_service()) return;
  disown();
  link_ = &scheduler->current().belongings;
  next_ = std::exchange(*link_, this);
  if (next_ != nullptr) next_->link_ = &next_;
}

Worker::Worker(Scheduler& scheduler) : scheduler_(scheduler), process_(scheduler.current()) {
  scheduler_.workers_.push_back(this);
}

Worker::~Worker() {
  std::erase(scheduler_.workers_, this);
}

Scheduler* Scheduler::existing() {
  ClientPort* const port = wavetank::detail::current_port();
  return port == nullptr ? nullptr : static_cast<Scheduler*>(port->user());
}

Scheduler* Scheduler::of_thread() {
  ClientPort* const port = wavetank::detail::current_port();
  if (port != nullptr && port->user() == nullptr) port->attach(std::make_unique<Scheduler>(*port));
  return existing();
}

bool Scheduler::report_foreign_call(const char* function) {
  // The thread of an abandoned instance may poll for ever, which must not fail the runs that follow.
  thread_local const std::uint64_t abandoned_at_first_call = abandoned_instances;
  if (abandoned_instances != abandoned_at_first_call && ::gettid() != ::getpid()) return true;
  if (schedulers == 0) return false;
  foreign_function = function;
  ++foreign_calls;
  return true;
}

Scheduler::Scheduler(ClientPort& port)
    : port_(port),
      foreign_calls_at_start_(foreign_calls),
      last_activity_ns_(port.now_ns()),
      entropy_(port.seed()),
      sigterm_handler_at_start_(sigterm_handler()),
      watchdog_([this] { return foreign_calls != foreign_calls_at_start_; }) {
  test_.name = "test";
  test_.active = true;
  ++schedulers;
}

Scheduler::~Scheduler() {
  (void)has_failed();
  for (const std::shared_ptr<ServiceState>& service : services_) service->destroyed = true;
  for (const std::unique_ptr<Process>& process : processes_) {
    crash(*process, "the end of the run");
    reap(*process);
  }
  for (const std::shared_ptr<ServiceState>& service : services_) service->scheduler = nullptr;
  while (!workers_.empty()) delete workers_.back();
  --schedulers;
  // An abridged timeline always has the last event.
  if (suspect_ != nullptr) {
    port_.note_event(
        suspect_->name,
        absl::StrCat(
            "instance ", suspect_->instance,
            " ended before it had read or written anything, unlike an earlier one. If it keeps a stop flag "
            "or other state in a global or static variable, reset that when the service starts."));
  }
  if (!services_.empty() && sigterm_handler() != sigterm_handler_at_start_) warn_of_untested_shutdown();
}

bool Scheduler::has_failed() {
  if (!has_foreign_thread_ && foreign_calls != foreign_calls_at_start_) {
    has_foreign_thread_ = true;
    port_.note_failure(
        "rdkafka.thread",
        absl::StrCat(foreign_function.load(),
                     " was called from a second thread. wavetank::rdkafka runs on the thread of "
                     "the campaign: make each thread a Service, or use wavetank::explore."));
  }
  return port_.failed();
}

// --- the current process ---

bool Scheduler::wait(const std::function<bool()>& condition, TimeNs deadline_ns) {
  if (condition()) return true;
  if (in_background() || deadline_ns <= now()) return false;
  Process& process = *current_;
  process.calls_without_wait = 0;
  if (&process == &test_) {
    if (!has_failed()) port_.run_until(condition, deadline_ns == kNever_ns ? now() + kHour_ns : deadline_ns);
    if (condition()) return true;
    if (deadline_ns == kNever_ns)
      port_.note_failure("liveness.program",
                         "A call of librdkafka without a timeout has not returned in an hour.");
    return false;
  }
  process.condition = &condition;
  process.deadline_ns = deadline_ns;
  if (!process.doomed) process.fiber->suspend();
  process.condition = nullptr;
  if (process.doomed) throw Killed();
  return condition();
}

void Scheduler::sleep_until(TimeNs deadline_ns) {
  wait([] { return false; }, deadline_ns);
}

void Scheduler::obey_signals() {
  if (!in_service() || in_background()) return;
  Process& process = *current_;
  if (process.is_frozen() || has_failed())
    wait([this, &process] { return !process.is_frozen() && !port_.failed(); }, kNever_ns);
}

void Scheduler::exit(int code, std::string reason) {
  Process& process = *current_;
  if (!process.doomed) {
    process.exit_code = code;
    process.exit_reason = std::move(reason);
  }
  std::string().swap(reason);  // No destructor runs after this.
  process.fiber->leave();
}

// The service continues before its background threads do, which is the order that is dangerous for it.
void Scheduler::stall() {
  Process& process = *current_;
  process.stalled = true;
  sleep_until(process.service->succession.begin_stall(process.instance, now()));
  process.stalled = false;
  port_.note_event(process.name, absl::StrCat("instance ", process.instance, " continues"));
  note_activity();
}

// --- services ---

void Scheduler::add_service(const std::shared_ptr<ServiceState>& service) {
  for (const std::shared_ptr<ServiceState>& other : services_) {
    if (other->name == service->name && !other->destroyed) {
      throw wavetank::Error(wavetank::ErrorCode::already_exists,
                            "The run already has a service with the name '" + service->name + "'.");
    }
  }
  service->scheduler = this;
  services_.push_back(service);
}

void Scheduler::start_instance(const std::shared_ptr<ServiceState>& service) {
  if (service->succession.is_exhausted()) {
    service->succession.cancel_start();
    return port_.note_failure(
        "liveness.service",
        service->name + " " + service->succession.describe_exhaustion(service->latest->exit_reason));
  }
  Process& process = *processes_.emplace_back(std::make_unique<Process>());
  process.name = service->name;
  process.instance = service->succession.note_start();
  process.service = service;
  process.main = service->main;
  process.fiber = std::make_unique<Fiber>([this, &process] { run_main(process); });
  service->latest = &process;
  port_.note_event(process.name, absl::StrCat("instance ", process.instance, " starts"));
  note_activity();
}

void Scheduler::run_main(Process& process) {
  try {
    process.exit_code = process.main();
    process.exit_reason = absl::StrCat("exit code ", process.exit_code);
  } catch (const wavetank::Error& misuse) {
    port_.note_failure("exception", misuse.what());
  } catch (const std::exception& error) {
    process.exit_code = kExitCodeOfException;
    process.exit_reason = absl::StrCat("the exception '", error.what(), "'");
  } catch (...) {  // Run::expect and the assertions of test frameworks throw no std::exception.
    thrown_ = std::current_exception();
    port_.note_failure("exception", process.name + " threw what is no std::exception.");
  }
}

std::vector<Process*> Scheduler::instances_of(const ServiceState& service) const {
  std::vector<Process*> instances;
  for (const std::unique_ptr<Process>& process : processes_) {
    if (process->service.get() == &service && process->fiber != nullptr) instances.push_back(process.get());
  }
  return instances;
}

void Scheduler::crash(Process& process, const std::string& reason) {
  if (process.fiber == nullptr || std::exchange(process.doomed, true)) return;
  process.exit_code = kExitCodeOfCrash;
  process.exit_reason = reason;
}

void Scheduler::reap(Process& process) {
  if (process.fiber == nullptr || !process.doomed || process.active) return;
  if (process.fiber->has_started()) return resume(process);
  bury(process);
}

void Scheduler::resume(Process& process) {
  ++resumptions_;
  Process* const caller = std::exchange(current_, &process);
  process.active = true;
  watchdog_.note_progress();
  Fiber* const guarded = watchdog_.guard(process.fiber.get());
  process.fiber->resume();
  watchdog_.guard(guarded);
  if (process.fiber->has_ended() && watchdog_.has_expired()) note_hang(process);
  watchdog_.note_progress();
  process.active = false;
  current_ = caller;
  if (process.fiber->has_ended()) bury(process);
}

void Scheduler::note_hang(Process& process) {
  process.fiber->leak_stack();
  crash(process, "a hang");
  if (has_failed()) return;
  port_.note_failure(
      "rdkafka.blocked",
      absl::StrCat(process.name,
                   " has been blocked for 10 s, or has computed for a minute, without a sleep or a call of "
                   "librdkafka. Services share one thread, so none can wait for a lock, a condition or a "
                   "descriptor that needs another service or the test."));
}

// A stop flag that an earlier instance has left set ends every later one before it does anything.
void Scheduler::suspect_globals(const Process& process) {
  constexpr std::size_t kMaxNames = 1000;
  thread_local std::set<std::string> have_worked;
  if (process.progress > 0 && have_worked.size() < kMaxNames) have_worked.insert(process.name);
  if (process.progress > 0 || process.doomed || !have_worked.contains(process.name)) return;
  suspect_ = &process;
}

void Scheduler::bury(Process& process) {
  suspect_globals(process);
  while (process.belongings != nullptr) delete process.belongings;
  (void)has_failed();
  if (has_foreign_thread_) {
    process.fiber->leak_stack();
    ++abandoned_instances;
  }
  process.fiber = nullptr;
  process.main = nullptr;
  note_activity();
  ServiceState& service = *process.service;
  if (!service.destroyed)
    port_.note_event(process.name,
                     absl::StrCat("instance ", process.instance, " ends with ", process.exit_reason));
  if (process.exit_code != 0 && service.options.restarts && !service.destroyed)
    service.succession.plan_restart(process.instance, now());
}

void Scheduler::raise_failure() {
  if (in_service()) return;
  if (thrown_) std::rethrow_exception(std::exchange(thrown_, nullptr));
  if (has_failed()) port_.end_program();
}

// --- what is due ---

void Scheduler::run() {
  watchdog_.note_progress();
  try {
    for (bool again = true; again && !has_failed();) {
      again = run_processes();
      again = run_workers() || again;
    }
  } catch (const std::exception& error) {
    port_.note_failure("exception", error.what());
  }
}

// Both loops use indexes, because what they run may add elements.
bool Scheduler::run_workers() {
  bool any = false;
  for (std::size_t i = 0; i < workers_.size(); ++i) {
    Worker& worker = *workers_[i];
    if (worker.wake_ns() > now() || worker.process().is_frozen()) continue;
    worker.work();
    any = true;
  }
  return any;
}

bool Scheduler::run_processes() {
  for (const std::shared_ptr<ServiceState>& service : services_) {
    if (service->succession.next_start_ns() <= now()) start_instance(service);
  }
  bool any = false;
  for (std::size_t i = 0; i < processes_.size() && !port_.failed(); ++i) {
    Process& process = *processes_[i];
    if (process.fiber == nullptr || process.active || !(process.doomed || is_runnable(process))) continue;
    if (process.doomed) {
      reap(process);
    } else {
      resume(process);
    }
    any = true;
  }
  return any;
}

bool Scheduler::is_runnable(const Process& process) const {
  if (process.paused || !process.held_connections.empty()) return false;
  return process.deadline_ns <= now() || (*process.condition)();
}

std::int64_t Scheduler::next_due_ns() const {
  TimeNs due_ns = kNever_ns;
  for (const std::shared_ptr<ServiceState>& service : services_)
    due_ns = std::min(due_ns, service->succession.next_start_ns());
  for (const Worker* worker : workers_) {
    if (!worker->process().is_frozen()) due_ns = std::min(due_ns, worker->wake_ns());
  }
  for (const std::unique_ptr<Process>& process : processes_) {
    if (process->fiber != nullptr && !process->active && !process->paused &&
        process->held_connections.empty())
      due_ns = std::min(due_ns, process->deadline_ns);
  }
  return due_ns;
}

// --- quiescence ---

bool Scheduler::has_stalled_instance() const {
  return std::any_of(processes_.begin(), processes_.end(), [](const std::unique_ptr<Process>& process) {
    return process->fiber != nullptr && process->stalled;
  });
}

std::string Scheduler::unfinished_work() const {
  for (const std::shared_ptr<ServiceState>& service : services_) {
    if (service->succession.awaits_start())
      return service->name + " " + harness::process::Succession::describe_wait(service->latest->exit_reason);
  }
  for (const std::unique_ptr<Process>& process : processes_) {
    if (process->fiber != nullptr && !process->paused && process->is_frozen())
      return process->name + " is stalled.";
  }
  for (const Worker* worker : workers_) {
    if (&worker->process() == &test_ || worker->process().paused) continue;
    const std::string work = worker->unfinished_work();
    if (!work.empty()) return absl::StrCat(worker->process().name, " ", work, ".");
  }
  return {};
}

// --- connections ---

bool Scheduler::connect(Socket& socket, int broker) {
  socket.id = port_.connect(broker);
  if (socket.id != 0) sockets_[socket.id] = &socket;
  return socket.id != 0;
}

void Scheduler::write(const Socket& socket, std::string_view bytes) {
  if (++requests_ == kMaxRequests) {
    port_.note_failure("liveness.program", absl::StrCat("The clients have sent ", kMaxRequests,
                                                        " requests in one run, the last one for ",
                                                        socket.worker.process().name, "."));
  }
  if (!socket.worker.process().doomed) port_.write(socket.id, bytes);
}

void Scheduler::close(Socket& socket) {
  socket.arrivals.clear();
  if (socket.id == 0) return;
  sockets_.erase(socket.id);
  port_.close(std::exchange(socket.id, 0));
}

void Scheduler::on_bytes(std::uint64_t connection, std::string_view bytes) {
  const auto found = sockets_.find(connection);
  if (found == sockets_.end() || bytes.empty()) return;
  found->second->arrivals.push_back({now() + kRoundTrip_ns, std::string(bytes)});
  found->second->worker.wake_at(now() + kRoundTrip_ns);
}

void Scheduler::on_closed(std::uint64_t connection) {
  const auto found = sockets_.find(connection);
  if (found == sockets_.end()) return;
  found->second->arrivals.push_back({now() + kRoundTrip_ns, {}});
  found->second->worker.wake_at(now() + kRoundTrip_ns);
}

// For a client of the test itself, a rule affects only the connection.
void Scheduler::on_signal(std::uint64_t connection, Signal signal, bool restart) {
  if (signal == Signal::resume) {
    for (const std::unique_ptr<Process>& process : processes_) {
      if (process->held_connections.erase(connection) > 0) note_activity();
    }
    return;
  }
  const auto found = sockets_.find(connection);
  if (found == sockets_.end() || &found->second->worker.process() == &test_) return;
  Process& process = found->second->worker.process();
  if (signal == Signal::kill) crash(process, "a crash by a fault rule");
  if (signal == Signal::pause) process.held_connections.insert(connection);
  if (restart) process.service->succession.plan_restart(process.instance, now());
}

}  // namespace wt::rdkafka
