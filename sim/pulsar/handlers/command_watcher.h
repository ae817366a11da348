// Sees the commands of Pulsar clients and everything that brokers send to them, and changes nothing.
#pragma once

#include <cstdint>

#include "sim/formats/slice.h"
#include "sim/pulsar/wire/frame.h"

namespace wt::pulsar {

struct CommandSubject;

class CommandWatcher {
 public:
  virtual ~CommandWatcher() = default;
  // The command has arrived, and no rule has seen it yet.
  virtual void on_command(const CommandSubject& subject, const Frame& frame) = 0;
  // One whole frame leaves the broker.
  virtual void on_sent(std::int32_t broker, std::uint64_t connection, const SliceList& frame) = 0;
};

}  // namespace wt::pulsar
