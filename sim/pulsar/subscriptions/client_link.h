// A client's connection as topics and subscriptions see it: somewhere to send frames to.
#pragma once

#include <cstdint>
#include <string>

#include "sim/formats/slice.h"
#include "sim/kernel/task.h"
#include "sim/pulsar/wire/frame.h"

namespace wt::pulsar {

class ClientLink {
 public:
  virtual ~ClientLink() = default;
  // Dropped when the connection is gone.
  virtual void send(SliceList frames) = 0;
  // True: the client lags behind. It gets no more messages, and its consumers are woken when there is room.
  virtual bool congested() = 0;
  virtual std::uint64_t connection_id() const = 0;
  // True: a frame that is sent now waits behind a response on which a rule acts.
  virtual bool holds_frames() const = 0;
  virtual std::int32_t protocol_version() const = 0;
  // Pings the client, and returns once it has responded or its connection has ended.
  virtual Task<void> check_liveness() { co_return; }
  // Some clients end the connection when they are told that a topic has ended.
  virtual bool understands_end_of_topic() const { return false; }
  // Some clients never acknowledge a batch whose acknowledgement set leaves messages out.
  virtual bool counts_left_out() const { return true; }
  // Permissions can change while a client is connected.
  virtual bool may_produce(std::string_view /*topic*/) const { return true; }
  virtual bool may_consume(std::string_view /*topic*/, std::string_view /*subscription*/) const {
    return true;
  }
  // What administrators are shown of the client.
  virtual std::string address() const { return {}; }
  virtual std::string client_version() const { return {}; }
  virtual bool supports_partial_producer() const { return false; }
};

template <class T>
void send_command(ClientLink& link, const T& command) {
  SliceList frames;
  append_frame(frames, command);
  link.send(std::move(frames));
}

// In commands that a broker sends on its own account.
inline constexpr std::uint64_t kNoRequest = ~std::uint64_t{0};

}  // namespace wt::pulsar
