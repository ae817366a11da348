// A Pulsar client outside the simulation, whose every command a test decides.
#pragma once

#include <string>
#include <utility>
#include <vector>

#include "sim/formats/crc32c.h"
#include "sim/network/frame_buffer.h"
#include "sim/pulsar/wire/commands_connect.h"
#include "sim/pulsar/wire/commands_consume.h"
#include "sim/pulsar/wire/commands_publish.h"
#include "sim/traffic/pulsar_commands.h"
#include "tests/unit/traffic/wire_client.h"

namespace wt::harness::wire_test {

inline void delay_next(WireRig& rig, const std::string& command, const std::string& point, int delay_ms) {
  rig.run("add_rule", absl::StrCat(R"("once":true,"action":"delay","command":")", command,
                                   R"(","point":"pulsar.command.)", point, R"(","delay_ms":)", delay_ms));
}

// It connects to the leader of a topic with one partition, and has one producer or one consumer there.
class PulsarWire {
 public:
  struct Message {
    std::string value;
    pulsar::MessageId id;
  };

  PulsarWire(WireRig& rig, const std::string& topic)
      : rig_(rig), topic_("persistent://public/default/" + topic + "-partition-0") {
    cluster::Cluster& cluster = rig.simulated.cluster();
    id_ =
        cluster.streams()
            .external_connect(cluster.outside_node(), cluster.broker_node(rig.leader(topic)), Service::pulsar)
            .value();
    pulsar::CommandConnect hello;
    hello.client_version = "test";
    hello.protocol_version = 19;
    say(hello);
  }

  void subscribe(const std::string& subscription, const std::string& name) {
    pulsar::CommandSubscribe command{topic_, subscription, pulsar::SubscriptionType::shared, 1, 1, name};
    command.initial_position = pulsar::InitialPosition::earliest;
    say(command);
  }
  void allow(std::uint32_t messages) {
    pulsar::CommandFlow flow;
    flow.consumer_id = 1;
    flow.message_permits = messages;
    say(flow);
  }
  void acknowledge(const Message& message) {
    pulsar::CommandAck ack;
    ack.consumer_id = 1;
    ack.message_id.push_back(message.id);
    say(ack);
  }
  void produce(const std::string& value) {
    if (sequence_ == 0) {
      pulsar::CommandProducer command;
      command.topic = topic_;
      command.producer_id = command.request_id = 1;
      say(command);
    }
    formats::MessageMetadata metadata;
    metadata.producer_name = "shop";
    metadata.publish_time = static_cast<std::uint64_t>(to_ms(rig_.simulated.kernel().now()));
    pulsar::CommandSend command;
    command.producer_id = 1;
    command.sequence_id = metadata.sequence_id = sequence_++;
    const Slice entry = formats::make_pulsar_payload(metadata, Slice::copy_of(value));
    SliceList frames;
    pulsar::append_message_frame(frames, pulsar::CommandType::send, pulsar::CommandSend::kTable, &command,
                                 formats::crc32c(entry.bytes()), entry);
    write(frames);
  }
  // Returns the messages that have come since the last call.
  std::vector<Message> take() {
    for (const Slice& bytes : streams().external_take(id_).bytes) frames_.feed(bytes);
    std::vector<Message> messages;
    while (frames_.state() == FrameBuffer::State::ready) {
      const pulsar::Frame frame = pulsar::parse_frame(frames_.pop()).value();
      if (wt::traffic::command_in<pulsar::CommandPing>(frame)) say(pulsar::CommandPong());
      if (const auto outcome = wt::traffic::outcome_in(frame)) receipts += outcome->error ? 0 : 1;
      const auto message = wt::traffic::command_in<pulsar::CommandMessage>(frame);
      if (!message) continue;
      for (const auto& [index, record] :
           wt::traffic::messages_in(wt::traffic::entry_in(frame.message).value(), {}))
        messages.push_back({record.value.value(), message->message_id});
    }
    return messages;
  }
  // The broker still handles what has arrived.
  void leave() {
    streams().external_shutdown_write(id_);
    rig_.pass_ms(10);
  }

  int receipts = 0;  // They are counted by take().

 private:
  Streams& streams() { return rig_.simulated.streams(); }
  template <class Command>
  void say(const Command& command) {
    SliceList frames;
    pulsar::append_frame(frames, command);
    write(frames);
  }
  void write(const SliceList& frames) {
    streams().external_write(id_, flatten(frames));
    rig_.pass_ms(100);
  }

  WireRig& rig_;
  std::string topic_;
  ConnectionId id_ = 0;
  FrameBuffer frames_{1U << 20U};
  std::uint64_t sequence_ = 0;
};

}  // namespace wt::harness::wire_test
