// The connections between the sockets of the program around the module and a Runner.
//
// What clients do is queued when it happens, and passed on in the runner's next turn.
#pragma once

#include <cstddef>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "harness/cli/serve_backlog.h"
#include "harness/core/runner/runner.h"
#include "harness/wasm/imports.h"

namespace wt::harness::wasm {

class Connections {
 public:
  struct Arrival {
    SocketId socket = 0;
    std::size_t listener = 0;
    std::string peer_host;                 // It is empty for 127.0.0.1.
    std::optional<std::string> principal;  // A client's certificate names it.
  };

  // Reading from a socket pauses while the simulation has more than `max_backlog_bytes` of it left to read.
  Connections(Streams& streams, std::size_t max_backlog_bytes)
      : streams_(streams), max_backlog_bytes_(max_backlog_bytes) {}

  void set_max_backlog(std::size_t size_bytes) { max_backlog_bytes_ = size_bytes; }

  // --- what the sockets report, between turns ---
  void arrive(Arrival arrival);
  void receive(SocketId socket, EntryKind kind, Slice bytes);
  void drain(SocketId socket) { drained_.push_back(socket); }
  // Returns whether the next turn has something to pass on.
  bool has_input() const { return !arrivals_.empty() || !inputs_.empty() || !drained_.empty(); }

  // --- the parts of a turn ---
  void read(Runner& runner, cli::Backlog& backlog);
  void take(std::vector<Output>& outputs);
  void write();
  void close_all();

 private:
  struct Peer {
    ConnectionId connection = 0;  // It is 0 until the simulation has accepted the socket.
    std::size_t undelivered_bytes = 0;
    bool is_paused = false;
    SliceList output;
    int after_output = 0;
  };
  struct Input {
    SocketId socket;
    EntryKind kind;
    Slice bytes;
  };

  void accept(Runner& runner, const Arrival& arrival);
  void update_pause(SocketId socket, Peer& peer);
  void forget(SocketId socket);

  Streams& streams_;
  std::size_t max_backlog_bytes_;
  std::map<SocketId, Peer> peers_;
  std::map<ConnectionId, SocketId> sockets_;
  std::vector<Arrival> arrivals_;
  std::vector<Input> inputs_;
  std::vector<ConnectionInput> batch_;
  std::vector<SocketId> drained_;
  std::vector<SocketId> written_;  // These have output, or an end to be told of.
  std::vector<SocketId> watched_;  // These are paused, or have sent something in this turn.
};

}  // namespace wt::harness::wasm
