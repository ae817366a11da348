// Producers and a consumer that live inside the simulation and survive what the cluster does to them.
#pragma once

#include <map>
#include <memory>
#include <string>
#include <vector>

#include "sim/clients/kafka_connection.h"
#include "sim/clients/patience.h"
#include "sim/cluster/cluster.h"
#include "sim/formats/records/record_batch.h"
#include "sim/kafka/wire/error_code.h"
#include "sim/kafka/wire/messages/fetch.h"

namespace wt::test {

using clients::Patience;

struct ProducerPlan {
  std::string name;
  std::string topic;
  bool idempotent = true;
  std::int32_t batches = 10;
  std::int32_t in_flight = 1;  // requests on the way at once, after the first one is acknowledged
};

// What a producer was told, by batch.
struct ProducerReport {
  bool done = false;
  std::vector<std::int64_t> offsets;  // of acknowledged batches, in order
  std::int32_t attempts = 0;
  kafka::ErrorCode fatal = kafka::ErrorCode::kNone;
};

struct Logged {
  std::int64_t offset;
  std::string value;
  friend bool operator==(const Logged&, const Logged&) = default;
};

// What a consumer saw, in order. Where the log begins later than it has come, it goes on there.
struct ConsumerReport {
  std::vector<Logged> seen;
  std::int64_t next_offset = 0;
  bool skipped = false;  // an offset was not followed by the next one although that was there
};

class Workload {
 public:
  Workload(cluster::Cluster& cluster, Process& client) : cluster_(cluster), client_(client) {}

  // Produces `plan.batches` records, each until it is acknowledged. After an error everything that is not
  // acknowledged is sent again, with the same sequence numbers.
  Task<void> produce(const ProducerPlan& plan, ProducerReport& report);
  // Reads the topic's partition 0 until `stop`.
  Task<void> consume(const std::string& topic, ConsumerReport& report, const bool& stop);

  static void collect(const SliceList& records, std::int64_t from_offset, std::vector<Logged>& out);

 private:
  Task<bool> ensure_connected(clients::KafkaConnection& connection, const std::string& topic);
  // Sends the next requests and reads their answers up to the first error; false when one came.
  Task<bool> produce_some(clients::KafkaConnection& connection, const ProducerPlan& plan, std::int64_t id,
                          ProducerReport& report);
  Task<std::int64_t> producer_id(const std::string& topic, const std::string& name);
  // False when the consumer had better ask again, on another connection.
  bool take_in(const std::string& topic, const kafka::FetchResponse& answer, ConsumerReport& report) const;

  cluster::Cluster& cluster_;
  Process& client_;
};

}  // namespace wt::test
