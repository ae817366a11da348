// Finds the records that a retry has stored twice, and the Pulsar messages that deduplication has dropped.
#pragma once

#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <string>
#include <tuple>

#include "harness/core/timeline/event.h"
#include "harness/core/timeline/traced_texts.h"
#include "harness/core/timeline/trouble_history.h"
#include "sim/broker/replicated/oracle.h"
#include "sim/cluster/cluster.h"

namespace wt::harness {

class Retries {
 public:
  Retries(cluster::Cluster& cluster, EventList& events, TroubleHistory& history)
      : cluster_(cluster), events_(events), history_(history) {}

  bool on_record(const TraceRecord& record, const TracedTexts& texts);
  void examine(Findings& found);
  void forget();
  // Returns "The client shop" if that one wrote some of the lost records with acks=0, and else nothing.
  std::string writer_without_acks(const broker::replicated::Loss& loss) const;

 private:
  // The first of the two records that trace a write.
  struct Writer {
    std::string client;
    std::string place;         // a Kafka topic, or a Pulsar topic with its partition
    std::uint64_t detail = 0;  // the broker and the partition, or Pulsar's sequence id
  };
  // A batch without a producer id that is in the log, and that its client has not been told of.
  struct Unacknowledged {
    Writer writer;
    formats::Entry entry;
    TimeNs time_ns = 0;
    std::int64_t searched_end = 0;
    std::optional<std::int64_t> twin{};  // the offset of the other copy
  };
  // An entry that a leader began to append and never reported, because it crashed, was replaced or timed out.
  struct Attempt {
    Writer writer;
    std::int64_t offset = 0;
    std::int32_t leader_epoch = 0;
    std::uint64_t retry_key = 0;
    TimeNs time_ns = 0;
    std::int64_t searched_end = 0;
    std::optional<formats::Entry> twin{};
  };
  // The last entries of a log before a restart. Nobody knows which of them were acknowledged.
  struct RestoredTail {
    std::map<std::uint64_t, std::int64_t> offsets;  // by retry_key()
    std::int64_t end = 0;
    std::int64_t searched_end = 0;
    std::optional<Trouble> duplicate;
  };
  struct OneWay {
    std::string client;
    std::int64_t begin = 0;
    std::int64_t end = 0;
  };

  void add_kafka_write(const TraceRecord& record);
  void add_pulsar_write(const TraceRecord& record);
  void add_pulsar_drop(const TraceRecord& record);
  void search_twin(Unacknowledged& write);
  void search_twin(Attempt& attempt);
  void add_restored_tail(const std::string& topic, std::int32_t partition);
  static void search_twin(const broker::Partition& log, RestoredTail& tail);

  cluster::Cluster& cluster_;
  EventList& events_;
  TroubleHistory& history_;
  Writer writer_;
  std::deque<Unacknowledged> unacknowledged_;
  std::deque<Attempt> attempts_;
  std::map<std::pair<std::string, std::int32_t>, RestoredTail> restored_;
  std::map<std::uint64_t, OneWay> one_way_;  // the latest adjacent writes with acks=0, by subject_key()
  // The entries of Pulsar messages, by the hash of partition and producer, the sequence id and the content.
  std::map<std::tuple<std::uint64_t, std::uint64_t, std::uint64_t>, std::optional<std::uint64_t>> messages_;
};

}  // namespace wt::harness
