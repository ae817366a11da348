// The producer: queues for each partition, batches, retries, idempotence and delivery reports.
#pragma once

#include <list>
#include <map>
#include <memory>

#include "harness/frozen/rdkafka/client.h"
#include "harness/frozen/rdkafka/producer_id.h"
#include "harness/frozen/rdkafka/transactions.h"
#include "sim/kafka/wire/messages/produce.h"

namespace wt::rdkafka {

class Producer {
 public:
  explicit Producer(Client& client);

  // Returns the error with which every message is refused at present.
  Code refusal() const;
  bool has_room(std::size_t value_bytes) const;
  // Takes the message unless it returns an error.
  Code enqueue(std::unique_ptr<Message>& message);
  void purge(bool queued, bool in_flight);
  void begin_flush();
  void end_flush() { --flushes_; }

  const Backlog& backlog() const noexcept { return *backlog_; }
  bool has_requests() const noexcept { return !batches_.empty(); }
  ProducerId& id() noexcept { return id_; }
  // It is null without a transactional.id.
  Transactions* transactions() const noexcept { return transactions_.get(); }
  std::string unfinished_work() const;
  void work();

 private:
  struct Outbox {
    Topic* topic = nullptr;
    std::int32_t partition = 0;
    Messages queue;
    std::size_t unanswered = 0;  // It counts the messages in batches.
    // Only an idempotent producer uses the rest.
    ProducerId::Value id;
    bool drains = false;  // After an error, nothing is sent until all responses have come.
    std::int32_t next_sequence = 0;
    std::int32_t next_acknowledged = 0;
    std::int32_t next_answered = 0;
  };
  struct Batch {
    Outbox* outbox = nullptr;
    Messages messages;
    std::int32_t broker = -1;
    std::int32_t first_sequence = -1;
    bool is_sent = false;
  };
  // What follows from the response to a batch.
  struct Verdict {
    Code code = kOk;
    bool retries = false;
    bool counts_retry = true;
    rd_kafka_msg_status_t status = RD_KAFKA_MSG_STATUS_NOT_PERSISTED;
  };
  using BatchPtr = std::shared_ptr<Batch>;

  // producer.cc
  Code route(std::unique_ptr<Message>& message);
  std::int32_t choose_partition(const Message& message);
  void route_waiting_messages();
  void report(Messages messages, Code code);
  std::size_t expire(Messages& messages);
  void serve(Outbox& outbox);
  bool may_send(Outbox& outbox);
  std::size_t ready_batch_size(const Outbox& outbox);
  BatchPtr take_batch(Outbox& outbox, std::size_t size, std::int32_t broker);
  void send_built_batches();
  void send(const BatchPtr& batch, Connection& connection);

  // producer_responses.cc
  void complete(const BatchPtr& batch, Code code, const kafka::ProduceResponse& response);
  Verdict judge(const Batch& batch, Code code) const;
  void judge_sequence(const Batch& batch, Verdict& verdict);
  void acknowledge(Outbox& outbox, const Batch& batch);
  void requeue(Outbox& outbox, Batch& batch, const Verdict& verdict);
  void give_up(const Batch& batch, Code code);

  Client& client_;
  const ProducerSettings& settings_;
  const std::shared_ptr<Backlog> backlog_ = std::make_shared<Backlog>();
  std::map<std::string, Messages> waiting_;  // Their topic's partitions are not known yet.
  std::map<PartitionId, Outbox> outboxes_;
  std::list<BatchPtr> batches_;
  ProducerId id_;
  std::unique_ptr<Transactions> transactions_;
  std::uint64_t next_number_ = 0;
  int flushes_ = 0;
};

}  // namespace wt::rdkafka
