// The requests of a service to its peers, and the faults of peers.
#include <absl/strings/str_cat.h>

#include <algorithm>

#include "harness/core/text/text.h"
#include "harness/process/supervisor/supervisor.h"
#include "sim/kernel/hash.h"

namespace wt::harness::process {
namespace {

constexpr std::string_view kUnavailableResponse =
    "HTTP/1.1 503 Service Unavailable\r\nContent-Length: 0\r\nConnection: close\r\n\r\n";
constexpr DurationNs kPeerOutage_ns = faults::kOutage_ms * kMillisecond_ns;

}  // namespace

// Returns the instance behind the link if it is one of a declared peer.
Instance* Supervisor::peer_behind(const Link& link) {
  const Link* const other = network_.find(link.other_end);
  auto* const server = other == nullptr ? nullptr : static_cast<Instance*>(other->owner);
  return server != nullptr && server->service->spec.role == Role::peer ? server : nullptr;
}

// A test without a pace may rely on the polls of its other servers to keep the run going.
void Supervisor::note_exchange(Instance& instance, const Link& link, bool has_ended) {
  const PeerTap& tap = *link.peer_tap;
  exchanges_.update(link.exchange, tap);
  const bool knows_polls = length_.has_pace() || peer_behind(link) != nullptr;
  if (tap.access() == Access::login && knows_polls) return;
  if (tap.access() == Access::write && has_ended) ++instance.facts.peer_writes;
  if (tap.access() == Access::write) return note_effect(instance, faults::Effect::peer);
  exchanges_.note_repetition(tap.shape(), now());
  const TimeNs earlier_ns = note_repetition(instance, tap.shape());
  if (earlier_ns <= length_.last_input_ns() || !knows_polls) return prolong_run(instance);
  if (has_ended && length_.is_poll(now(), earlier_ns)) exchanges_.note_poll(tap.shape(), now());
}

void Supervisor::on_peer_response(Instance& instance, std::int64_t id, const std::string& bytes) {
  Link* const link = network_.find(id);
  if (link == nullptr || link->tap || link->is_accepted || instance.service->spec.role != Role::service ||
      network_.calls().watches(id))
    return;
  // MySQL's server speaks first.
  if (!link->peer_tap) link->peer_tap = std::make_unique<PeerTap>();
  if (link->peer_tap->on_response(bytes)) note_exchange(instance, *link, true);
}

// A process that has changed a file since its last response has done so for this request.
void Supervisor::on_send_of_peer(Instance& peer, const ShimSend& send) {
  const Link* const link = network_.find(send.link);
  if (link == nullptr || !link->is_accepted || peer.file_writers.erase(send.actor.worker) == 0) return;
  if (const Link* const client = network_.find(link->other_end); client != nullptr && client->peer_tap)
    client->peer_tap->note_file_change();
}

// A server that keeps its data in memory would lose it, and the service would get the blame.
void Supervisor::crash_peer(Instance& peer) {
  const ServiceSpec& spec = peer.service->spec;
  if (spec.is_durable) {
    peer.kill_at_ns = now();
    peer.kill_reason = "a crash";
    return;
  }
  cut_off(peer, spec.restart_delay_ns);
}

void Supervisor::cut_off(Instance& peer, DurationNs duration_ns) {
  peer.slow_until_ns = std::max(peer.slow_until_ns, now() + duration_ns);
  network_.cut_off(peer, now() + duration_ns);
  note_event(peer, "drops its connections, and refuses new ones for a while");
}

void Supervisor::begin_outage(Instance* peer) {
  const DurationNs outage_ns = settings_.deploy_delay_ns ? faults::Retries::kWithDeploy_ns : kPeerOutage_ns;
  length_.plan_outage_end(now(), now() + outage_ns);
  peer != nullptr ? cut_off(*peer, outage_ns) : network_.cut_off_registry(now() + outage_ns);
  if (!settings_.deploy_delay_ns) peer_outage_ = {peer, now(), faults::Retries(now())};
}

// An instance that has exited has given up, so the attempts of its successors prolong nothing.
void Supervisor::note_refusal(Instance& instance, std::int64_t port) {
  if (!network_.was_bound(port) && !network_.is_of_cluster(port)) instance.refused_ports.insert(port);
  if (!peer_outage_ || now() >= length_.outage_end_ns()) return;
  auto& [peer, began_ns, retries] = *peer_outage_;
  const bool is_down = peer == nullptr ? network_.is_of_registry(port) : network_.server_of(port) == peer;
  if (!is_down || instance.started_ns > began_ns || instance.service->spec.role != Role::service) return;
  retries.note(now());
  const TimeNs end_ns =
      std::max(began_ns + kPeerOutage_ns, std::min(retries.given_up_ns(kPeerOutage_ns), retries.bound_ns()));
  length_.plan_outage_end(now(), end_ns);
  if (peer == nullptr) return network_.cut_off_registry(end_ns);
  peer->slow_until_ns = peer->refuses_until_ns = end_ns;
}

void Supervisor::offer_peer_faults(Instance& instance, std::int64_t id, const faults::Moment& moment) {
  using faults::Kind;
  const Link& link = *network_.find(id);
  Instance* const peer = peer_behind(link);
  if (peer == nullptr || !instance.service->spec.loses_links) return;
  const ServiceSpec& spec = peer->service->spec;
  if (offer(instance, spec.crashes, Kind::peer_crash, moment)) return crash_peer(*peer);
  // Without the oracle's pace, a campaign's own timeouts would have to allow for the outage.
  if (offer(instance, spec.is_unavailable_at_times && length_.has_pace(), Kind::peer_outage, moment))
    return begin_outage(peer);
  const auto offer_delay = [&](bool is_allowed, Kind kind, const faults::Moment& call) {
    if (!offer(instance, is_allowed, kind, call)) return;
    peer->slow_until_ns = now() + faults::row_of(kind).delay_ms * kMillisecond_ns;
    network_.hold_responses(id, peer->slow_until_ns);
  };
  faults::Moment call = moment;
  call.side = faults::Side::during;
  call.what = "from " + network_.name_of(link.port);
  for (std::string& name : call.steps) name.insert(0, "to ");
  offer_delay(spec.is_late_at_times && length_.has_pace(), Kind::peer_slow, call);
  if (link.peer_tap->protocol() != PeerTap::Protocol::http || moment.steps.empty()) return;
  const std::string method = moment.steps[0].substr(0, moment.steps[0].find(' '));
  call.what = absl::StrCat("to ", method, " at ", network_.name_of(link.port));
  if (offer(instance, spec.is_unavailable_at_times, Kind::peer_unavailable, call))
    return network_.respond_instead(id, kUnavailableResponse);
  offer_delay(spec.is_late_at_times, Kind::peer_late, call);
}

// The schema registry belongs to the cluster, but to a service it is one more HTTP peer.
void Supervisor::send_to_registry(Instance& instance, std::int64_t id, const std::string& bytes) {
  using faults::Kind;
  using faults::Side;
  HttpReader& reader = *network_.find(id)->registry_requests;
  bool begins = false;
  bool ends = false;
  for (std::string_view rest = bytes; !rest.empty() && !reader.is_lost();) {
    const HttpReader::Piece piece = reader.read(rest);
    begins = begins || piece.ends_head;
    ends = piece.ends_message;
  }
  const std::string name = printable(reader.message().name());
  const auto strikes = [&](bool is_due, Kind kind, Side side) {
    return offer(
        instance, is_due && instance.service->spec.loses_links, kind,
        {instance.service_name, side, faults::Effect::registry, side == Side::during ? "to " + name : name});
  };
  if (strikes(begins, Kind::peer_outage, Side::before)) {
    begin_outage(nullptr);
  } else if (strikes(begins, Kind::lost_connection, Side::before)) {
    network_.reset(id);
  } else if (strikes(begins, Kind::peer_unavailable, Side::during)) {
    network_.respond_instead(id, kUnavailableResponse);
  } else if (strikes(begins, Kind::peer_late, Side::during)) {
    length_.plan_outage_end(now(), now() + faults::row_of(Kind::peer_late).delay_ms * kMillisecond_ns);
    network_.hold_responses(id, length_.outage_end_ns());
  }
  network_.send(instance, id, bytes);
  if (strikes(ends && !is_safe_method(name), Kind::lost_connection, Side::after)) network_.reset(id);
}

void Supervisor::read_peer_request(const Instance& instance, std::int64_t id, const std::string& bytes) {
  Link& link = *network_.find(id);
  if (!link.peer_tap) link.peer_tap = std::make_unique<PeerTap>();
  link.request = link.peer_tap->on_request(bytes);
  if (link.request.begins_exchange)
    link.exchange = exchanges_.begin(link.request.begins_transaction ? 0 : link.exchange);
  const Link* const server = network_.find(link.other_end);
  const PeerTap::Protocol protocol = link.peer_tap->protocol();
  const Endpoint* const peer = server == nullptr ? network_.server_of(link.port) : server->owner;
  for (const PeerStep& step : link.request.begun.steps) {
    step->service = instance.service_name;
    step->instance = instance.number;
    step->is_of_service = !instance.service->is_test;
    step->peer = peer == nullptr ? network_.name_of(link.port) : peer->service_name;
    step->form = fold64(step->form, hash_text(step->peer));
    step->send = sends_;
    step->exchange = link.exchange;
    if (protocol == PeerTap::Protocol::postgres || protocol == PeerTap::Protocol::mysql)
      step->connection = events_.number_of_connection(step->who() + step->peer, id);
  }
}

void Supervisor::on_peer_request(Instance& instance, const ShimSend& send, const std::string& bytes) {
  using faults::Side;
  if (send.actor.attempt == attempt_first) read_peer_request(instance, send.link, bytes);
  const Link& link = *network_.find(send.link);
  const PeerTap::Request request = link.request;
  const bool is_readable = link.peer_tap->protocol() != PeerTap::Protocol::other;
  const std::string place = network_.name_of(link.port);
  const auto moment_of = [&](Side side, const PeerTap::Batch& batch) {
    return faults::Moment{.service = instance.service_name,
                          .side = side,
                          .effect = faults::Effect::peer,
                          .what = "write to " + place,
                          .exchange = link.exchange,
                          .is_covered = is_readable && batch.steps.empty(),
                          .steps = batch.names,
                          .send = batch.steps.empty() ? 0 : batch.steps.back()->send};
  };
  const faults::Moment before = moment_of(Side::before, request.begun);
  const faults::Moment after = moment_of(Side::after, request.completed);
  const auto offer_loss = [&](const faults::Moment& moment) {
    if (offer(instance, instance.service->spec.loses_links, faults::Kind::lost_connection, moment))
      network_.reset(send.link);
  };
  events_.focus(request.begun.steps);
  if (!before_effect(instance, send.actor, before)) return;
  note_exchange(instance, link, false);
  for (const PeerStep& step : request.begun.steps) note_event(*step);
  if (!is_readable) {
    RunEvent event = event_of(instance, RunEvent::Kind::step);
    event.set_name("write to", place);
    event.text = before.what + ", " + counted(std::ssize(bytes), "byte");
    event.exchange = before.exchange;
    note_event(std::move(event));
  }
  offer_peer_faults(instance, send.link, before);
  offer_loss(before);
  events_.add_sent_steps(now());
  network_.send(instance, send.link, bytes);
  events_.focus(request.completed.steps);
  offer_loss(after);
  after_effect(instance, after, send.actor);
  respond(instance);
}

}  // namespace wt::harness::process
