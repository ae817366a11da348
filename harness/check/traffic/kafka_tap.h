// Adds the Kafka traffic of a cluster to a history.
//
// Records are taken from the requests and not from the logs, so a test may delete or compact its topics.
#pragma once

#include <map>
#include <set>

#include "harness/check/traffic/history.h"
#include "harness/core/simulation/simulated_cluster.h"
#include "sim/broker/events.h"
#include "sim/broker/replicated/oracle.h"
#include "sim/cluster/cluster.h"
#include "sim/cluster/commands/record_schema.h"
#include "sim/kafka/events.h"
#include "sim/kafka/wire/messages/offsets.h"
#include "sim/traffic/kafka_requests.h"

namespace wt::harness::traffic {

class KafkaTap final : public Observer {
 public:
  KafkaTap(cluster::Cluster& cluster, History& history) : cluster_(cluster), history_(history) {}

  bool needs_every_request() const override { return true; }
  void on_kafka_arrival(const events::KafkaArrival& event) override;
  void on_stored(const events::Stored& stored) override;
  void on_kafka_handled(const events::KafkaHandled& event) override;
  void on_kafka_result(const events::KafkaResult& event) override;
  void on_kafka_response(const events::KafkaResponse& event) override;
  void on_fetched(const events::Fetched& fetch) override;
  void on_delivered(const events::Delivered& delivered) override;
  void on_transaction_decided(const events::TransactionDecided& decided) override;
  void on_unsupported_version(const events::UnsupportedVersion& event) override;
  void on_log_loss(const events::LogLoss& event) override;
  // A fault rule has acted on the Produce that this connection has in progress.
  void on_hit(std::uint64_t connection);
  // The index of the request whose response was made last.
  std::size_t last_handled() const noexcept { return last_handled_; }
  // Adds the writes with acks=0 that no log has taken. The run must be over.
  void finish();

 private:
  using Place = wt::traffic::Place;
  using Producer = wt::traffic::Producer;
  // One partition of a Produce.
  struct Part {
    std::int32_t sequence = 0;          // of its first batch
    std::vector<std::size_t> sent{};    // its places in Pending::records
    std::vector<std::size_t> stored{};  // the records that it has added to the history
  };
  // What the latest request of a connection has asked for. A connection has one in progress at a time.
  struct Pending {
    std::size_t request = 0;
    std::int32_t correlation_id = 0;
    std::vector<WrittenRecord> records;  // Their offsets count from the start of their batch.
    std::map<Place, std::int64_t> offsets;
    std::map<Place, std::vector<kafka::Acknowledgement>> acknowledgements;
    std::set<Place> wanted_ends;  // of a ListOffsets
    std::string member_id;
    Producer producer = {-1, -1};
    std::map<Place, Part> parts;
    std::set<Place> unstored;
    bool is_one_way = false;  // It is a Produce with acks=0.
    bool is_over = false;
  };
  struct OpenTransaction {
    std::vector<std::size_t> records;
    std::vector<std::size_t> commits;
    std::vector<std::size_t> mistaken_retries;
  };
  struct Written {
    Producer producer;
    std::int32_t sequence = 0;
    std::int32_t leader_epoch = -1;      // It is -1 if only a response has told of the record.
    bool is_acknowledged = false;        // Its producer relies on it, which one with acks=0 does at once.
    std::optional<std::int64_t> loss{};  // the number of the one that has taken it
  };
  struct KnownLoss {
    broker::replicated::Loss loss;
    bool is_in_history = false;
  };
  struct Assignment {
    std::set<Place> current;
    std::set<Place> previous;
  };

  wt::traffic::TopicNames names() const { return {cluster_.image().get()}; }
  void take_sends(const schema::AnyMessage& body, Pending& pending);
  void take_fetch(const kafka::FetchRequest& fetch, const Pending& pending);
  void take_offset_fetch(const kafka::OffsetFetchRequest& fetch, ClientRequest& request) const;
  void take_commit(const wt::traffic::Commit& commit, Pending& pending);
  void take_share_commit(const wt::traffic::ShareCommit& commit, Pending& pending);
  void note_replication(const std::string& topic);
  void add_records(Pending& pending, const Place& place, std::int64_t base, const events::Stored* stored);
  void compare_with_retry(std::size_t first, const Pending& pending, const WrittenRecord& sent);
  void acknowledge(std::size_t record, const Pending& pending);
  std::optional<std::int64_t> loss_of(const events::Stored& stored) const;
  void lose(std::size_t record, std::int64_t loss);
  void add_loss(KnownLoss& known);
  void add_commit(const Pending& pending, const Place& place, std::int64_t offset);
  void finish_shares(const std::string& group, const Place& place,
                     const std::vector<kafka::Acknowledgement>& ranges);
  void add_dropped(const Pending& write);
  void add_delivery(std::uint64_t connection, const wt::traffic::Delivery& delivery,
                    const wt::traffic::ReaderPtr& reader);
  void end_transaction(const OpenTransaction& transaction, WriteState state);

  cluster::Cluster& cluster_;
  History& history_;
  cluster::commands::RecordCodecs codecs_{cluster_};
  std::size_t last_handled_ = 0;
  std::map<std::uint64_t, Pending> pending_;       // by connection
  std::vector<Written> writes_;                    // one for each record of the history
  std::map<RecordPosition, std::size_t> written_;  // the records that no log has lost
  std::map<std::int64_t, KnownLoss> losses_;       // by number
  std::map<Place, Uuid> topic_ids_;
  // Earlier writes that a log may still take, by connection and correlation id.
  std::map<std::pair<std::uint64_t, std::int32_t>, Pending> earlier_;
  std::map<std::pair<std::string, Place>, std::int64_t> told_ends_;  // by client id
  std::map<Producer, OpenTransaction> transactions_;
  std::map<std::int64_t, std::int16_t> aborted_epochs_;  // where the latest abort has left each producer id
  std::map<std::string, Assignment> assignments_;        // by member id, for classic consumer groups
};

}  // namespace wt::harness::traffic
