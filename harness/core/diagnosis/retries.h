// Follows the batches of Kafka producers without idempotence, to find those that a retry has stored twice or
// behind later ones.
//
// A retry is known by its first record, because a client may add records to the batch or give it another
// timestamp. Equal records count only while the client cannot know what became of the earlier batch.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "harness/core/diagnosis/trouble_history.h"
#include "harness/core/diagnosis/write_notes.h"
#include "harness/core/messaging/kafka_requests.h"
#include "sim/broker/replicated/oracle.h"
#include "sim/faults/events.h"
#include "sim/kafka/events.h"
#include "sim/kafka/wire/error_code.h"

namespace wt::harness::diagnosis {

class Retries final : public Observer {
 public:
  Retries(cluster::Cluster& cluster, const TroubleHistory& history, WriteNotes& notes)
      : cluster_(cluster), history_(history), notes_(notes) {}

  void forget();
  // Returns "The client shop" if that one wrote some of the lost records with acks=0, and else nothing.
  std::string writer_without_acks(const broker::replicated::Loss& loss) const;

  void on_kafka_arrival(const events::KafkaArrival& event) override;
  void on_kafka_response(const events::KafkaResponse& event) override;
  void on_one_way_write(const events::OneWayWrite& write) override;
  void on_append(const events::Append& event) override;
  void on_fault_hit(const events::FaultHit& event) override;

 private:
  enum class Response : std::uint8_t {
    none,
    error,
    too_late,  // The client had left.
    sent,      // It may have been lost on its way.
  };
  // The later batches that one connection has stored first.
  struct Overtakers {
    Placement first;
    std::int64_t end = 0;
  };
  // One batch of one request.
  struct Send {
    std::uint64_t number = 0;  // in the order of arrival
    std::string client;
    std::uint64_t connection = 0;
    std::int32_t correlation_id = 0;
    TimeNs time_ns = 0;
    messaging::Batch batch{};  // Its bytes give way to `content` when that is needed.
    std::optional<std::uint64_t> content{};
    Response response = Response::none;
    kafka::ErrorCode error = kafka::ErrorCode::kNone;
    TimeNs response_ns = 0;
    Placement place{};
    Placement retry{};  // Its retry is there, while this request is still held up.
    bool has_exact_retry = false;
    std::map<std::uint64_t, Overtakers> overtakers{};  // by connection

    std::uint64_t first_record();
  };
  using Sends = std::vector<Send>;
  struct OneWay {
    std::string client;
    std::int64_t begin = 0;
    std::int64_t end = 0;
  };

  void settle(const kafka::RequestContext& request, const messaging::Outcome& outcome);
  void remember(std::uint64_t partition, Send send);
  static void drop_displaced(Sends& sends, const broker::Partition& leader,
                             const formats::EntryHeader& entry);
  static Sends::iterator request_of(Sends& sends, const broker::AdmissionOptions& sender);
  bool is_in_doubt(const Send& send) const;
  bool is_retry(Send& earlier, Send& now) const;
  void compare(Sends& sends, Send& now, const broker::Partition& leader, const formats::EntryHeader& entry);
  void note_duplicate(const Send& first, std::int64_t other_offset, bool is_exact,
                      const broker::Partition& leader, const formats::EntryHeader& entry);
  void note_overtakers(const Send& first, const Send& now, const broker::Partition& leader,
                       const formats::EntryHeader& entry);

  cluster::Cluster& cluster_;
  const TroubleHistory& history_;
  WriteNotes& notes_;
  std::map<std::uint64_t, Sends> sends_;  // by subject_key()
  std::uint64_t last_number_ = 0;
  std::map<std::uint64_t, bool> struck_;     // the connections on which a rule has acted
  std::map<std::uint64_t, OneWay> one_way_;  // the latest adjacent writes with acks=0, by subject_key()
};

}  // namespace wt::harness::diagnosis
