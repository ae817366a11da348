// A broker's side of the activation barrier, which every new broker process passes before it may lead.
//
// The broker validates its configuration, reaches the stores, registers, and asks to stay fenced until it has
// read an ACTIVE record with its own capabilities. sim/controller/activation.h has the controller's side.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "sim/broker/broker.h"
#include "sim/kernel/sync.h"

namespace wt::broker {

class Barrier final : public ProcessPart {
 public:
  // The broker must not be started yet.
  Barrier(Broker& broker, Calls& calls, const BrokerOptions& options, bool has_local_log);

  void start();
  // Reads the record again at once, because a new controller does not know that this broker is waiting.
  void reconnect() { woken_.notify_all(); }

  // It is "validating", "connecting", "registering", "waiting", "verified", "ready" or "refused".
  std::string_view step() const noexcept { return step_; }
  // Returns why the broker does not get further, or an empty string if no reason is known.
  std::string reason() const;

 private:
  Task<void> run();
  Task<Status> connect();
  Task<bool> reaches(NodeId node);
  Task<bool> verify();
  Task<void> await_activation();
  FaultRules::PointAwaiter at(const FaultPoint& point) const;
  CallOptions call_to(NodeId node, const FaultPoint* point) const;

  Broker& broker_;
  Process& process_;
  Calls& calls_;
  stream::StorageOptions storage_;
  controller::FollowerOptions follower_;
  bool has_local_log_;
  std::string_view step_ = "validating";
  std::string reason_;
  WaitQueue woken_;
};

}  // namespace wt::broker
