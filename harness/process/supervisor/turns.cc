// An instance's turn lasts until all of its threads wait. The cluster's clock stands still meanwhile.
#include <absl/strings/str_cat.h>

#include <algorithm>
#include <csignal>
#include <cstdio>

#include "harness/core/text/text.h"
#include "harness/process/supervisor/debugger.h"
#include "harness/process/supervisor/problem.h"
#include "harness/process/supervisor/spawn.h"
#include "harness/process/supervisor/supervisor.h"
#include "sim/kernel/hash.h"

namespace wt::harness::process {
namespace {

constexpr std::size_t kMaxOutput_bytes = 16 << 20;
constexpr std::size_t kMaxOutputLine_bytes = 1000;
// A sanitizer's report is longer than other last words.
constexpr std::size_t kLastLines = 20;
constexpr std::size_t kLastSanitizerLines = 150;
constexpr std::size_t kMaxNotes = 40;
constexpr int kIdlePollsOfPoller = 2;

template <class... Functions>
struct Handlers : Functions... {
  using Functions::operator()...;
};
template <class... Functions>
Handlers(Functions...) -> Handlers<Functions...>;

// Only the latest waits can explain a stall.
void note_wait(Instance& instance, const ShimWait& wait) {
  constexpr std::size_t kMostWaits = 10'000;
  if (instance.waits.size() == kMostWaits) instance.waits.erase(instance.waits.begin());
  instance.waits[{wait.began_ns, wait.thread}] = wait.ended_ns;
  if (wait.ended_ns != kNever_ns && wait.is_ended_by_client == 0)
    instance.waits.erase({wait.began_ns, wait.thread});
}

// A shell passes SIGTERM on, and then dies of it in any case.
void note_death(Instance& instance, const ShimEnded& end) {
  const bool is_shell = end.is_first_process != 0 && instance.program.traits.runtime == runtime_shell;
  if (WIFSIGNALED(end.status) && WTERMSIG(end.status) == SIGTERM && !is_shell)
    instance.has_died_of_sigterm = true;
}

// A shell exits with the code of its last command, or with 128 and the signal that has ended that.
bool passes_on(const ShimEnded& shell, const ShimEnded& command) {
  const int code = WIFSIGNALED(command.status) ? 128 + WTERMSIG(command.status) : WEXITSTATUS(command.status);
  return shell.is_first_process != 0 && WIFEXITED(shell.status) && WEXITSTATUS(shell.status) == code;
}

}  // namespace

void Supervisor::take_turn(Instance& instance) {
  // The end of a process below a shell is the service's own if the shell does nothing but pass it on.
  std::optional<Message> command_end;
  const auto judge_command = [&](const ShimEnded* next) {
    const std::optional<Message> held = std::exchange(command_end, std::nullopt);
    if (!held) return;
    const ShimEnded& ended = *held->as<ShimEnded>();
    note_own_end(instance, ended, next != nullptr && passes_on(*next, ended) ? "" : printable(held->payload));
  };
  const auto take = [&](const Message& message) {
    const auto* const ended = message.as<ShimEnded>();
    if (ended != nullptr || message.as<ShimExec>() != nullptr) judge_command(ended);
    if (ended == nullptr || ended->is_first_process != 0 ||
        instance.program.traits.runtime != runtime_shell || instance.service->spec.terminal != nullptr)
      return handle(instance, message);
    note_death(instance, *ended);
    command_end = message;
  };
  if (instance.parent) OneProcessor::bring(instance.pid, instance.processor);
  instance.got_records = false;
  if (!std::exchange(instance.has_begun, true)) {
    for (const Message& message : instance.snapshot->prologue()) take(message);
  } else if (instance.held_connect) {
    instance.is_stalled = false;
    connect_test(instance, instance.held_connect->port);
  } else if (std::exchange(instance.is_stalled, false)) {
    note_event(instance, "continues");
    note_activity();
    respond(instance, ShimRetry{attempt_after_stall, 0, 0});
  } else if (!std::exchange(instance.is_ahead, false)) {
    for (auto& arrivals = instance.arrivals; !arrivals.empty() && arrivals.front().time_ns <= now();
         arrivals.pop_front()) {
      instance.channel.queue(arrivals.front().message);
      if (const auto* const data = arrivals.front().message.as<ShimData>();
          data != nullptr && instance.service->spec.terminal == nullptr)
        on_peer_response(instance, data->link, arrivals.front().message.payload);
      if (arrivals.front().news == WireTap::News::effect_answered)
        note_effect(instance, faults::Effect::request);
      if (arrivals.front().news != WireTap::News::records) continue;
      note_activity();
      instance.got_records = instance.has_had_records = true;
    }
    respond(instance);
  }
  while (instance.pid != 0 && !instance.is_stalled) {
    const std::optional<Message> message = instance.channel.receive();
    if (!message) judge_command(nullptr);
    if (!message) return end(instance, "");
    // These depend on real paths.
    if (message->as<ShimExec>() == nullptr && message->as<ShimClaim>() == nullptr &&
        message->as<ShimAppend>() == nullptr && message->as<ShimReadCopy>() == nullptr) {
      remarks_.trace =
          fold64(fold64(remarks_.trace, hash_text(message->body_bytes())), hash_text(message->payload));
    }
    const auto* const idle = message->as<ShimIdle>();
    if (const auto* const ahead = message->as<ShimAhead>(); idle != nullptr || ahead != nullptr) {
      judge_command(nullptr);
      instance.is_ahead = ahead != nullptr;
      instance.due_ns = instance.is_ahead ? ahead->time_ns : idle->due_ns;
      if (instance.got_records) after_effect(instance, faults::Effect::delivery, "receiving records");
      return;
    }
    take(*message);
  }
  judge_command(nullptr);
}

// A fault rule may have killed the instance while the cluster took its request.
void Supervisor::respond(Instance& instance, const MessageBody& response) {
  if (instance.pid == 0) return;
  if (instance.kill_at_ns <= now()) return end(instance, instance.kill_reason);
  if (response.index() != kShimNothing) instance.channel.queue({response});
  instance.channel.queue({ShimHorizon{horizon_ns(instance)}});
  instance.channel.send({ShimResume{now()}});
}

void Supervisor::kill_worker(Instance& instance, std::int32_t worker) {
  instance.channel.queue({ShimSignal{SIGKILL, worker}});
  note_event(instance, absl::StrCat("loses its worker ", worker));
  note_activity();
}

// Most turns of a client only serve its timers. Before this time nobody can tell whether they have happened,
// so the instance takes them on its own, which saves two context switches each.
TimeNs Supervisor::horizon_ns(const Instance& instance) const {
  // A turn with records ends with faults, and a hold begins at the end of the turn.
  if (instance.got_records || !instance.held_connections.empty()) return 0;
  TimeNs time_ns = std::min({surroundings_.passive_until_ns(), instance.kill_at_ns,
                             network_.next_release_ns(), deploy_ns_.value_or(kNever_ns)});
  if (!instance.arrivals.empty()) time_ns = std::min(time_ns, instance.arrivals.front().time_ns);
  for (const Service& service : services_) {
    if (!service.spec.outside_ports.empty()) return 0;
    time_ns = std::min(time_ns, next_start_ns(service));
  }
  for (const Instance& other : instances_) {
    if (&other != &instance) time_ns = std::min(time_ns, due_ns(other));
  }
  return time_ns;
}

void Supervisor::handle(Instance& instance, const Message& message) {
  if (instance.service->spec.terminal != nullptr && handle_for_test(instance, message)) return;
  const std::string& payload = message.payload;
  std::visit(
      Handlers{[&](const ShimHello&) { greet(instance); },
               [&](const ShimExec&) { on_exec(instance, message); },
               [&](const ShimConnect& connect) {
                 on_connect(instance, payload.empty() ? connect.port : network_.port_of(payload));
               },
               [&](const ShimBind& bind) {
                 on_bind(instance, payload.empty() ? bind.port : network_.port_of(payload),
                         bind.reuses_port != 0);
               },
               [&](const ShimListen& listen) { network_.listen(instance, listen.port); },
               [&](const ShimUnbind& unbind) { network_.unbind(instance, unbind.port); },
               [&](const ShimShutdown& shutdown) { network_.shut_down(shutdown.link); },
               [&](const ShimClose& close) { network_.close(close.link, close.is_abort != 0); },
               [&](const ShimConsumed& consumed) { network_.note_consumed(consumed.link, consumed.bytes); },
               [&](const ShimBusy& busy) { on_busy(instance, busy); },
               [&](const ShimGrown& grown) {
                 instance.service->spec.budgets.check_files(folder_.path(),
                                                            static_cast<std::uint64_t>(grown.file_bytes));
                 respond(instance);
               },
               [&](const ShimClaim& claim) { on_claim(instance, claim, payload); },
               [&](const ShimAppend& append) { overlay_.append(append.log, payload); },
               [&](const ShimReadCopy& read) { overlay_.note_read(read.log); },
               [&](const ShimWait& wait) { note_wait(instance, wait); },
               [&](const ShimEnded& ended) {
                 note_death(instance, ended);
                 if (ended.is_first_process == 0) return note_own_end(instance, ended, printable(payload));
                 instance.own_end = ended;
                 end(instance, "");
               },
               [&](const ShimSend& send) { on_send(instance, send, payload); },
               [&](const ShimChange& change) { on_change(instance, change, payload); },
               [&](const ShimChanged& changed) {
                 if (!instance.file_effect.empty())
                   after_effect(instance, faults::Effect::file, instance.file_effect, changed.actor);
                 respond(instance);
               },
               [&](const ShimWork& work) { on_work(instance, work); },
               [&](const ShimOutput&) { print(instance, payload); },
               [&](const ShimProblem& problem) { on_problem(instance, problem, payload); },
               [](const auto&) {
                 throw Problem{"process.crashed", "has sent a message out of turn."};
               }},
      message.body);
}

void Supervisor::greet(Instance& instance) {
  const ServiceSpec& spec = instance.service->spec;
  if (instance.number == spec.debugged_instance && instance.debugger == 0)
    instance.debugger = attach_debugger(instance.pid, instance.program, snapshots_.workspace().library());
  for (const std::string& settings : instance.snapshot->settings()) note_settings(instance, settings);
  ShimSetup setup{};
  setup.seed = fold64(fold64(mix64(seed_), hash_text(instance.service_name)),
                      static_cast<std::uint64_t>(instance.number));
  setup.now_ns = now();
  setup.spin_limit_ns = instance.debugger == 0 ? spec.launch.spin_limit_ns : 0;
  setup.boot_ns = boot_ns_;
  instance.snapshot->send_setup(instance.channel, setup, folder_.path());
}

void Supervisor::note_settings(const Instance& instance, const std::string& settings) {
  if (!settings.empty() && instance.service->spec.terminal == nullptr)
    remarks_.notes.insert(absl::StrCat(instance.service_name, " runs with ", settings, "."));
}

void Supervisor::on_exec(Instance& instance, const Message& request) {
  const bool is_replayed = instance.parent == nullptr;
  const std::optional<Program> program =
      is_replayed ? instance.transcript->next_program()
                  : answer_exec(instance.channel, request, folder_.path(), instance.service->spec.launch.load,
                                instance.service->spec.launch.adapter);
  if (instance.transcript && !is_replayed) instance.transcript->note_program(program);
  if (!program) return;
  note_settings(instance, program->settings);
  instance.has_sanitizer = instance.has_sanitizer || program->traits.is_sanitized != 0;
  instance.has_coverage = instance.has_coverage || program->traits.has_coverage != 0;
  if (instance.service->spec.terminal != nullptr) instance.latest_program = *program;
  if (request.as<ShimExec>()->is_first_process != 0) instance.program = *program;
}

void Supervisor::on_bind(Instance& instance, std::int64_t port, bool reuses_port) {
  const std::int64_t bound = network_.bind(instance, port, reuses_port);
  if (const std::string holder = bound == 0 ? network_.holder_of(port) : instance.service_name;
      holder != instance.service_name)
    warn(instance, absl::StrCat("cannot listen on ", network_.name_of(port), ", because ", holder,
                                " has it. All share one address, so each needs ports of its own."));
  respond(instance, ShimBound{bound});
}

void Supervisor::on_claim(Instance& instance, const ShimClaim& claim, const std::string& path) {
  if (claim.log != 0) overlay_.name_writer(claim.log, instance.service_name);
  const auto held_files = [this] {
    HeldFiles held;
    for (const Instance& one : instances_) {
      if (one.parent) held.add(real_processes(one.pid, one.parent->processes()));
    }
    return held;
  };
  if (overlay_.claim(claim, path, instance.service->spec.budgets.file_bytes, held_files)) {
    for (Instance& other : instances_) {
      if (other.pid != 0 && &other != &instance) other.arrivals.push_front({now(), {ShimCopied{}}});
    }
    instance.channel.queue({ShimCopied{}});
  }
  respond(instance);
}

// A consumer that keeps its thread busy before it has any record polls without waiting, and will do so when
// it is idle too.
void Supervisor::on_busy(Instance& instance, const ShimBusy& busy) {
  const bool is_consumer = !instance.facts.groups.empty() || !instance.facts.subscriptions.empty();
  if (busy.may_be_polling != 0 && is_consumer && !instance.has_had_records) ++instance.idle_polls;
  if (busy.may_be_polling != 0 && instance.idle_polls >= kIdlePollsOfPoller) {
    remarks_.notes.insert(instance.service_name + " polls without waiting, so its computing counts as idle.");
  } else if (!length_.note_computing(now())) {
    remarks_.notes.insert(
        instance.service_name +
        " still computed two minutes after its last record or request, which counted as idle.");
  }
}

void Supervisor::on_problem(Instance& instance, const ShimProblem& problem, const std::string& text) {
  if (problem.kind < problem_outside_file) throw describe_problem(problem, text);
  const std::string what = describe_problem(problem, text).text(settings_.front_end);
  has_changed_real_file_ = has_changed_real_file_ || problem.kind == problem_outside_file;
  if (problem.kind == problem_outside_file && !settings_.sandbox.search_folder.empty())
    return warn(instance,
                "really changes files of --outside-path. Later runs see them, so they must hold no state.");
  if (problem.kind < problem_absent_call) return warn(instance, what);
  if (remarks_.notes.size() < kMaxNotes) remarks_.notes.insert(instance.service_name + " " + what);
}

void Supervisor::print(Instance& instance, const std::string& text) {
  if (instance.debugger != 0) std::fwrite(text.data(), 1, text.size(), stderr);
  std::string& output = instance.service->output;
  if (output.size() + text.size() > kMaxOutput_bytes)
    warn(instance, "prints more than 16 MiB in a run, and output() lacks the rest.");
  output.append(text, 0, kMaxOutput_bytes - output.size());
  for (const char letter : text) {
    if (letter != '\n') instance.open_line += letter;
    if (letter == '\n' || instance.open_line.size() == kMaxOutputLine_bytes) show_line(instance);
  }
}

void Supervisor::show_line(Instance& instance) {
  if (instance.last_lines.size() >= (instance.has_sanitizer ? kLastSanitizerLines : kLastLines))
    instance.last_lines.pop_front();
  instance.last_lines.push_back(printable(std::exchange(instance.open_line, {})));
  note_event(instance, instance.last_lines.back(), RunEvent::Kind::output);
}

}  // namespace wt::harness::process
