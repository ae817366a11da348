// A client with a list of things to do. It does them one after the other and tells what came of each.
//
// A job is one operation, or a program: operations that are repeated, as an application does in its main
// loop. In a program what fails is done anew, with new records, by a new producer when the old one is of no
// use.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "sim/clients/history.h"
#include "sim/clients/kafka_admin.h"
#include "sim/clients/kafka_consumer.h"
#include "sim/clients/kafka_producer.h"
#include "sim/clients/pulsar_consumer.h"
#include "sim/clients/pulsar_producer.h"
#include "sim/clients/raw_pulsar_client.h"

namespace wt::clients {

class ShareConsumer;

// The values are those of the protocol.
enum class ShareAcknowledgement : std::int8_t { gap, accept, release, reject, renew };

struct ShareConsumerOptions {
  std::string group;
  std::vector<std::string> topics;
  // The consumer writes these two into the configs of its group before it joins.
  bool from_start = true;
  bool read_committed = false;
  std::int32_t max_poll_records = 500;
  DurationNs request_timeout_ns = kDefaultRequestTimeout_ns;
};

struct Operation {
  enum class Kind : std::uint8_t {
    initialise,
    send,
    begin_transaction,
    commit_transaction,
    abort_transaction,
    send_offset,
    poll,
    seek,
    commit,
    leave,
    acknowledge,
    negative_acknowledge,
    create_topic,
    delete_topic,
    delete_records,
    request,
    transform,
    pulsar_command,
    pulsar_request,
  };
  Kind kind = Kind::send;
  Outgoing batch;           // send; its topic, partition and values also of others that name them
  std::string group;        // send_offset
  std::int64_t offset = 0;  // seek, send_offset, delete_records
  std::size_t count = 0;    // poll: so many records; 0: all that can be read now
  DurationNs wait_ns = 30 * kSecond_ns;
  bool cumulative = false;       // acknowledge
  std::int32_t partitions = -1;  // create_topic
  std::shared_ptr<const WrittenRequest> request;
  ShareAcknowledgement share_acknowledgement = ShareAcknowledgement::accept;  // acknowledge
  bool numbers_values = true;  // A send replaces each '%' in its values.
  bool keeps_partial = false;  // A poll that fails after it has read records succeeds with those.
  std::size_t batches = 1;     // A send divides its values among so many.
  PulsarCommand command{};
  std::shared_ptr<const WrittenCommand> written_command{};  // pulsar_request
};

struct Job {
  std::vector<Operation> operations;
  std::int32_t rounds = 1;
  DurationNs every_ns = 0;  // between two rounds
  bool program = false;
};

struct Outcome {
  Result result;
  std::int64_t base_offset = -1;
  std::optional<std::int64_t> entry;  // instead, of a Pulsar producer
  std::vector<Received> records;
  std::string response;       // to a request, as JSON
  pulsar::Frame frame;        // that a pulsar_request has received
  std::string explanation;    // It says what is wrong with the schema of a Pulsar client that has failed.
  std::int32_t failures = 0;  // of a program: operations that had to be done anew
};

struct ActorOptions {
  std::string name;
  std::optional<ProducerOptions> producer;
  std::optional<ConsumerOptions> consumer;
  // Each of these is a client of its own.
  bool admin = false;
  std::optional<PulsarProducerOptions> pulsar_producer;
  std::optional<PulsarConsumerOptions> pulsar_consumer;
  std::optional<ShareConsumerOptions> share_consumer;
  std::optional<RawPulsarOptions> pulsar_connection;
  std::optional<std::string> admin_client_id;  // Without it, the name is the client id.

  // The one topic of a Pulsar client; null for others.
  const std::string* topic() const {
    if (pulsar_producer) return &pulsar_producer->common.topic;
    return pulsar_consumer ? &pulsar_consumer->common.topic : nullptr;
  }
};

class Actor : public ProcessPart {
 public:
  using Done = std::function<void(const Job& job, const Outcome& outcome)>;
  // `history` may be null, and must outlive the process.
  Actor(Process& process, const Surroundings& surroundings, const ActorOptions& options, History* history);

  // `done` is told in an event of the process; not at all when that dies first.
  void add(Job job, Done done);
  const ActorOptions& options() const noexcept { return options_; }
  const KafkaConsumer* consumer() const noexcept { return consumer_.get(); }
  const ShareConsumer* share_consumer() const noexcept { return share_consumer_.get(); }

 private:
  Task<void> work();
  Task<Outcome> run_program(const Job& job);
  Task<bool> run_round(const Job& job, Outcome& outcome);
  // After a failure: leaves nothing open. Tells why that took a new producer, or what else trying again may
  // never cure.
  Task<Result> recover();
  Task<Outcome> perform(const Operation& operation);
  Task<Outcome> perform_with_pulsar(const Operation& operation);
  Task<Outcome> administer(const Operation& operation);
  Task<Outcome> exchange(const WrittenRequest& request);
  // These four are in actor_writes.cc. `inputs` is empty, or has the record from which each value was made.
  Task<Outcome> send(const Operation& operation, std::span<const Received> inputs = {});
  void note_result(const Outgoing& batch, const Sent& sent, std::size_t first);
  Task<Result> send_offset(const GroupOffset& offset);
  Task<Outcome> transform(const Operation& operation);
  void note_offset_result(std::size_t index, const Result& result);
  void note_transaction();
  Task<Outcome> end_transaction(bool commit);
  Task<Outcome> poll(const Operation& operation);
  Task<Outcome> commit();
  void make_producer();
  void note_leap(const std::string& group, const TopicPartition& partition, std::int64_t offset);

  Process& process_;
  Surroundings surroundings_;
  ActorOptions options_;
  History* history_;
  std::uint32_t self_ = 0;         // in the history
  std::uint32_t transaction_ = 0;  // the open one, in the history
  std::uint64_t session_ = 0;      // of reading
  std::uint64_t next_value_ = 0;
  bool has_uncommitted_input_ = false;
  struct Ordered {
    Job job;
    Done done;
  };
  Channel<Ordered> jobs_;
  std::unique_ptr<KafkaProducer> producer_;
  std::unique_ptr<KafkaConsumer> consumer_;
  std::unique_ptr<KafkaAdmin> admin_;
  std::shared_ptr<ShareConsumer> share_consumer_;
  std::unique_ptr<PulsarProducer> pulsar_producer_;
  std::unique_ptr<PulsarConsumer> pulsar_consumer_;
  PulsarClient* pulsar_ = nullptr;  // either of them
  std::unique_ptr<RawPulsarClient> raw_pulsar_;
};

}  // namespace wt::clients
