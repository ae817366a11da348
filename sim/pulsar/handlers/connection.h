// One connection of a Pulsar client.
//
// Frames are taken in their order, by one task. What must keep its order (messages, permits,
// acknowledgements) happens in that task without a pause; what may wait for others (a new producer or
// consumer, a seek) gets a task of its own, so that nothing else on the connection waits along.
// So does a command that a rule postpones, with the later ones of its producer or consumer.
#pragma once

#include <deque>
#include <map>
#include <memory>

#include "sim/network/frame_buffer.h"
#include "sim/pulsar/handlers/outcomes.h"
#include "sim/pulsar/handlers/response_faults.h"
#include "sim/pulsar/handlers/server.h"
#include "sim/pulsar/wire/commands_connect.h"
#include "sim/pulsar/wire/commands_lookup.h"
#include "sim/pulsar/wire/commands_schema.h"

namespace wt::pulsar {

class Connection final : public ClientLink, public std::enable_shared_from_this<Connection> {
 public:
  Connection(PulsarServer& server, ByteStream stream, std::string listener);

  // Until the client goes or sends what is no command.
  Task<void> serve();

  void send(SliceList frames) override;
  bool congested() override;
  std::uint64_t connection_id() const override { return stream_.id(); }
  bool holds_frames() const override;
  Task<void> check_liveness() override;
  std::int32_t protocol_version() const override { return protocol_version_; }
  bool understands_end_of_topic() const override;
  bool may_produce(std::string_view topic) const override { return may("produce", topic); }
  bool may_consume(std::string_view topic, std::string_view subscription) const override;
  std::string address() const override;
  bool counts_left_out() const override { return client_version_.starts_with("Pulsar-Java"); }
  std::string client_version() const override { return client_version_; }
  bool supports_partial_producer() const override { return supports_partial_producer_; }

 private:
  // False: the connection ends.
  using Handler = bool (Connection::*)(const Frame& frame);
  static Handler find_handler(std::int32_t type);

  // Producers and consumers have their key from the first moment on: while one is being opened its client may
  // give it up, and begin another one under the same id.
  struct Publisher {
    std::uint64_t key = 0;
    TopicPtr topic;  // null while it is being opened
    std::shared_ptr<Producer> producer;
    std::shared_ptr<const Publisher>
        former;  // while it is being opened: of the same id, closed by the broker
  };
  struct Receiver {
    std::uint64_t key = 0;
    TopicPtr topic;
    std::shared_ptr<Subscription> subscription;  // null while it is being opened
    std::shared_ptr<Consumer> consumer;
  };

  // A command on its way through its two fault points.
  struct Arrival {
    enum class Stage : std::uint8_t { queued, received, handled };
    Frame frame;
    CommandSubject subject;
    Stage stage = Stage::queued;
    FaultDecision before;
    FaultDecision after;
    bool may_wait = false;  // The command has left the connection's own task.
  };
  enum class Passage : std::uint8_t { done, postponed, closes };

  // connection_faults.cc
  CommandSubject subject_of(const CommandFields& command) const;
  // Handles a command between its two fault points. False when the connection is to end.
  Task<bool> take_with_rules(const Frame& frame);
  bool needs_rules() const;
  Task<Passage> pass_points(Arrival& arrival);
  Task<void> take_postponed(std::shared_ptr<Connection> self, OrderKey key);
  // Responds with an error instead of handling the command. False when the connection is to end.
  bool reject(const CommandFields& command, std::int32_t error_code);
  void evict_consumers(const CommandFields& command);

  // connection.cc
  bool handle(const Frame& frame);
  void write(SliceList frame);
  Task<bool> next_frame(FrameBuffer& frames);
  Task<bool> take(Slice bytes);
  Task<void> drain(std::shared_ptr<Connection> self);
  Task<bool> until_ready_for_more();
  // Removes the producers and consumers. Until the end, those with postponed commands stay.
  void detach_clients();
  void end();
  void arm_keep_alive();
  static void liveness_event(void* connection, std::uint64_t);
  void end_liveness_check();
  static void keep_alive_event(void* connection, std::uint64_t);
  bool refuse_frame(Label why, std::int64_t detail, std::string_view reason);
  template <class T>
  void answer(const T& command) {
    send_command(*this, command);
  }
  void answer_error(std::uint64_t request_id, const Refusal& refusal);
  void answer_success(std::uint64_t request_id);
  // Of a subscription's record; only its leader can write it.
  void answer_written(std::uint64_t request_id, bool written);
  // Whether the client may "produce" to the topic or "consume" from it.
  bool may(std::string_view action, std::string_view topic) const;
  bool may_list_topics(std::string_view name_space) const;
  bool on_connect(const Frame& frame);
  bool on_ping(const Frame& frame);
  bool on_pong(const Frame& frame);
  bool on_unsupported(const Frame& frame);

  // authentication.cc
  StatusOr<std::string> role_of(std::string_view method, std::string_view shown) const;
  // Returns the role of the client behind a proxy, as its forwarded credentials prove it.
  StatusOr<std::string> original_role_of(const CommandConnect& command) const;
  void arm_token_check(std::string_view token);
  static void token_check_event(void* connection, std::uint64_t);
  bool on_auth_response(const Frame& frame);

  // lookup.cc
  bool on_partitioned_metadata(const Frame& frame);
  bool on_lookup(const Frame& frame);
  bool on_get_topics(const Frame& frame);
  bool on_watch_topics(const Frame& frame);
  bool on_watch_topics_close(const Frame& frame);

  // schema.cc
  using VersionOrRefusal = std::variant<Slice, Refusal>;
  // Such a schema ends the connection, as it does on a real broker.
  static bool has_unknown_type(const std::optional<Schema>& schema);
  bool enforces_schemas(const Topic& topic) const;
  // `schema` is null for a producer without one, whose version is empty.
  Task<VersionOrRefusal> admit_producer_schema(TopicPtr topic, const Schema* schema,
                                               std::string producer_name);
  Task<std::optional<Refusal>> admit_consumer_schema(TopicPtr topic,
                                                     std::shared_ptr<const CommandSubscribe> command);
  // Counts the request in `schema_requests_`, unless it returns a refusal.
  std::optional<Refusal> begin_schema_request(std::string_view topic, bool is_authorized);
  bool on_get_schema(const Frame& frame);
  Task<void> get_schema(std::shared_ptr<Connection> self, std::shared_ptr<const CommandGetSchema> command);
  bool on_get_or_create_schema(const Frame& frame);
  Task<void> get_or_create_schema(std::shared_ptr<Connection> self,
                                  std::shared_ptr<const CommandGetOrCreateSchema> command);

  // producer.cc
  bool on_producer(const Frame& frame);
  Task<TopicOrRefusal> open_topic(std::string name, bool may_create);
  Task<void> open_producer(std::shared_ptr<Connection> self, std::shared_ptr<const CommandProducer> command,
                           std::uint64_t key);
  Task<bool> prepare_subscription(TopicPtr topic, std::shared_ptr<const CommandProducer> command);
  // Why no producer may write to a topic of its format; nothing when one may.
  std::optional<Refusal> judge_format(const Topic& topic);
  static bool is_pending(const Publisher& publisher);
  // `frame` is the CLOSE_PRODUCER that the broker sends.
  void note_closed_producer(const Slice& frame);
  bool was_recently_closed(std::uint64_t producer_id) const;
  bool on_send(const Frame& frame);
  bool on_close_producer(const Frame& frame);
  Task<void> answer_close(std::shared_ptr<Connection> self, TopicPtr topic,
                          std::shared_ptr<Producer> producer, std::uint64_t request_id);
  void answer_send_error(const CommandSend& command, ServerError error, std::string_view why);

  // consumer.cc
  bool on_subscribe(const Frame& frame);
  Task<void> open_consumer(std::shared_ptr<Connection> self, std::shared_ptr<const CommandSubscribe> command,
                           std::uint64_t key);
  Task<std::optional<Refusal>> subscribe(TopicPtr topic, std::shared_ptr<const CommandSubscribe> command,
                                         std::uint64_t key);
  Task<std::int64_t> start_of(TopicPtr topic, std::shared_ptr<const CommandSubscribe> command);
  Task<void> tell_active_soon(std::shared_ptr<Connection> self, std::shared_ptr<Subscription> subscription);
  bool is_wanted(std::uint64_t consumer_id, std::uint64_t key) const;
  bool on_flow(const Frame& frame);
  bool on_ack(const Frame& frame);

  Task<void> answer_ack(std::shared_ptr<Connection> self, std::shared_ptr<const Receiver> receiver,
                        std::uint64_t request_id);
  bool on_redeliver(const Frame& frame);
  bool on_close_consumer(const Frame& frame);
  bool on_unsubscribe(const Frame& frame);
  Task<void> unsubscribe(std::shared_ptr<Connection> self, std::shared_ptr<const CommandUnsubscribe> command);
  bool on_seek(const Frame& frame);
  Task<void> seek(std::shared_ptr<Connection> self, std::shared_ptr<const CommandSeek> command);
  bool on_consumer_stats(const Frame& frame);
  bool on_get_last_message_id(const Frame& frame);
  Task<void> answer_last_id(std::shared_ptr<Connection> self,
                            std::shared_ptr<const CommandGetLastMessageId> command);
  void drop_consumer(std::uint64_t id);
  // Null when there is no such consumer, or the broker has closed it.
  Receiver* receiver(std::uint64_t consumer_id);

  PulsarServer& server_;
  Process& process_;
  ByteStream stream_;
  std::string listener_;
  bool connected_ = false;
  bool ended_ = false;
  bool has_refused_ = false;  // The client has been told why its connection ends.
  std::int32_t protocol_version_ = 0;
  std::string client_version_;
  bool supports_partial_producer_ = false;
  std::string role_;
  std::string original_role_;     // A proxy acts for this role. It is empty for any other client.
  bool checks_original_ = false;  // The token that has to be renewed is that of the original role.
  TimeNs connected_ns_ = 0;
  bool supports_auth_refresh_ = false;
  bool challenged_ = false;  // The client was asked for a new token and has not sent one yet.
  EventId token_check_;
  std::map<std::uint64_t, Publisher> publishers_;
  std::map<std::uint64_t, TimeNs> recently_closed_;  // When the broker last closed each producer.
  std::map<std::uint64_t, Receiver> receivers_;
  std::size_t schema_requests_ = 0;  // So many have no response yet.
  TopicPtr full_topic_;              // that the last message found without room

  CommandOutcomes outcomes_;
  std::shared_ptr<ResponseFaults> response_faults_;    // It is null until a command meets an armed rule.
  std::map<OrderKey, std::deque<Arrival>> postponed_;  // Each has a task that handles it.
  std::size_t postponed_bytes_ = 0;
  std::uint64_t last_serial_ = 0;
  WaitQueue postponed_done_{process_};
  bool draining_ = false;
  WaitQueue drained_;
  bool pinged_ = false;  // and nothing was heard since
  EventId keep_alive_;
  EventId liveness_check_;  // It is set while others wait for a sign of life from this client.
  WaitQueue liveness_known_{process_};
};

}  // namespace wt::pulsar
