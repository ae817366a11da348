// The ends of connections that are outside the simulation.
#include <algorithm>
#include <utility>

#include "sim/network/byte_stream.h"

namespace wt {

StatusOr<ConnectionId> Streams::external_connect(NodeId from, NodeId to, Service service) {
  const auto fault = connect_faults_.find(to);
  Acceptor* acceptor = acceptor_at(to, service);
  if (acceptor == nullptr || (fault != connect_faults_.end() && fault->second == ConnectFault::refuse)) {
    return make_status(StatusCode::kUnavailable, "connection refused");
  }
  const ConnectionId id = create(from, 0, to, listeners_[{to, service}].process, service);
  if (fault != connect_faults_.end() && fault->second == ConnectFault::hang) {
    // Accepted by the machine, never by the program: bytes go nowhere.
    connections_[id].ends[1].silent = connections_[id].ends[1].unheld = true;
    return id;
  }
  hand_over(*acceptor, id);
  return id;
}

void Streams::external_write(ConnectionId id, Slice bytes) {
  send(id, 0, {&bytes, 1});
}

void Streams::external_shutdown_write(ConnectionId id) {
  send_end(id, 0);
}

void Streams::external_reset(ConnectionId id) {
  send_reset(id, 0);
  leave(id, 0);
}

void Streams::external_blocked(ConnectionId id, bool blocked) {
  Connection* connection = find(id);
  if (connection == nullptr) return;
  connection->ends[0].blocked = blocked;
  if (!blocked) tell_outside(*connection);
}

const std::vector<ConnectionId>& Streams::external_changed() {
  told_.swap(changed_);
  changed_.clear();
  std::sort(told_.begin(), told_.end());  // sort-ok: keys are unique
  for (const ConnectionId id : told_) find(id)->changed = false;
  return told_;
}

// Of much, about a window at a time: what is taken is hashed and queued at once, while everybody else waits.
// The connection has changed again then.
Streams::External Streams::external_take(ConnectionId id) {
  External out;
  Connection* connection = find(id);
  if (connection == nullptr) {
    out.ended = out.reset = true;
    return out;
  }
  End& end = connection->ends[0];
  out.reset = end.reset;
  if (!end.blocked) {
    std::size_t size_bytes = 0;
    for (; !end.received.empty() && size_bytes < options_.window_bytes; end.received.pop_front()) {
      size_bytes += end.received.front().size();
      out.bytes.push_back(std::move(end.received.front()));
    }
    if (size_bytes > 0) consumed(id, 0, size_bytes);
    if (!end.received.empty()) tell_outside(*connection);
    out.ended = end.received.empty() && end.end_of_stream;
  }
  // Nothing more can come and the simulation has let go: the connection is over.
  if (out.reset || (out.ended && connection->ends[1].gone)) leave(id, 0);
  return out;
}

std::size_t Streams::external_backlog(ConnectionId id) const {
  const Connection* connection = find(id);
  if (connection == nullptr || connection->ends[0].reset) return 0;
  const End& end = connection->ends[1];
  return end.gone && !end.silent ? 0 : end.expected_bytes;
}

}  // namespace wt
