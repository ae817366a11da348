#include "sim/kafka/handlers/producer_reports.h"

#include "sim/controller/names.h"
#include "sim/kafka/handlers/partition_errors.h"

namespace wt::kafka {
namespace {

void describe(const broker::Partition& partition, AskProducers::Response& answer) {
  partition.producers().for_each([&answer](std::int64_t producer_id, const broker::ProducerEntry& entry) {
    auto& producer = answer.active_producers.emplace_back();
    producer.producer_id = producer_id;
    producer.producer_epoch = entry.epoch;
    if (!entry.batches.empty()) producer.last_sequence = entry.batches.back().last_sequence;
    producer.last_timestamp = entry.last_seen_ms;
    producer.coordinator_epoch = entry.coordinator_epoch;
    producer.current_txn_start_offset = entry.open_transaction_first_offset.value_or(-1);
  });
}

}  // namespace

AskProducers::Response known_producers(const broker::Broker& broker, const std::string& topic,
                                       std::int32_t partition) {
  AskProducers::Response answer;
  answer.partition_index = partition;
  const controller::Error named = controller::validate_topic_name(topic, true);
  if (!named.ok()) {
    answer.error_code = ErrorCode::kInvalidTopicException;
    answer.error_message = named.message;
    return answer;
  }
  const broker::Found found = broker.find(topic, partition);
  answer.error_code = error_of(found.lookup, false);
  if (found.lookup == broker::Lookup::unknown_topic)
    answer.error_message = std::string(general_message(ErrorCode::kUnknownTopicOrPartition));
  if (found.partition == nullptr) return answer;
  answer.error_code = error_of(found.partition->check_reader(-1));
  if (answer.error_code == ErrorCode::kNone) describe(*found.partition, answer);
  return answer;
}

Task<AskProducers::Response> ProducerReports::answer(const AskProducers& request) {
  co_return known_producers(broker_, request.topic, request.partition);
}

}  // namespace wt::kafka
