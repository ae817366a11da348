#include "harness/check/traffic/share_tap.h"

#include <algorithm>
#include <iterator>

#include "sim/formats/records/record_batch.h"
#include "sim/kafka/wire/messages/share_fetch.h"

namespace wt::harness::traffic {
namespace {

using kafka::AcknowledgeType;
using kafka::ErrorCode;

constexpr std::size_t kMaxBatch_bytes = std::size_t{64} << 20;

// A batch may also hold records that were acquired by others.
void add_acquired(const kafka::ShareFetchResponse::PartitionData& data, Delivery delivery, History& history) {
  for (const Slice& batch : formats::split_batches(flatten(data.records)).batches) {
    const auto header = formats::parse_batch_header(batch.bytes());
    if (!header.ok() || header->control()) continue;
    const auto content = formats::BatchRecords::open(batch, *header, kMaxBatch_bytes);
    if (!content.ok()) continue;
    formats::RecordReader reader(*header, content->bytes());
    for (formats::RecordView record; reader.next(record);) {
      const std::int64_t offset = delivery.at.offset = header->base_offset + record.offset_delta;
      const auto has_it = [offset](const auto& range) {
        return range.first_offset <= offset && offset <= range.last_offset;
      };
      if (std::ranges::none_of(data.acquired_records, has_it)) continue;
      delivery.key.reset();
      if (record.key) delivery.key.emplace(record.key->begin(), record.key->end());
      history.deliveries.push_back(delivery);
    }
  }
}

}  // namespace

std::string ShareTap::note_topic(ClientRequest& request, const Uuid& id) const {
  const controller::ImagePtr image = cluster_.image();
  const controller::TopicState* const topic = image == nullptr ? nullptr : image->topic(id);
  if (topic == nullptr) return "";
  if (std::ranges::count(request.topics, topic->name) == 0) request.topics.push_back(topic->name);
  return topic->name;
}

template <class Body>
void ShareTap::take_request(const Body& body, ClientRequest& request) {
  request.group = body.group_id.value_or("");
  request.unordered = true;
  Acknowledgements& all = pending_[request.connection];
  all.clear();
  for (const auto& topic : body.topics) {
    note_topic(request, topic.topic_id);
    for (const auto& partition : topic.partitions) {
      for (const auto& batch : partition.acknowledgement_batches)
        all[{topic.topic_id, partition.partition_index}].push_back(
            {batch.first_offset, batch.last_offset, batch.acknowledge_types});
    }
  }
  if (!all.empty()) request.details = ", with acknowledgements";
}

void ShareTap::on_request(std::size_t index, const schema::AnyMessage& body) {
  if (const auto* fetch = body.get<kafka::ShareFetchRequest>())
    take_request(*fetch, history_.requests[index]);
  if (const auto* acknowledge = body.get<kafka::ShareAcknowledgeRequest>())
    take_request(*acknowledge, history_.requests[index]);
}

void ShareTap::take_outcome(ClientRequest& request, const kafka::SharePartitionId& id, ErrorCode code) {
  if (code != ErrorCode::kNone && request.error.empty()) request.error = kafka::error_name(code);
  const std::vector<kafka::Acknowledgement>& batches = pending_[request.connection][id];
  if (code != ErrorCode::kNone || !kafka::are_well_formed(batches, true)) return;
  const std::string topic = note_topic(request, id.first);
  auto& unfinished = history_.unfinished_shares[request.group];
  for (const kafka::Acknowledgement& batch : batches) {
    const auto end = unfinished.upper_bound({topic, id.second, batch.last_offset});
    for (auto at = unfinished.lower_bound({topic, id.second, batch.first_offset}); at != end;) {
      const std::int64_t position = batch.types.size() == 1 ? 0 : at->offset - batch.first_offset;
      const auto type = static_cast<AcknowledgeType>(batch.types[static_cast<std::size_t>(position)]);
      at = type == AcknowledgeType::release || type == AcknowledgeType::renew ? std::next(at)
                                                                              : unfinished.erase(at);
    }
  }
}

void ShareTap::on_result(std::size_t index, const schema::AnyMessage& body) {
  ClientRequest& request = history_.requests[index];
  if (const auto* fetch = body.get<kafka::ShareFetchResponse>()) {
    for (const auto& topic : fetch->responses) {
      for (const auto& partition : topic.partitions)
        take_outcome(request, {topic.topic_id, partition.partition_index}, partition.acknowledge_error_code);
    }
  } else if (const auto* acknowledge = body.get<kafka::ShareAcknowledgeResponse>()) {
    for (const auto& topic : acknowledge->responses) {
      for (const auto& partition : topic.partitions)
        take_outcome(request, {topic.topic_id, partition.partition_index}, partition.error_code);
    }
  }
}

void ShareTap::on_answer(std::size_t index, const schema::AnyMessage& body, TimeNs time_ns) {
  const auto* fetch = body.get<kafka::ShareFetchResponse>();
  if (fetch == nullptr) return;
  ClientRequest& request = history_.requests[index];
  const std::size_t before = history_.deliveries.size();
  for (const auto& topic : fetch->responses) {
    const std::string name = note_topic(request, topic.topic_id);
    for (const auto& partition : topic.partitions)
      add_acquired(
          partition,
          {{name, partition.partition_index, 0}, std::nullopt, index, time_ns, history_.requests.size()},
          history_);
  }
  for (std::size_t at = before; at < history_.deliveries.size(); ++at)
    history_.unfinished_shares[request.group].insert(history_.deliveries[at].at);
}

}  // namespace wt::harness::traffic
