// The campaign's end of the channel to a shim.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "harness/process/protocol.h"
#include "harness/skip/descriptor.h"
#include "sim/kernel/time.h"

namespace wt::harness::process {

using skip::Descriptor;

struct Message {
  ShimKind kind = shim_resume;
  std::int64_t a = 0;
  std::int64_t b = 0;
  std::string payload{};
};

class Channel {
 public:
  // Returns the other end. receive() throws a Problem after so much real time, unless that is 0.
  Descriptor open(DurationNs patience_ns);
  void set_patience(DurationNs patience_ns);
  void queue(const Message& message);
  // Sends it after all that is queued, with the descriptor if there is one.
  void send(const Message& message, int descriptor = -1);
  // Returns nothing once the process has ended.
  std::optional<Message> receive();

 private:
  bool fill(std::size_t size_bytes);

  Descriptor socket_;
  int patience_ms_ = -1;
  std::string outgoing_;
  std::string incoming_;
};

// Returns one end of a new pair of sockets, and puts the other into `other`.
Descriptor open_socket_pair(Descriptor& other);

}  // namespace wt::harness::process
