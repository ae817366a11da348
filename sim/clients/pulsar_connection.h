// One Pulsar connection from inside the simulation: commands out, frames in.
#pragma once

#include <functional>
#include <optional>
#include <string>

#include "sim/formats/schema/protobuf.h"
#include "sim/kernel/process.h"
#include "sim/network/byte_stream.h"
#include "sim/network/frame_buffer.h"
#include "sim/pulsar/wire/frame.h"

namespace wt::clients {

// The command of a frame; nothing when it is another one.
template <class Command>
std::optional<Command> command_in(const pulsar::Frame& frame) {
  const pulsar::CommandInfo* const info = pulsar::find_command(frame.type);
  if (info == nullptr || info->table != &Command::kTable) return std::nullopt;
  Command command;
  if (!protobuf::decode_into(Command::kTable, &command, frame.command).ok()) return std::nullopt;
  return command;
}

class PulsarConnection {
 public:
  PulsarConnection(Process& process, Streams& streams, NodeId from);
  PulsarConnection(const PulsarConnection&) = delete;
  PulsarConnection& operator=(const PulsarConnection&) = delete;

  // Connects and shakes hands, unless it is connected to that node. The broker's refusal comes as a frame,
  // like its welcome; one without a type says that nobody has answered.
  Task<pulsar::Frame> open(NodeId to, DurationNs timeout_ns);
  // Asks the broker at `any` for the owner of the topic, and connects to that. `node_at` resolves its URL.
  Task<bool> open_at_owner(NodeId any, std::string topic, std::function<NodeId(const std::string&)> node_at,
                           DurationNs timeout_ns);
  // 0: it is closed.
  NodeId peer() const noexcept { return stream_ ? peer_ : 0; }
  void close() { stream_.close(); }

  void write(SliceList frames) { stream_.write(std::move(frames)); }
  template <class Command>
  void send(const Command& command) {
    SliceList frames;
    pulsar::append_frame(frames, command);
    write(std::move(frames));
  }
  // The next frame that is no PING. One without a type: the connection has ended, or is ended because the
  // deadline has come or the broker has fallen silent.
  Task<pulsar::Frame> next(TimeNs deadline_ns);
  // … the next one of that type, or an ERROR.
  Task<pulsar::Frame> answer(pulsar::CommandType type, DurationNs timeout_ns);

 private:
  static void give_up(void* connection, std::uint64_t);

  Process& process_;
  Streams& streams_;
  NodeId from_;
  NodeId peer_ = 0;
  ByteStream stream_;
  FrameBuffer frames_;
};

}  // namespace wt::clients
