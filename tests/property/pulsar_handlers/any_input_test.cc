// Clients that say anything, in any order: commands that mean something, commands that mean nothing, damaged
// bytes. They get an answer, an error or a closed connection; others notice nothing.
#include <limits>

#include "sim/controller/policies.h"
#include "sim/formats/schema/schema_random.h"
#include "tests/catch.h"
#include "tests/property/seeds.h"
#include "tests/unit/pulsar_handlers/pulsar_sim.h"

namespace wt::pulsar {
namespace {

using test::PulsarSim;

class Chatter {
 public:
  Chatter(PulsarSim& sim, std::uint64_t seed) : sim_(sim), state_(seed * 0x9E3779B97F4A7C15ULL + 1) {}

  std::uint64_t below(std::uint64_t limit) {
    state_ = state_ * 6364136223846793005ULL + 1442695040888963407ULL;
    return (state_ >> 33) % limit;
  }

  // Producers of a newcomer: who sends without one loses the connection.
  Slice producers() {
    SliceList frames;
    for (std::uint64_t id = 0; id < 3; ++id) {
      CommandProducer command;
      command.topic = "persistent://public/default/a";
      command.producer_id = id;
      append_frame(frames, command);
    }
    return flatten(frames);
  }

  // One frame, damaged now and then.
  Slice frame() {
    SliceList frames;
    if (below(12) == 0) {
      any_command(frames);
    } else {
      sensible_command(frames);
    }
    std::string bytes(flatten(frames).text());
    if (below(60) == 0) {
      char& byte = bytes[below(bytes.size())];
      byte = static_cast<char>(byte ^ (1 << below(8)));
    }
    return Slice::copy_of(bytes);
  }

 private:
  std::string topic() {
    static constexpr const char* kTopics[] = {"a", "b", "parted", "parted-partition-0", "parted-partition-7",
                                              "é"};
    const std::string domain = below(8) == 0 ? "non-persistent" : "persistent";
    return domain + "://public/default/" + std::string(kTopics[below(std::size(kTopics))]);
  }
  // Of a message that there is, one that there may be some day, and the ends of the log.
  MessageId position() {
    static constexpr std::uint64_t kNumbers[] = {0, 1, 2, 3, 100, ~std::uint64_t{0}, ~std::uint64_t{0} >> 1};
    MessageId id;
    id.ledger_id = kNumbers[below(std::size(kNumbers))];
    id.entry_id = kNumbers[below(std::size(kNumbers))];
    id.batch_index = static_cast<std::int32_t>(below(3)) - 1;
    for (std::uint64_t words = below(3); words > 0; --words)
      id.ack_set.push_back(static_cast<std::int64_t>(below(8)) - 1);
    if (below(2) == 0) id.batch_size = static_cast<std::int32_t>(below(5)) - 1;
    return id;
  }

  void any_command(SliceList& out) {
    const CommandInfo& command = all_commands()[below(all_commands().size())];
    schema::AnyMessage message(*command.table);
    schema::randomize(*command.table, message.object(), 0, false, below(1'000'000));
    append_frame(out, command.type, *command.table, message.object());
  }

  void sensible_command(SliceList& out) {
    switch (below(12)) {
      case 0:
      case 1:
        return subscribe(out);
      case 2:
        return produce(out);
      case 3:
      case 4:
        return send(out);
      case 5:
        return about_consumer<CommandFlow>(out, [&](auto& c) { c.message_permits = 10 + below(90); });
      case 6:
        return about_consumer<CommandAck>(out, [&](auto& c) {
          c.ack_type = static_cast<AckType>(below(2));
          for (std::uint64_t count = below(3); count > 0; --count) c.message_id.push_back(position());
          if (below(2) == 0) c.request_id = below(1000);
        });
      case 7:
        return about_consumer<CommandSeek>(out, [&](auto& c) {
          if (below(3) > 0) c.message_id = position();
          if (below(3) == 0) c.message_publish_time = below(2) == 0 ? 0 : ~std::uint64_t{0};
        });
      case 8:
        return about_consumer<CommandRedeliverUnacknowledgedMessages>(out, [&](auto& c) {
          for (std::uint64_t count = below(3); count > 0; --count) c.message_ids.push_back(position());
        });
      case 9:
        return about_consumer<CommandUnsubscribe>(out, [&](auto& c) { c.force = below(2) == 0; });
      case 10:
        return about_consumer<CommandGetLastMessageId>(out, [](auto&) {});
      default:
        return about_consumer<CommandCloseConsumer>(out, [](auto&) {});
    }
  }

  template <class Command, class Fill>
  void about_consumer(SliceList& out, Fill&& fill) {
    Command command;
    command.consumer_id = below(3);
    fill(command);
    append_frame(out, command);
  }

  void subscribe(SliceList& out) {
    CommandSubscribe command;
    command.topic = topic();
    command.subscription = below(2) == 0 ? "s" : "t";
    command.sub_type = static_cast<SubscriptionType>(below(4));
    command.consumer_id = below(3);
    command.request_id = below(1000);
    command.durable = below(4) > 0;
    command.initial_position = static_cast<InitialPosition>(below(2));
    if (below(3) == 0) command.start_message_id = position();
    if (below(4) == 0) command.start_message_rollback_duration_sec = ~std::uint64_t{0} >> below(64);
    if (below(2) == 0) {
      KeySharedMeta& keys = command.key_shared_meta.emplace();
      keys.key_shared_mode = static_cast<KeySharedMode>(below(2));
      IntRange& range = keys.hash_ranges.emplace_back();
      range.start = static_cast<std::int32_t>(below(70'000)) - 1;
      range.end = static_cast<std::int32_t>(below(70'000));
    }
    append_frame(out, command);
  }

  void produce(SliceList& out) {
    CommandProducer command;
    command.topic = topic();
    command.producer_id = below(3);
    command.request_id = below(1000);
    if (below(2) == 0) command.producer_name = "p" + std::to_string(below(3));
    command.producer_access_mode = static_cast<AccessMode>(below(4));
    if (below(3) == 0) command.topic_epoch = below(3);
    if (below(4) == 0) command.initial_subscription_name = "s";
    append_frame(out, command);
  }

  void send(SliceList& out) {
    formats::MessageMetadata metadata;
    if (below(3) == 0)
      schema::randomize(formats::MessageMetadata::kTable, &metadata, 0, false, below(1'000'000));
    if (below(4) == 0)
      metadata.deliver_at_time =
          below(2) == 0 ? std::numeric_limits<std::int64_t>::max() : to_ms(sim_.cluster.kernel().now()) + 500;
    const Slice entry = formats::make_pulsar_payload(metadata, Slice::copy_of("payload"));
    CommandSend command;
    command.producer_id = below(3);
    command.sequence_id = below(100);
    append_message_frame(out, CommandType::send, CommandSend::kTable, &command,
                         formats::crc32c(entry.bytes()), entry);
  }

  PulsarSim& sim_;
  std::uint64_t state_;
};

// So that what clients say of their sequence ids means something.
Task<void> deduplicate(broker::Broker* broker) {
  controller::AlterPolicies request;
  request.resource = controller::namespace_resource("public/default");
  request.changes["deduplication"] = "true";
  const auto answer = co_await broker->follower().ask(request, kSecond_ns);
  CHECK(answer.ok());
}

// How many commands of each type came.
void count_answers(PulsarSim::Connection& from, std::map<std::int32_t, int>& answers) {
  while (from.frames.state() == FrameBuffer::State::ready) {
    const auto frame = parse_frame(from.frames.pop());
    REQUIRE(frame.ok());
    ++answers[frame->type];
  }
}

TEST_CASE("whatever clients say, the others are served") {
  std::map<std::int32_t, int> answers;
  for (const std::uint64_t seed : wt::test::drawn_seeds(20)) {
    INFO("seed " << seed);
    PulsarSim sim;
    sim.create_topic("parted", 2);
    if (seed % 2 == 0) sim.cluster.broker(1)->process().spawn(deduplicate(sim.cluster.broker(1)));
    Chatter chatter(sim, seed);
    std::vector<PulsarSim::Connection> clients;
    clients.reserve(4);
    const auto newcomer = [&](std::int32_t broker) {
      PulsarSim::Connection client = sim.client(broker);
      sim.send_bytes(client, chatter.producers());
      sim.run(kMillisecond_ns);
      return client;
    };
    for (int i = 0; i < 4; ++i) clients.push_back(newcomer(1));
    for (int i = 0; i < 1'000; ++i) {
      PulsarSim::Connection& one = clients[chatter.below(clients.size())];
      sim.take(one);
      count_answers(one, answers);
      if (one.closed) one = newcomer(1 + static_cast<std::int32_t>(chatter.below(3)));
      sim.send_bytes(one, chatter.frame());
      if (chatter.below(3) == 0) sim.run(static_cast<DurationNs>(chatter.below(100)) * kMillisecond_ns);
    }
    sim.run(2 * kSecond_ns);
    REQUIRE(sim.finding().empty());
    auto quiet = sim.client(1);
    REQUIRE(sim.produce_to(quiet, "quiet"));
    REQUIRE(sim.publish(quiet, "heard", 0));
    REQUIRE(sim.subscribe(quiet, sim.subscription("quiet", "s")));
    REQUIRE(sim.next_message(quiet) == "heard");
  }
  // What they say means something: all that a broker does has been done.
  for (const CommandType type :
       {CommandType::success, CommandType::producer_success, CommandType::send_receipt, CommandType::message,
        CommandType::ack_response, CommandType::error, CommandType::close_consumer,
        CommandType::active_consumer_change}) {
    INFO(find_command(static_cast<std::int32_t>(type))->name);
    CHECK(answers[static_cast<std::int32_t>(type)] > 10);
  }
}

}  // namespace
}  // namespace wt::pulsar
