// Keeps the entries of Pulsar and of transactions that the logs have stored, for what neither tap can tell
// from its own protocol's traffic. It needs a wt::traffic::Writes, and logs that lose nothing, as Pulsar
// does.
#pragma once

#include <deque>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "harness/check/traffic/history.h"
#include "sim/broker/partition.h"
#include "sim/cluster/commands/record_schema.h"

namespace wt::harness::traffic {

class StoredEntries final : public Observer {
 public:
  StoredEntries(cluster::Cluster& cluster, History& history)
      : cluster_(cluster), history_(history), observation_(cluster.kernel().observers(), *this) {}

  // Adds the topic's committed messages that reading it has not given, in the order of each log: Pulsar
  // deletes the ledgers and topics that no subscription needs, and a decided transaction may still lack its
  // marker. The messages of a deleted topic get negative offsets if another topic has taken its name.
  void add_unread(std::vector<WrittenRecord>& read, const std::string& topic);
  // With interop=kop, a consumer gets the aborted records of the other protocol's transactions. This sets
  // Delivery::aborted_record and History::visible_aborts.
  void mark_foreign_aborts();

  void on_stored(const events::Stored& stored) override;
  void on_trim(const events::Trim& trim) override;
  void on_transaction_decided(const events::TransactionDecided& decided) override;

 private:
  struct Written {
    formats::Entry entry;
    std::shared_ptr<const cluster::commands::EntrySchema> schema;  // It is deleted with its topic.
    WriteState state = WriteState::committed;
    bool awaits_marker = false;
  };
  struct Log {
    Uuid topic_id;
    std::size_t first_delivery = 0;  // The earlier ones of the history are from an earlier topic.
    std::int64_t start = 0;
    std::int64_t end = 0;
    std::map<std::int64_t, Written> by_offset{};
    std::map<std::int64_t, std::int64_t> offsets{};  // by ordinal
  };

  Log* find_log(const broker::Partition& leader);
  const Written* entry_of(std::size_t delivery) const;
  void add_records(const Written& written, const RecordPosition& first, std::vector<WrittenRecord>& records);

  cluster::Cluster& cluster_;
  History& history_;
  cluster::commands::RecordCodecs codecs_{cluster_};
  // By topic and partition, with one log for each topic that has had the name, oldest first.
  std::map<std::string, std::map<std::int32_t, std::deque<Log>>> logs_;
  // The entries that await a marker, by topic id and partition.
  std::map<broker::TransactionOwner, std::map<std::pair<Uuid, std::int32_t>, std::vector<Written*>>> open_;
  Observation observation_;
};

}  // namespace wt::harness::traffic
