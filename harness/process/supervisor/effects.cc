// The effects of an instance, and the faults around them.
#include <absl/strings/ascii.h>
#include <absl/strings/str_cat.h>

#include <algorithm>
#include <array>

#include "harness/core/text/text.h"
#include "harness/process/supervisor/debugger.h"
#include "harness/process/supervisor/problem.h"
#include "harness/process/supervisor/supervisor.h"
#include "sim/kernel/hash.h"

namespace wt::harness::process {
namespace {

using faults::Effect;
using faults::Kind;
using faults::Moment;
using faults::Side;

constexpr std::size_t kMaxFileEffects = 12;
constexpr std::uint64_t kMaxSends = 200'000;

// Files whose names differ only in numbers share their faults.
std::string without_numbers(const std::string& name) {
  std::string out;
  for (const char letter : name) {
    const bool is_digit = absl::ascii_isdigit(static_cast<unsigned char>(letter));
    if (!is_digit || !out.ends_with('#')) out += is_digit ? '#' : letter;
  }
  return out;
}

bool can_have_successor(const Instance& instance) {
  return instance.facts.can_be_replaced && instance.service->succession.is_latest(instance.number) &&
         instance.kill_at_ns == kNever_ns;
}

}  // namespace

RunEvent Supervisor::event_of(const Instance& instance, RunEvent::Kind kind) const {
  return {.kind = kind,
          .time_ns = now(),
          .service = instance.service_name,
          .instance = instance.number,
          .is_of_service = instance.service->spec.role == Role::service && !instance.service->is_test};
}

// --- faults ---

bool Supervisor::offer(const Instance& instance, bool is_allowed, Kind kind, const Moment& moment,
                       faults::KindSet sequels) {
  if (!is_allowed || instance.pid == 0 || instance.service->spec.role != Role::service ||
      !surroundings_.offer_fault(kind, moment, sequels))
    return false;
  events_.add_fault(event_of(instance, RunEvent::Kind::fault), kind, moment);
  debug(instance);
  plan_deploy();
  return true;
}

void Supervisor::debug(const Instance& instance) {
  if (settings_.debugger.empty() || instance.parent == nullptr) return;
  const pid_t process = acting_process(real_processes(instance.pid, instance.parent->processes()));
  run_debugger(settings_.debugger, event_of(instance, RunEvent::Kind::fault).who(), process, instance.program,
               snapshots_.workspace().library());
}

// A fault at a delivery knows no connection, so any service may be the one that it strikes.
void Supervisor::on_rule_hit(std::uint64_t connection) {
  plan_deploy();
  const Endpoint* const owner = network_.owner_of(connection);
  for (const Instance& instance : instances_) {
    if (owner == nullptr ? instance.facts.fetches && !instance.service->is_test : owner == &instance)
      debug(instance);
  }
}

void Supervisor::request_stack_dumps() {
  for (Instance& instance : instances_) {
    if (instance.pid == 0 || instance.service->is_test || instance.service->spec.role != Role::service)
      continue;
    debug(instance);
    instance.restarts = false;
    instance.arrivals.push_front({now(), {ShimSignal{0, kShimStackDumps}}});
  }
}

void Supervisor::plan_deploy() {
  if (settings_.deploy_delay_ns && !deploy_ns_) deploy_ns_ = now() + *settings_.deploy_delay_ns;
}

void Supervisor::offer_deploy() {
  deploy_ns_ = kNever_ns;
  for (Service& service : services_) {
    for_instances(service, [this](Instance& instance) {
      after_effect(instance, Moment::under_load(instance.service_name), {});
    });
  }
}

void Supervisor::offer_crash(Instance& instance, const Moment& moment) {
  if (offer(instance, instance.service->spec.crashes, Kind::crash, moment))
    end(instance, "a crash " + moment.text());
}

bool Supervisor::offer_worker_kill(Instance& instance, ShimActor actor, const Moment& moment) {
  const bool strikes =
      offer(instance, instance.service->spec.crashes && actor.worker != 0, Kind::worker_killed, moment);
  if (strikes) kill_worker(instance, actor.worker);
  return strikes;
}

void Supervisor::offer_handover(Instance& instance, const Moment& moment) {
  const ServiceSpec& spec = instance.service->spec;
  if (offer(instance, spec.joins && can_have_successor(instance), Kind::second_instance, moment))
    instance.service->succession.plan_start(instance.number, now());
  if (offer(instance, spec.terminates && instance.kill_at_ns == kNever_ns, Kind::sigterm, moment))
    send_sigterm(instance, true);
}

// A slow thread mostly does harm together with another fault. A handover needs time, so it comes at the start
// of the delay. A crash comes at its end, when the other threads are farthest ahead.
bool Supervisor::offer_slowness(Instance& instance, const Moment& moment) {
  const ServiceSpec& spec = instance.service->spec;
  if (!spec.slows || spec.role != Role::service) return false;
  faults::KindSet sequels;
  if (spec.crashes) sequels.add(Kind::crash);
  if (spec.terminates) sequels.add(Kind::sigterm);
  if (spec.joins && can_have_successor(instance)) sequels.add(Kind::second_instance);
  if (!offer(instance, true, Kind::slow_thread, moment, sequels)) return false;
  instance.slow_until_ns = now() + spec.slow_ns;
  offer_handover(instance, Moment::while_slow(instance.service_name));
  respond(instance, ShimRetry{attempt_after_slowness, 0, std::max<DurationNs>(1, spec.slow_ns)});
  return true;
}

// Returns whether the effect happens now. A thread that was slow or stalled asks a second time.
bool Supervisor::before_effect(Instance& instance, ShimActor actor, const Moment& moment) {
  const ServiceSpec& spec = instance.service->spec;
  if (actor.attempt != attempt_after_stall)
    offer_crash(instance,
                actor.attempt == attempt_after_slowness ? Moment::while_slow(moment.service) : moment);
  if (actor.attempt != attempt_first || instance.pid == 0) return instance.pid != 0;
  if (offer_worker_kill(instance, actor, moment)) {
    respond(instance);
    return false;
  }
  if (!offer(instance, spec.stalls && can_have_successor(instance), Kind::stall, moment))
    return !offer_slowness(instance, moment);
  instance.is_stalled = true;
  instance.due_ns = instance.service->succession.begin_stall(instance.number, now());
  return false;
}

void Supervisor::after_effect(Instance& instance, Effect effect, const std::string& what, ShimActor actor) {
  after_effect(instance, {instance.service_name, Side::after, effect, what}, actor);
}

void Supervisor::after_effect(Instance& instance, const Moment& moment, ShimActor actor) {
  offer_crash(instance, moment);
  offer_worker_kill(instance, actor, moment);
  offer_handover(instance, moment);
}

// --- activity ---

void Supervisor::note_effect(const Instance& instance, Effect effect) {
  if (effect != Effect::file) length_.note_work(now());
  if (!length_.has_pace() && effect == Effect::request) return note_activity();
  prolong_run(instance);
}

// A health file or a ping must not keep the run from ending. With a pace, neither must a heartbeat record.
void Supervisor::prolong_run(const Instance& instance) {
  if (!length_.note_effect(now()) && !length_.has_pace())
    remarks_.notes.insert(
        instance.service_name +
        " still wrote to a file or a peer five minutes after the last record, which counted as idle.");
}

TimeNs Supervisor::note_repetition(Instance& instance, std::uint64_t hash) {
  constexpr std::size_t kMostRemembered = 1000;
  if (instance.peer_writes.size() == kMostRemembered) instance.peer_writes.clear();
  return std::exchange(instance.peer_writes[hash], now());
}

// --- effects ---

std::int64_t Supervisor::open_link(Instance& instance, std::int64_t port) {
  const ServiceSpec& spec = instance.service->spec;
  return spec.outside_ports.contains(port)
             ? network_.connect_outside(instance, static_cast<std::uint16_t>(port), spec.outside_timeout_ns)
             : network_.connect(instance, port);
}

void Supervisor::on_connect(Instance& instance, std::int64_t port) {
  if (instance.service->is_test) return connect_test(instance, port);
  const ServiceSpec& spec = instance.service->spec;
  const bool is_registry = network_.is_of_registry(port) && length_.has_pace();
  if (offer(instance, spec.loses_links && (is_registry || !network_.is_of_cluster(port)),
            Kind::refused_connection,
            {instance.service_name, Side::during, is_registry ? Effect::registry : Effect::peer,
             "to " + (is_registry ? "the registry" : network_.name_of(port))}))
    return respond(instance, ShimConnected{0});
  const std::int64_t link = open_link(instance, port);
  if (link == 0) note_refusal(instance, port);
  respond(instance, ShimConnected{link});
}

void Supervisor::on_send(Instance& instance, const ShimSend& send, const std::string& bytes) {
  if (++sends_ == kMaxSends)
    throw Problem{"liveness.service",
                  absl::StrCat("has sent the last of ", kMaxSends, " requests in one run.")};
  if (network_.calls().watches(send.link)) {
    if (network_.send_for_test(instance, send.link, bytes)) note_activity();
    while (events_.calls() < network_.calls().calls().size())
      events_.add_call(event_of(instance, RunEvent::Kind::call));
    return respond(instance);
  }
  Link* const link = network_.find(send.link);
  const Role role = instance.service->spec.role;
  if (role == Role::peer) on_send_of_peer(instance, send);
  const std::uint64_t inquiries = instance.facts.inquiries;
  if (link != nullptr && role == Role::service) {
    if (link->is_accepted) return on_response(instance, send, bytes);
    if (!link->tap) return on_peer_request(instance, send, bytes);
    if (send.actor.attempt == attempt_first) link->effect = link->tap->on_request(bytes, instance.facts);
  }
  if (instance.facts.inquiries != inquiries) length_.note_inquiry(now());
  const auto pass_on = [&,
                        is_for_registry = link != nullptr && link->registry_requests && length_.has_pace()] {
    is_for_registry ? send_to_registry(instance, send.link, bytes)
                    : network_.send(instance, send.link, bytes);
  };
  if (link == nullptr || link->effect.empty()) {
    pass_on();
    return respond(instance);
  }
  const std::string what = link->effect;
  if (!before_effect(instance, send.actor, {instance.service_name, Side::before, Effect::request, what}))
    return;
  note_effect(instance, Effect::request);
  if (const faults::RequestRow* const row = faults::find_request(what);
      row != nullptr && row->role != faults::Role::write)
    ++instance.facts.commits;
  pass_on();
  after_effect(instance, Effect::request, what, send.actor);
  respond(instance);
}

// The service responds to the test or to another service.
void Supervisor::on_response(Instance& instance, const ShimSend& send, const std::string& bytes) {
  const Link& link = *network_.find(send.link);
  const Link* const client = network_.find(link.other_end);
  const std::string call = client != nullptr && client->peer_tap
                               ? client->peer_tap->latest_name()
                               : network_.calls().name_of_open_call(link.other_end);
  Moment moment{instance.service_name, Side::before, Effect::peer,
                "response on " + network_.name_of(link.port)};
  RunEvent event = event_of(instance, RunEvent::Kind::response);
  event.set_name(call.empty() ? "response on" : "response to",
                 call.empty() ? network_.name_of(link.port) : printable(call));
  event.text = event.name + ", " + counted(std::ssize(bytes), "byte");
  event.writes = !is_safe_method(call);
  if (!call.empty()) {
    moment.steps = {event.name};
    moment.send = event.send = sends_;
  }
  events_.focus({});
  if (!before_effect(instance, send.actor, moment)) return;
  // The response to a poll is repeated although the service has had no input since.
  if (note_repetition(instance, hash_text(bytes)) <= length_.last_input_ns() || !length_.has_pace())
    prolong_run(instance);
  note_event(std::move(event));
  network_.send(instance, send.link, bytes);
  moment.side = Side::after;
  after_effect(instance, moment, send.actor);
  respond(instance);
}

// Returns nothing for a change without faults. A JVM unpacks its native libraries into TMPDIR at each start.
std::string Supervisor::name_file_effect(Service& service, const ShimChange& change,
                                         const std::string& name) {
  const bool is_side_file = change.is_side_file != 0;
  if (is_side_file && (!length_.has_pace() || service.is_test)) return "";
  const bool is_library = is_side_file && name.ends_with(".so");
  std::set<std::string>& known = is_side_file ? service.side_file_effects : service.file_effects;
  std::string effect = without_numbers(name);
  if (known.size() < kMaxFileEffects && !is_library) known.insert(effect);
  if (known.contains(effect)) return effect;
  if (remarks_.spared_writes.size() < kMaxFileEffects) remarks_.spared_writes.insert(printable(effect));
  if (is_library) return "";
  return is_side_file ? "change to another log or temporary file" : "change to another file";
}

void Supervisor::on_change(Instance& instance, const ShimChange& change, const std::string& file) {
  const ServiceSpec& spec = instance.service->spec;
  if (spec.role != Role::service) {
    if (change.is_side_file == 0) instance.file_writers.insert(change.actor.worker);
    return respond(instance);
  }
  constexpr std::array kVerbs = {"write to ", "removal of ", "rename to ", "link to "};
  const std::string name = kVerbs.at(change.kind) + file;
  instance.file_effect = name_file_effect(*instance.service, change, name);
  if (instance.file_effect.empty()) return respond(instance);
  const Moment moment{.service = instance.service_name,
                      .side = Side::before,
                      .effect = Effect::file,
                      .what = instance.file_effect,
                      .is_in_place = change.is_in_place != 0};
  if (!before_effect(instance, change.actor, moment)) return;
  // ProcessFaults has no switch for a full disk, so a campaign gets none.
  const bool can_fail = spec.crashes && settings_.front_end == FrontEnd::command_line &&
                        change.kind == change_write && !moment.is_in_place;
  if (offer(instance, can_fail, Kind::full_disk, moment)) {
    note_activity();
    return respond(instance, ShimRetry{attempt_first, ENOSPC, 0});
  }
  RunEvent event = event_of(instance, RunEvent::Kind::file);
  event.name = instance.file_effect;
  // A spared file has no name of its own.
  event.object = event.name == without_numbers(name) ? without_numbers(file) : "another file";
  event.verb = std::string(absl::StripTrailingAsciiWhitespace(kVerbs.at(change.kind)));
  event.text = printable(name);
  event.is_sought = change.is_sought != 0;
  event.writes = change.is_side_file == 0 || event.is_sought;
  // An idle service logs too.
  if (change.is_side_file == 0) note_effect(instance, Effect::file);
  note_event(std::move(event));
  respond(instance);
}

// Handing a record to the client's own thread is an effect that no system call shows.
void Supervisor::on_work(Instance& instance, const ShimWork& work) {
  if (work.actor.attempt != attempt_first) {
    note_activity();
    offer_crash(instance, Moment::while_slow(instance.service_name));
  }
  // The threads of an idle service wake up too, and would crowd out the passes that matter.
  const bool is_at_work =
      work.actor.attempt == attempt_first && now() - length_.last_activity_ns() < kSecond_ns;
  if (!is_at_work ||
      !offer_slowness(instance, {instance.service_name, Side::during, Effect::job, "in a job"}))
    respond(instance);
}

}  // namespace wt::harness::process
