// Adds the Kafka traffic of a cluster to a history.
//
// Records are taken from the requests and not from the logs, so a test may delete or compact its topics.
#pragma once

#include <map>
#include <set>
#include <tuple>

#include "harness/check/traffic/history.h"
#include "harness/check/traffic/share_tap.h"
#include "harness/core/simulation/simulated_cluster.h"
#include "sim/broker/replicated/oracle.h"
#include "sim/cluster/cluster.h"
#include "sim/cluster/commands/record_schema.h"
#include "sim/kafka/wire/messages/fetch.h"
#include "sim/kafka/wire/messages/offsets.h"
#include "sim/kafka/wire/messages/produce.h"

namespace wt::harness::traffic {

class KafkaTap {
 public:
  KafkaTap(cluster::Cluster& cluster, History& history) : cluster_(cluster), history_(history) {}

  void on_request(const kafka::SeenRequest& seen, const schema::AnyMessage& body);
  void on_result(const kafka::SeenRequest& seen, const schema::AnyMessage& body);
  void on_answer(const kafka::SeenRequest& seen, const schema::AnyMessage& body);
  // A fault rule has acted on the Produce that this connection has in progress.
  void on_hit(std::uint64_t connection);
  // The replicated log has just noted a loss.
  void on_loss(const broker::replicated::Loss& loss);
  // The index of the request whose response was made last.
  std::size_t last_handled() const noexcept { return last_handled_; }
  // Marks the writes of transactions that have ended without a commit as aborted, and those with acks=0 that
  // are not in their log as dropped. The run must be over.
  void finish(SimulatedCluster& simulated);

 private:
  using ProducerEpoch = std::pair<std::int64_t, std::int16_t>;
  using Partitions = std::set<std::pair<std::string, std::int32_t>>;
  // What a request has asked for. A connection has one request in progress at a time.
  struct Pending {
    std::size_t request = 0;
    std::vector<WrittenRecord> records;  // Their offsets count from the start of their batch.
    std::map<std::pair<std::string, std::int32_t>, std::int64_t> offsets;
    Partitions wanted_ends;  // of a ListOffsets
    std::string member_id;
    ProducerEpoch producer = {-1, -1};
    bool commit = false;          // of an EndTxn
    bool unacknowledged = false;  // It is a Produce with acks=0.
  };
  struct OpenTransaction {
    std::string id;
    std::vector<std::size_t> records;
    std::vector<std::size_t> commits;
  };
  struct Assignment {
    Partitions current;
    Partitions previous;
  };

  std::string topic_name(const std::string& name, const Uuid& id) const;
  void take_produce(const kafka::ProduceRequest& produce, Pending& pending);
  void take_fetch(const kafka::FetchRequest& fetch, const Pending& pending);
  void take_offset_fetch(const kafka::OffsetFetchRequest& fetch, ClientRequest& request) const;
  void note_replication(const std::string& topic);
  template <class Commit>
  void take_commit(const Commit& commit, Pending& pending);
  void add_records(const Pending& pending, const std::string& topic, std::int32_t partition,
                   std::int64_t base);
  template <class Response>
  void add_commits(const Response& response, const Pending& pending);
  void add_deliveries(const kafka::FetchResponse& response, const Pending& pending, TimeNs time_ns);
  void find_dropped_writes(SimulatedCluster& simulated, const std::string& topic,
                           const std::vector<std::size_t>& writes);
  OpenTransaction& transaction_of(const Pending& pending);
  void end_transaction(ProducerEpoch producer, WriteState state);

  cluster::Cluster& cluster_;
  History& history_;
  ShareTap shares_{cluster_, history_};
  cluster::commands::RecordCodecs codecs_{cluster_};
  std::size_t last_handled_ = 0;
  std::map<std::uint64_t, Pending> pending_;  // by connection
  std::set<RecordPosition> written_;
  std::map<std::string, std::vector<std::size_t>> unacknowledged_;  // the records with acks=0, by topic
  std::map<std::pair<std::string, std::int32_t>, std::int64_t> log_ends_;
  std::map<std::tuple<std::uint64_t, std::string, std::int32_t>, std::int64_t> fetch_offsets_;
  std::map<std::tuple<std::string, std::string, std::int32_t>, std::int64_t> told_ends_;  // by client id
  std::map<ProducerEpoch, OpenTransaction> transactions_;
  std::map<std::string, Assignment> assignments_;  // by member id, for classic consumer groups
};

}  // namespace wt::harness::traffic
