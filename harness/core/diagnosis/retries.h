// Follows the batches of Kafka producers without idempotence, to find those that a retry has stored twice or
// behind later ones.
//
// A retry is known by a record that it shares with the batch, because a client may add records, change their
// order or give them another timestamp. Equal records count only while the client cannot know what became of
// one of the two requests.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "harness/core/diagnosis/trouble_history.h"
#include "harness/core/diagnosis/write_notes.h"
#include "sim/broker/replicated/oracle.h"
#include "sim/faults/events.h"
#include "sim/kafka/events.h"
#include "sim/kafka/wire/error_code.h"
#include "sim/traffic/kafka_requests.h"

namespace wt::harness::diagnosis {

class Retries final : public Observer, Context {
 public:
  Retries(const Context& context, WriteNotes& notes) : Context(context), notes_(notes) {}

  void forget();
  // Returns "The client shop" if that one wrote some of the lost records with acks=0, and else nothing.
  std::string writer_without_acks(const broker::replicated::Loss& loss) const;

  void on_kafka_arrival(const events::KafkaArrival& event) override;
  void on_kafka_response(const events::KafkaResponse& event) override;
  void on_one_way_write(const events::OneWayWrite& write) override;
  void on_append(const events::Append& event) override;
  void on_fault_hit(const events::FaultHit& event) override;
  void on_client_left(const events::ClientLeft& left) override;
  void on_connection_end(const events::ConnectionEnd& end) override;

 private:
  enum class Response : std::uint8_t {
    none,
    error,
    too_late,  // The client had left.
    sent,      // It may have been lost on its way.
    received,  // It may be the retry of a request that still waits on an abandoned connection.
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
    wt::traffic::Batch batch{};  // Its bytes give way to `content` when that is needed.
    std::vector<std::pair<std::uint64_t, std::int32_t>>
        content{};  // hashes of records with their index, sorted
    Response response = Response::none;
    kafka::ErrorCode error = kafka::ErrorCode::kNone;
    TimeNs response_ns = 0;
    Placement place{};
    Placement retry{};  // Its retry is there, while this request is still held up.
    bool has_exact_retry = false;
    std::map<std::uint64_t, Overtakers> overtakers{};  // by connection

    std::pair<std::int32_t, std::int32_t> shared{};  // the index of an equal record here and in its retry

    void digest();
    bool shares_record_with(Send& other);
  };
  using Sends = std::vector<Send>;
  struct OneWay {
    std::string client;
    std::int64_t begin = 0;
    std::int64_t end = 0;
  };

  void settle(const kafka::RequestContext& request, const wt::traffic::Outcome& outcome);
  void remember(std::uint64_t partition, Send send);
  static void drop_displaced(Sends& sends, const broker::Partition& leader,
                             const formats::EntryHeader& entry);
  static Sends::iterator request_of(Sends& sends, const broker::AdmissionOptions& sender);
  bool is_in_doubt(const Send& send) const;
  bool is_retry(Send& earlier, Send& now) const;
  void compare(Sends& sends, Send& now, const broker::Partition& leader, const formats::EntryHeader& entry);
  bool note_earlier_retry(Sends& sends, Send& now, const broker::Partition& leader,
                          const formats::EntryHeader& entry);
  void note_duplicate(const Send& first, std::int64_t other_offset, bool is_exact,
                      const broker::Partition& leader, const formats::EntryHeader& entry);
  void note_overtakers(const Send& first, const Send& now, const broker::Partition& leader,
                       const formats::EntryHeader& entry);

  WriteNotes& notes_;
  std::map<std::uint64_t, Sends> sends_;  // by subject_key()
  std::uint64_t last_number_ = 0;
  std::map<std::uint64_t, bool> struck_;  // the connections on which a rule has acted
  std::set<std::uint64_t> abandoned_;     // Their client has left, and their broker still works through them.
  bool keeps_received_ = false;
  std::map<std::uint64_t, OneWay> one_way_;  // the latest adjacent writes with acks=0, by subject_key()
};

}  // namespace wt::harness::diagnosis
