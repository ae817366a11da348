// The requests of a service to its peers, and the faults of peers.
#include <absl/strings/str_cat.h>

#include <algorithm>

#include "harness/process/supervisor.h"
#include "harness/timeline/text.h"

namespace wt::harness::process {
namespace {

constexpr std::string_view kUnavailableResponse =
    "HTTP/1.1 503 Service Unavailable\r\nContent-Length: 0\r\nConnection: close\r\n\r\n";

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
  if (tap.access() == PeerTap::Access::login && knows_polls) return;
  if (tap.access() == PeerTap::Access::write) return note_effect(instance, faults::Effect::peer);
  const TimeNs earlier_ns = note_repetition(instance, tap.shape());
  if (earlier_ns <= length_.last_input_ns() || !knows_polls) return prolong_run(instance);
  if (has_ended && length_.is_poll(now(), earlier_ns)) exchanges_.note_poll(tap.shape());
}

void Supervisor::on_peer_response(Instance& instance, std::int64_t id, const std::string& bytes) {
  Link* const link = network_.find(id);
  if (link != nullptr && link->peer_tap && link->peer_tap->on_response(bytes))
    note_exchange(instance, *link, true);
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
  peer.slow_until_ns = std::max(peer.slow_until_ns, now() + spec.restart_delay_ns);
  network_.cut_off(peer, now() + spec.restart_delay_ns);
  note_event(peer, "drops its connections, and refuses new ones for a while");
}

void Supervisor::offer_peer_faults(Instance& instance, std::int64_t id, const faults::Moment& moment) {
  using faults::Kind;
  const Link& link = *network_.find(id);
  Instance* const peer = peer_behind(link);
  if (peer == nullptr || !instance.service->spec.loses_links) return;
  const ServiceSpec& spec = peer->service->spec;
  if (offer(instance, spec.crashes, Kind::peer_crash, moment)) return crash_peer(*peer);
  if (link.request.http_method.empty()) return;
  faults::Moment call = moment;
  call.side = faults::Side::during;
  call.what = absl::StrCat("to ", link.request.http_method, " at ", network_.name_of(link.port));
  if (offer(instance, spec.is_unavailable_at_times, Kind::peer_unavailable, call))
    return network_.respond_instead(id, kUnavailableResponse);
  if (!offer(instance, spec.is_late_at_times, Kind::peer_late, call)) return;
  peer->slow_until_ns = now() + faults::row_of(Kind::peer_late).delay_ms * kMillisecond_ns;
  network_.hold_responses(id, peer->slow_until_ns);
}

// The faults at a COMMIT have names of their own, so that they have classes of their own.
void Supervisor::on_peer_request(Instance& instance, const ShimSend& send, const std::string& bytes) {
  using faults::Side;
  Link& link = *network_.find(send.link);
  if (send.actor.attempt == attempt_first) {
    if (!link.peer_tap) link.peer_tap = std::make_unique<PeerTap>();
    link.request = link.peer_tap->on_request(bytes);
    if (link.request.begins_exchange)
      link.exchange = exchanges_.begin(link.request.begins_transaction ? 0 : link.exchange);
  }
  const PeerTap::Request request = link.request;
  const std::string place = network_.name_of(link.port);
  const auto at = [&instance, exchange = link.exchange](Side side, std::string what) {
    return faults::Moment{instance.service_name, side, faults::Effect::peer, std::move(what), exchange};
  };
  const std::string write = "write to " + place;
  const std::string commit = "COMMIT to " + place;
  if (!before_effect(instance, send.actor, at(Side::before, write))) return;
  note_exchange(instance, link, false);
  note_event(instance, (request.commits ? commit : write) + ", " + counted(std::ssize(bytes), "byte"));
  offer_peer_faults(instance, send.link, at(Side::before, write));
  const auto offer_loss = [&](Side side) {
    const bool can_fail = instance.service->spec.loses_links;
    faults::Moment moment = at(side, write);
    moment.is_covered = request.commits || (request.precedes_commit && side == Side::after);
    const bool strikes = offer(instance, can_fail, faults::Kind::lost_connection, moment);
    if (offer(instance, can_fail && request.commits, faults::Kind::lost_connection, at(side, commit)) ||
        strikes)
      network_.reset(send.link);
  };
  offer_loss(Side::before);
  network_.send(instance, send.link, bytes);
  offer_loss(Side::after);
  after_effect(instance, at(Side::after, write), send.actor);
  if (request.commits) offer_crash(instance, at(Side::after, commit));
  respond(instance);
}

}  // namespace wt::harness::process
