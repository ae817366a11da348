#include "sim/clients/pulsar_connection.h"

#include <algorithm>
#include <limits>
#include <utility>

#include "sim/pulsar/wire/commands_connect.h"
#include "sim/pulsar/wire/commands_lookup.h"

namespace wt::clients {

using pulsar::CommandType;
using pulsar::Frame;

namespace {

constexpr std::int64_t kAnyFrame_bytes = std::numeric_limits<std::int32_t>::max();
constexpr std::int32_t kProtocolVersion = 21;
// A broker that is there sends a PING every 30 s.
constexpr DurationNs kLongestSilence_ns = kMinute_ns;

}  // namespace

PulsarConnection::PulsarConnection(Process& process, Streams& streams, NodeId from)
    : process_(process), streams_(streams), from_(from), frames_(kAnyFrame_bytes) {}

Task<Frame> PulsarConnection::open(NodeId to, DurationNs timeout_ns) {
  Frame told;
  if (to == 0) co_return told;
  if (peer() == to) {
    told.type = static_cast<std::int32_t>(CommandType::connected);
    co_return told;
  }
  close();
  StatusOr<ByteStream> stream = co_await streams_.connect(process_, from_, to, timeout_ns, Service::pulsar);
  if (!stream.ok()) co_return told;
  stream_ = std::move(*stream);
  peer_ = to;
  frames_ = FrameBuffer(kAnyFrame_bytes);
  pulsar::CommandConnect hello;
  hello.client_version =
      "Pulsar-Java-like-Wavetank";  // brokers count permits as the client of that name does
  hello.protocol_version = kProtocolVersion;
  send(hello);
  told = co_await answer(CommandType::connected, timeout_ns);
  co_return told;
}

Task<bool> PulsarConnection::open_at_owner(NodeId any, std::string topic,
                                           std::function<NodeId(const std::string&)> node_at,
                                           DurationNs timeout_ns) {
  co_await open(any, timeout_ns);
  if (peer() == 0) co_return false;
  pulsar::CommandLookupTopic lookup;
  lookup.topic = std::move(topic);
  send(lookup);
  const Frame frame = co_await answer(CommandType::lookup_response, timeout_ns);
  const auto found = command_in<pulsar::CommandLookupTopicResponse>(frame);
  if (!found || found->error) co_return false;
  const NodeId owner =
      node_at(found->broker_service_url.value_or(found->broker_service_url_tls.value_or("")));
  co_await open(owner, timeout_ns);
  co_return owner != 0 && peer() == owner;
}

void PulsarConnection::give_up(void* connection, std::uint64_t) {
  static_cast<PulsarConnection*>(connection)->close();
}

Task<Frame> PulsarConnection::next(TimeNs deadline_ns) {
  while (stream_) {
    const FrameBuffer::State state = frames_.state();
    if (state == FrameBuffer::State::bad_length) break;
    if (state == FrameBuffer::State::ready) {
      StatusOr<Frame> frame = pulsar::parse_frame(frames_.pop());
      if (!frame.ok()) break;
      if (static_cast<CommandType>(frame->type) != CommandType::ping) co_return std::move(*frame);
      send(pulsar::CommandPong());
      continue;
    }
    const TimeNs silent_ns = saturating_add(process_.now(), kLongestSilence_ns);
    const TimerKind kind = silent_ns < deadline_ns ? TimerKind::silence : TimerKind::protocol;
    EventId timer =
        process_.schedule_at(std::clamp(deadline_ns, process_.now(), silent_ns), kind, &give_up, this);
    StatusOr<Slice> bytes = co_await stream_.read(process_);
    process_.cancel(timer);
    if (!bytes.ok() || bytes->empty()) break;
    frames_.feed(std::move(*bytes));
  }
  close();
  Frame none;
  co_return none;
}

Task<Frame> PulsarConnection::answer(CommandType type, DurationNs timeout_ns) {
  const TimeNs deadline_ns = saturating_add(process_.now(), timeout_ns);
  for (;;) {
    Frame frame = co_await next(deadline_ns);
    const auto told = static_cast<CommandType>(frame.type);
    if (frame.type == 0 || told == type || told == CommandType::error) co_return frame;
  }
}

}  // namespace wt::clients
