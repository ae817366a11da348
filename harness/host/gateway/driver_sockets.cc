#include "harness/host/gateway/driver.h"
#include "harness/host/system/files.h"
#include "harness/host/system/sockets.h"

namespace wt::harness {

namespace {
constexpr int kMaxAcceptsPerTurn = 128;
}  // namespace

// --- inputs ---

void Driver::read_connections() {
  if (std::vector<Output> due; late_) on_outputs(due);
  for (const Poller::Ready& event : ready_) {
    if (event.source->kind == PollSource::Kind::listener) {
      accept_from(static_cast<Listener&>(*event.source));
    } else {
      on_ready(static_cast<Connection&>(*event.source), event.events);
    }
  }
  give_inputs();
  serve_one_hungry();
  send_one_long();
}

// A portion of the first in the line, alone, so that it learns what its own bytes cost. The others have their
// answers before.
void Driver::serve_one_hungry() {
  if (hungry_.empty() || kernel_.finding()) return;
  send_all();
  while (!hungry_.empty()) {
    Connection& connection = *hungry_.front();
    hungry_.pop_front();
    WT_INVARIANT(connection.hungry, "gateway.hungry", "a connection is in line unasked");
    connection.hungry = false;
    if (!connection.reading()) continue;  // resume_reading() puts it back
    read_from(connection);
    connection.update_interest(*poller_);
    return give_inputs();
  }
}

void Driver::accept_from(Listener& listener) {
  if (holds_clients_ || !listener.listening()) return;
  for (int i = 0; i < kMaxAcceptsPerTurn; ++i) {
    const int descriptor = accept_socket(listener.descriptor());
    if (descriptor == kOutOfDescriptors) return turn_away(listener);
    if (descriptor < 0) return;
    if (connections_.size() >= options_.max_connections || descriptor >= end_of_descriptors_) {
      ++stats_.connections_turned_away;
      warn_of_machine(
          "machine.connections",
          "New connections are rejected: there are more than 'ulimit -n' or max.connections allows.");
      close_socket(descriptor);
      continue;
    }
    give_inputs();  // what was read before this connection came, in its own batch
    ConnectionId id = 0;
    const auto adopt = [&](ConnectionId given) {
      id = given;
      ++stats_.connections_accepted;
      const auto own = options_.listeners.find(listener.index());
      const bool tls = own == options_.listeners.end() ? options_.tls_by_default : own->second.tls;
      connections_[id] = std::make_unique<Connection>(id, descriptor, tls ? options_.tls.get() : nullptr);
      connections_[id]->listener = listener.index();
      if (late_) late_->add(id, runner_.is_kafka(listener.index()));
      if (plugin_ != nullptr) plugin_->on_accept(id, descriptor);
    };
    if (!runner_.accept(listener.index(), peer_host_of(descriptor), adopt)) {
      reset_socket(descriptor);
      continue;
    }
    const auto accepted = connections_.find(id);  // The simulation can have ended it again.
    if (accepted != connections_.end()) accepted->second->update_interest(*poller_);
  }
}

// No descriptor is left: with the spare one the connection is taken and closed, so that the client learns
// it and the poller does not report it for ever.
void Driver::turn_away(Listener& listener) {
  ++stats_.connections_turned_away;
  warn_of_machine("machine.descriptors",
                  "New connections are rejected: this process has no file descriptor left. Raise 'ulimit "
                  "-n', or close clients.");
  if (spare_descriptor_ < 0) return;
  close_file(spare_descriptor_);
  const int descriptor = accept_socket(listener.descriptor());
  if (descriptor >= 0) close_socket(descriptor);
  spare_descriptor_ = open_placeholder();
}

void Driver::on_ready(Connection& connection, std::uint32_t events) {
  if (connection.closed()) return;
  bool at_end = false;
  if ((events & Poller::kIn) != 0 && connection.reading() && !connection.hungry) {
    read_from(connection);
    at_end = !connection.reading();
  }
  if ((events & Poller::kOut) != 0) mark_dirty(connection);
  const bool unread = ((events & Poller::kIn) != 0 && !at_end) || connection.hungry;
  if ((events & Poller::kBroken) != 0 && !unread) {
    if (connection.broken_by_peer()) inputs_.push_back({EntryKind::reset, connection.id(), {}});
  }
  connection.update_interest(*poller_);
}

// The handshake is complete when the first plain text comes, and the broker must know the client before that.
// It returns false for a Kafka client whose certificate no rule maps to a principal.
bool Driver::introduce(Connection& connection) {
  if (std::exchange(connection.introduced, true)) return true;
  const std::string subject = connection.peer_subject();
  if (subject.empty()) return true;
  const std::optional<std::string> principal =
      runner_.is_kafka(connection.listener) ? options_.tls->principals().map(subject) : subject;
  if (!principal) return false;
  runner_.introduce(connection.id(), *principal);
  return true;
}

void Driver::read_from(Connection& connection) {
  pieces_.clear();
  const std::size_t limit_bytes =
      std::min(connection.portion.size_bytes(connection.frame_bytes()), options_.read_limit_bytes);
  Connection::ReadEnd end = connection.read(read_buffer_, limit_bytes, pieces_);
  if (!pieces_.empty() && !connection.introduced && !introduce(connection)) {
    pieces_.clear();
    end = Connection::ReadEnd::reset;
  }
  for (Slice& piece : pieces_) {
    stats_.received_bytes += piece.size();
    if (connection.counts_requests)
      connection.requests.add(piece.bytes(), [](const FrameScanner::Head&) { count_in_test_run(0, 1); });
    inputs_.push_back({EntryKind::bytes, connection.id(), std::move(piece)});
  }
  pieces_.clear();
  if (end == Connection::ReadEnd::end_of_stream)
    inputs_.push_back({EntryKind::half_close, connection.id(), {}});
  if (end == Connection::ReadEnd::reset) {
    inputs_.push_back({EntryKind::reset, connection.id(), {}});
    note_refusal(connection);
  }
  if (connection.wants_to_send()) mark_dirty(connection);
  if (end == Connection::ReadEnd::open) resume_reading(connection);
}

// Whoever has more to read comes into the line; the poller need not know of it.
void Driver::resume_reading(Connection& connection) {
  if (connection.hungry || !connection.more_to_read() || !connection.reading()) return;
  connection.hungry = true;
  hungry_.push_back(&connection);
}

void Driver::note_refusal(const Connection& connection) {
  std::string why = connection.refusal();
  if (why.empty()) return;
  if (turned_away_.size() == TurnedAway::kMostKept) {
    turned_away_.pop_front();
    has_dropped_turned_away_ = true;
  }
  turned_away_.push_back({connection.id(), connection.listener, std::move(why), kernel_.now()});
}

void Driver::give_inputs() {
  if (late_) late_->pass(inputs_);
  if (inputs_.empty()) return;
  std::erase_if(inputs_, [this](const ConnectionInput& input) {
    const auto found = connections_.find(input.connection);
    if (found == connections_.end()) return true;  // dropped meanwhile
    if (input_observer_) input_observer_(input);
    if (input.kind == EntryKind::bytes) touched_.push_back(found->second.get());
    if (input.kind == EntryKind::reset) drop(*found->second, true);
    return false;
  });
  charge(runner_.deliver(inputs_));
  inputs_.clear();
}

// What a batch has cost is put down to its only sender; or, when it took long, to those who gave more than
// others.
void Driver::charge(DurationNs work_ns) {
  std::size_t total_bytes = 0;
  std::size_t senders = 0;
  ConnectionId last = 0;
  for (const ConnectionInput& input : inputs_) {
    total_bytes += input.bytes.size();
    if (!input.bytes.empty() && std::exchange(last, input.connection) != input.connection) ++senders;
  }
  if (total_bytes == 0 || (senders > 1 && work_ns < Portion::kAim_ns)) return;
  for (std::size_t i = 0; i < inputs_.size();) {
    const ConnectionId id = inputs_[i].connection;
    std::size_t size_bytes = 0;
    for (; i < inputs_.size() && inputs_[i].connection == id; ++i) size_bytes += inputs_[i].bytes.size();
    const bool most = senders == 1 || size_bytes * senders > total_bytes;
    const auto found = connections_.find(id);
    if (size_bytes == 0 || !most || found == connections_.end()) continue;
    const double share = static_cast<double>(size_bytes) / static_cast<double>(total_bytes);
    found->second->portion.worked(size_bytes, static_cast<DurationNs>(static_cast<double>(work_ns) * share),
                                  options_.read_limit_bytes);
  }
}

// --- outputs ---

void Driver::on_outputs(std::vector<Output>& outputs) {
  if (late_) late_->pass(outputs);
  for (Output& output : outputs) {
    const auto found = connections_.find(output.connection);
    if (found == connections_.end()) continue;
    Connection& connection = *found->second;
    if (output.reset) {
      drop(connection, true);
      continue;
    }
    connection.queue(std::move(output.bytes));
    count_queue(connection);
    if (output.ended) connection.end_writing();
    if (output.over) connection.set_over();
    if (output.blocked) connection.output_blocked = true;
    mark_dirty(connection);
  }
}

void Driver::mark_dirty(Connection& connection) {
  if (connection.dirty) return;
  connection.dirty = true;
  dirty_.push_back(&connection);
}

void Driver::write_connections() {
  work_off_outputs();
  check_backlogs();
}

// Sending can show that a peer has gone, or that it has caught up, and both can set off more output. What
// takes long goes on in the next turn.
void Driver::work_off_outputs() {
  constexpr int kMostRounds = 16;
  std::int64_t until_wall_ns = 0;
  for (int round = 0; round < kMostRounds; ++round) {
    if (dirty_.empty() && inputs_.empty() && caught_up_.empty()) break;
    if (round == 1) until_wall_ns = wall_.monotonic_ns() + Portion::kAim_ns;  // one round is enough for most
    if (round > 1 && wall_.monotonic_ns() > until_wall_ns) break;
    send_all();
    give_inputs();
    unblock();
  }
}

void Driver::send_all() {
  if (dirty_.size() > 1)
    std::sort(dirty_.begin(), dirty_.end(), [](const auto* a, const auto* b) { return a->id() < b->id(); });
  sending_.swap(dirty_);
  dirty_.clear();
  for (Connection* connection : sending_) {
    connection->dirty = false;
    if (!connection->sends_long) send(*connection);
  }
}

// One part for the first in the line, and more as long as nobody else wants anything. The others have their
// answers before.
void Driver::send_one_long() {
  constexpr int kMostParts = 16;
  if (long_sends_.empty() || kernel_.finding()) return;
  send_all();
  for (int part = 0; part < kMostParts && !long_sends_.empty() && !kernel_.finding(); ++part) {
    const bool awaited = part > 0 && (!hungry_.empty() || !mailbox_.empty() || !poller_->wait(0).empty());
    if (awaited) return;
    Connection& connection = *long_sends_.front();
    long_sends_.pop_front();
    connection.sends_long = false;
    send(connection);
  }
}

void Driver::send(Connection& connection) {
  const std::size_t before_bytes = connection.queued_bytes();
  const bool there = connection.send_queued();
  count_queue(connection);
  if (!there) {
    inputs_.push_back({EntryKind::reset, connection.id(), {}});
    connection.update_interest(*poller_);
    return;
  }
  stats_.sent_bytes += before_bytes - connection.queued_bytes();
  if (connection.finished()) return drop(connection, false);
  if (connection.more_to_send() && !std::exchange(connection.sends_long, true))
    long_sends_.push_back(&connection);
  hold_back_if_behind(connection);
  connection.update_interest(*poller_);
  const bool caught_up = connection.queued_bytes() < options_.unblocked_below_bytes;
  if (connection.output_blocked && caught_up && !std::exchange(connection.caught_up, true)) {
    caught_up_.push_back(connection.id());
  }
}

void Driver::count_queue(Connection& connection) {
  WT_INVARIANT(stats_.queued_bytes >= connection.counted_bytes, "gateway.queued",
               "less is queued for all clients than for one");
  stats_.queued_bytes += connection.queued_bytes();
  stats_.queued_bytes -= std::exchange(connection.counted_bytes, connection.queued_bytes());
}

// A client that does not take its answers gets no more of them made. The simulation's own window holds back
// the rest.
void Driver::hold_back_if_behind(Connection& connection) {
  const std::size_t most_bytes =
      stats_.queued_bytes > options_.total_window_bytes ? 0 : options_.unblocked_below_bytes;
  const bool behind = connection.queued_bytes() > most_bytes;
  if (behind == connection.held_back()) return;
  connection.hold_back(behind);
  resume_reading(connection);
}

// An input, because when a client reads is up to the outside.
void Driver::unblock() {
  if (caught_up_.empty()) return;
  const std::vector<ConnectionId> ids = std::exchange(caught_up_, {});
  for (const ConnectionId id : ids) {
    const auto found = connections_.find(id);
    WT_INVARIANT(found != connections_.end() && found->second->output_blocked, "gateway.unblock",
                 "connection " + std::to_string(id) + " has caught up and was not behind");
    found->second->output_blocked = false;
    found->second->caught_up = false;
  }
  runner_.unblock(ids);
}

// Stops reading from clients that are ahead of the simulation, and goes on when it has caught up.
void Driver::check_backlogs() {
  const auto is_ahead = [this](const Connection* connection) {
    return streams_.external_backlog(connection->id()) > max_backlog_bytes_;
  };
  if (paused_.empty() && std::none_of(touched_.begin(), touched_.end(), is_ahead)) return touched_.clear();
  touched_.insert(touched_.end(), paused_.begin(), paused_.end());
  paused_.clear();
  std::sort(touched_.begin(), touched_.end());
  touched_.erase(std::unique(touched_.begin(), touched_.end()), touched_.end());
  for (Connection* connection : touched_) {
    const bool ahead = is_ahead(connection);
    if (ahead) paused_.push_back(connection);
    if (ahead == connection->reading_paused()) continue;
    connection->pause_reading(ahead);
    resume_reading(*connection);
    connection->update_interest(*poller_);
  }
  touched_.clear();
}

void Driver::drop(Connection& connection, bool abort) {
  stats_.queued_bytes -= std::exchange(connection.counted_bytes, 0);
  connection.leave(*poller_);
  if (abort) {
    connection.abort();
  } else {
    connection.close();
  }
  std::erase(dirty_, &connection);
  if (connection.hungry) std::erase(hungry_, &connection);
  if (connection.sends_long) std::erase(long_sends_, &connection);
  std::erase(touched_, &connection);
  std::erase(paused_, &connection);
  std::erase(caught_up_, connection.id());
  if (late_) late_->remove(connection.id());
  const auto found = connections_.find(connection.id());
  WT_INVARIANT(found != connections_.end(), "gateway.drop", "a connection is dropped twice");
  dropped_.push_back(std::move(found->second));
  connections_.erase(found);
}

}  // namespace wt::harness
