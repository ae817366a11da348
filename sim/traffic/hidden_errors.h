// The one search for the two defects in which librdkafka takes a request's success for that of an earlier one
// too: the wrong low watermark and the lost first batch. The diagnosis and the oracle's history attach it.
#pragma once

#include <functional>
#include <map>
#include <string>

#include "sim/kafka/events.h"
#include "sim/kernel/observer.h"
#include "sim/traffic/kafka_requests.h"

namespace wt::traffic {

// It takes the name that a client gives in ApiVersions.
constexpr bool is_librdkafka(std::string_view software) {
  return software.find("rdkafka") != std::string_view::npos || software.starts_with("confluent-kafka");
}

// The processes of librdkafka share a client id, so only the connection tells whose error it is.
struct HiddenError {
  std::uint64_t connection = 0;
  Place place;
  std::string client;
  kafka::ErrorCode error = kafka::ErrorCode::kNone;
  TimeNs time_ns = 0;
  std::int64_t producer_id = -1;   // It is -1 for a ListOffsets.
  std::int64_t next_offset = -1;   // The producer's next batch is stored there.
  std::size_t later_requests = 0;  // So many have followed on its connection, not counting the fast path.
};

class HiddenErrors final : public Observer {
 public:
  explicit HiddenErrors(std::function<void(const HiddenError&)> report) : report_(std::move(report)) {}

  void forget() { failed_.clear(); }

  void on_kafka_arrival(const events::KafkaArrival& event) override;
  void on_connection_end(const events::ConnectionEnd& end) override;
  void on_kafka_response(const events::KafkaResponse& event) override;
  void on_append(const events::Append& event) override;

 private:
  void follow_watermarks(const events::KafkaResponse& event);
  void follow_first_batches(const events::KafkaResponse& event);
  void add(const kafka::RequestContext& request, const Place& place, kafka::ErrorCode error,
           std::int64_t producer_id);

  std::function<void(const HiddenError&)> report_;
  // By connection and producer id, and by partition.
  std::map<std::tuple<std::uint64_t, std::int64_t, Place>, HiddenError> failed_;
};

}  // namespace wt::traffic
