// The supervisor's end of the channel to a shim.
#pragma once

#include <chrono>
#include <deque>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <variant>

#include "harness/host/system/linux/descriptor.h"
#include "harness/process/shim/protocol.h"
#include "sim/kernel/time.h"

namespace wt::harness::process {

// The index of an alternative is its ShimKind.
#define WT_SHIM_ALTERNATIVE(Body) , Body
using MessageBody = std::variant<std::monostate WT_SHIM_MESSAGES(WT_SHIM_ALTERNATIVE)>;

struct Message {
  template <class Body>
  const Body* as() const {
    return std::get_if<Body>(&body);
  }
  std::string_view body_bytes() const;

  MessageBody body{};
  std::string payload{};
};

class Transcript;

class Channel {
 public:
  // Returns the other end. receive() throws a Problem after a silence of `patience_ns` in real time, unless
  // that is 0. It also calls `watch` a few times each second, which may throw one.
  Descriptor open(DurationNs patience_ns, std::function<void()> watch);
  void set_watch(std::function<void()> watch) { watch_ = std::move(watch); }
  void queue(const Message& message);
  // Sends it after all that is queued, with the descriptor if there is one.
  void send(const Message& message, int descriptor = -1);
  // Returns nothing once the process has ended.
  std::optional<Message> receive();

  // From now on the transcript gets all messages. While it is replayed, it takes the place of the socket.
  void set_transcript(Transcript* transcript) { transcript_ = transcript; }
  // Asks the instance to freeze, and returns the way to it if it has. This channel must then be opened again.
  std::optional<Channel> freeze();
  // Tells a fork of a frozen instance the run's folder, and waits until it has its files and their locks.
  void move_to(std::string folder);
  // Waits until the instance has written its coverage, after which it must be killed.
  void save_coverage();
  // These have arrived during freeze(), and receive() returns them first.
  std::deque<Message>& backlog() { return backlog_; }

 private:
  std::optional<Message> read_message();
  bool fill(std::size_t size_bytes);

  Descriptor socket_;
  Transcript* transcript_ = nullptr;
  std::deque<Message> backlog_;
  DurationNs patience_ns_ = 0;
  std::function<void()> watch_;
  std::chrono::steady_clock::time_point next_watch_{};
  std::string outgoing_;
  std::string incoming_;
};

// Returns one end of a new pair of sockets, and puts the other into `other`.
Descriptor open_socket_pair(Descriptor& other);

}  // namespace wt::harness::process
