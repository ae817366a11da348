// A Pulsar consumer inside the simulation, of any type of subscription.
//
// Brokers push messages into its queue as far as its permits go; `poll` takes them out. What it has taken it
// holds until it acknowledges that, with a receipt and also inside batches, or asks for it again.
//
// The broker returns what an aborted transaction has acknowledged one by one. After a cumulative or a failed
// acknowledgement it does not, so then the consumer asks for those messages, as an application must.
#pragma once

#include <deque>
#include <map>

#include "sim/clients/history.h"
#include "sim/clients/kafka_consumer.h"
#include "sim/clients/pulsar_client.h"
#include "sim/pulsar/wire/commands_consume.h"
#include "sim/pulsar/wire/commands_schema.h"

namespace wt::clients {

struct PulsarConsumerOptions {
  PulsarOptions common;
  std::string subscription;
  pulsar::SubscriptionType type = pulsar::SubscriptionType::exclusive;
  pulsar::InitialPosition initial_position = pulsar::InitialPosition::earliest;
  std::uint32_t receiver_queue_size = 1000;  // for each partition
  bool read_compacted = false;

  bool shares() const noexcept {
    return type == pulsar::SubscriptionType::shared || type == pulsar::SubscriptionType::key_shared;
  }
};

class PulsarConsumer final : public PulsarClient {
 public:
  // `history` may be null; `self` is the client's place in it.
  PulsarConsumer(Process& process, const Surroundings& surroundings, const PulsarConsumerOptions& options,
                 History* history, std::uint32_t self)
      : PulsarClient(process, surroundings, options.common, history), options_(options), self_(self) {}

  // Waits for `count` messages and takes no more; 0: takes what comes until there is a pause.
  // It fails at a message that the consumer's schema cannot read, and never gets past that message.
  Task<Polled> poll(std::size_t count, DurationNs wait_ns);
  // These mean what it holds with one of the values; without any, all that it holds.
  // `transaction` is the number of the open one in the history, or 0.
  Task<Result> acknowledge(const std::vector<std::string>& values, pulsar::AckType type,
                           std::uint32_t transaction);
  Result acknowledge_negatively(const std::vector<std::string>& values);

 private:
  // As it came once; its messages share it.
  struct Entry {
    pulsar::MessageId id;            // with the messages that are not acknowledged yet
    std::optional<std::string> key;  // by which brokers share entries out
    std::uint64_t attempt = 0;       // of its link
    History::Moment asked = 0;
    std::optional<std::int64_t> schema_version = std::nullopt;
    std::int64_t publish_time_ms = -1;
  };
  struct Message {
    std::shared_ptr<Entry> entry;
    Received record;
    std::size_t delivery = 0;  // in the history
  };
  struct Part {
    std::uint64_t epoch = 0;    // what was sent under an earlier one is thrown away
    std::uint32_t freed = 0;    // permits that the broker has not been given yet
    History::Moment asked = 0;  // when it last subscribed
    std::deque<Message> held;
    std::vector<Message> in_transaction;         // The open transaction acknowledges these.
    bool must_ask_again = false;                 // The broker would not return all of them after an abort.
    std::optional<std::int64_t> awaited_schema;  // The broker has been asked for this version.
  };

  void on_partitions(std::size_t count) override { parts_.resize(count); }
  void ask_for_place(Link& link) override;
  void on_frame(Link& link, const pulsar::Frame& frame) override;
  void on_transaction_end(bool committed) override;
  // These three are in pulsar_consumer_commands.cc.
  Task<Result> send_command(Link& link, const PulsarCommand& command) override;
  Task<Result> ask_last_message_id(Link& link, pulsar::MessageId& out);
  Task<Result> move_subscription(Link& link, const PulsarCommand& command);
  void receive(Link& link, const pulsar::CommandMessage& command, const Slice& message);
  // Returns whether the next message can be read, or nullptr while the broker is asked for its schema.
  const Status* readability_of_next();
  void learn_schema(Link& link, const pulsar::CommandGetSchemaResponse& response);
  void free_permits(Link& link, std::size_t count);
  // How many there were.
  std::size_t clear_queue(const Link& link);
  Received take();
  std::vector<Message> let_go(const Link& link, const std::vector<std::string>& values);
  static std::vector<pulsar::MessageId> strike_out(const std::vector<Message>& messages,
                                                   pulsar::AckType type);
  static std::vector<pulsar::MessageId> name_only(const std::vector<Message>& messages, pulsar::AckType type);
  Task<Result> confirm(Link& link, const std::vector<Message>& messages, pulsar::AckType type);
  Task<Result> confirm_in_transaction(Link& link, const std::vector<Message>& messages, pulsar::AckType type);
  void ask_again(Link& link, const std::vector<Message>& messages);
  static const Message& last_of(const std::vector<Message>& messages);

  PulsarConsumerOptions options_;
  std::uint32_t self_;
  std::vector<Part> parts_;
  std::deque<Message> queue_;
  std::map<std::int64_t, Status> readability_;  // The keys are the schema versions that have been fetched.
  std::uint64_t awaited_ = 0;                   // the request of the last acknowledgement
  std::optional<Result> receipt_;               // of that
};

}  // namespace wt::clients
