#include "harness/wasm/connections.h"

#include <algorithm>
#include <iterator>
#include <utility>

namespace wt::harness::wasm {

void Connections::arrive(Arrival arrival) {
  peers_.try_emplace(arrival.socket);
  arrivals_.push_back(std::move(arrival));
}

void Connections::receive(SocketId socket, EntryKind kind, Slice bytes) {
  const auto found = peers_.find(socket);
  if (found == peers_.end()) return;
  Peer& peer = found->second;
  peer.undelivered_bytes += bytes.size();
  inputs_.push_back({socket, kind, std::move(bytes)});
  // Nothing is delivered during an advance, however long that takes.
  if (peer.undelivered_bytes > max_backlog_bytes_) update_pause(socket, peer);
}

void Connections::update_pause(SocketId socket, Peer& peer) {
  const std::size_t unread_bytes = peer.connection == 0 ? 0 : streams_.external_backlog(peer.connection);
  const bool is_ahead = peer.undelivered_bytes + unread_bytes > max_backlog_bytes_;
  if (std::exchange(peer.is_paused, is_ahead) != is_ahead) set_socket_paused(socket, is_ahead);
}

void Connections::forget(SocketId socket) {
  if (const auto peer = peers_.extract(socket)) sockets_.erase(peer.mapped().connection);
}

void Connections::accept(Runner& runner, const Arrival& arrival) {
  ConnectionId accepted = 0;
  runner.accept(arrival.listener, arrival.peer_host, [&](ConnectionId connection) {
    peers_.at(arrival.socket).connection = accepted = connection;
    sockets_[connection] = arrival.socket;
  });
  if (accepted == 0) {
    forget(arrival.socket);
    return send_bytes(arrival.socket, nullptr, 0, kReset);
  }
  if (arrival.principal && streams_.exists(accepted)) runner.introduce(accepted, *arrival.principal);
}

void Connections::read(Runner& runner, cli::Backlog& backlog) {
  for (const Arrival& arrival : std::exchange(arrivals_, {})) accept(runner, arrival);
  for (Input& input : inputs_) {
    const auto found = peers_.find(input.socket);
    if (found == peers_.end()) continue;
    found->second.undelivered_bytes = 0;
    batch_.push_back({input.kind, found->second.connection, std::move(input.bytes)});
    backlog.count(batch_.back());
    watched_.push_back(input.socket);
    if (input.kind == EntryKind::reset) forget(input.socket);
  }
  inputs_.clear();
  runner.deliver(batch_);
  batch_.clear();
  std::vector<ConnectionId> caught_up;
  for (const SocketId socket : std::exchange(drained_, {})) {
    if (const auto found = peers_.find(socket); found != peers_.end())
      caught_up.push_back(found->second.connection);
  }
  runner.unblock(caught_up);
}

void Connections::take(std::vector<Output>& outputs) {
  for (Output& output : outputs) {
    const auto socket = sockets_.find(output.connection);
    if (socket == sockets_.end()) continue;
    // A reset cannot wait for the end of an advance, because no turn writes during one.
    if (output.reset) {
      send_bytes(socket->second, nullptr, 0, kReset);
      forget(socket->second);
      continue;
    }
    Peer& peer = peers_.at(socket->second);
    if (peer.output.empty() && peer.after_output == 0) written_.push_back(socket->second);
    std::ranges::move(output.bytes, std::back_inserter(peer.output));
    peer.after_output |=
        (output.ended ? kEndWriting : 0) | (output.over ? kClose : 0) | (output.blocked ? kReportDrain : 0);
  }
}

void Connections::write() {
  for (const SocketId socket : written_) {
    const auto found = peers_.find(socket);
    if (found == peers_.end()) continue;
    const Slice bytes = flatten(found->second.output);
    found->second.output.clear();
    const int then = std::exchange(found->second.after_output, 0);
    send_bytes(socket, bytes.data(), bytes.size(), then);
    if ((then & kClose) != 0) forget(socket);
  }
  written_.clear();
  std::ranges::sort(watched_);
  watched_.erase(std::unique(watched_.begin(), watched_.end()), watched_.end());
  std::erase_if(watched_, [this](SocketId socket) {
    const auto found = peers_.find(socket);
    if (found != peers_.end()) update_pause(socket, found->second);
    return found == peers_.end() || !found->second.is_paused;
  });
}

void Connections::close_all() {
  for (const auto& [socket, peer] : std::exchange(peers_, {})) send_bytes(socket, nullptr, 0, kClose);
  sockets_.clear();
  arrivals_.clear();
  inputs_.clear();
  drained_.clear();
}

}  // namespace wt::harness::wasm
