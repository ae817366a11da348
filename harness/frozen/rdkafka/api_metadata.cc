// The C API for metadata, watermarks and offsets by time.
#include <cstring>

#include "absl/strings/str_cat.h"
#include "harness/frozen/rdkafka/fetcher.h"
#include "sim/kafka/wire/messages/list_offsets.h"

namespace wt::rdkafka {
namespace {

// The structs of the C API point into the response.
struct Metadata final : Owned, rd_kafka_metadata_t {
  Metadata(kafka::MetadataResponse from, std::int32_t broker)
      : rd_kafka_metadata_t{}, response(std::move(from)), origin(absl::StrCat("broker/", broker)) {
    for (auto& one : response.brokers) broker_views.push_back({one.node_id, one.host.data(), one.port});
    for (auto& topic : response.topics) {
      std::vector<rd_kafka_metadata_partition_t>& views = partition_views.emplace_back();
      std::stable_sort(topic.partitions.begin(), topic.partitions.end(),
                       [](const auto& a, const auto& b) { return a.partition_index < b.partition_index; });
      for (auto& one : topic.partitions) {
        views.push_back({one.partition_index, code_of(one.error_code), one.leader_id,
                         static_cast<int>(one.replica_nodes.size()), one.replica_nodes.data(),
                         static_cast<int>(one.isr_nodes.size()), one.isr_nodes.data()});
      }
      topic_views.push_back(
          {topic.name->data(), static_cast<int>(views.size()), views.data(), code_of(topic.error_code)});
    }
    broker_cnt = static_cast<int>(broker_views.size());
    brokers = broker_views.data();
    topic_cnt = static_cast<int>(topic_views.size());
    topics = topic_views.data();
    orig_broker_id = broker;
    orig_broker_name = origin.data();
  }

  kafka::MetadataResponse response;
  std::string origin;
  std::vector<rd_kafka_metadata_broker_t> broker_views;
  std::vector<rd_kafka_metadata_topic_t> topic_views;
  std::deque<std::vector<rd_kafka_metadata_partition_t>> partition_views;
};

Code ask_metadata(Client& client, const kafka::MetadataRequest& request, kafka::MetadataResponse& response,
                  TimeNs deadline_ns, std::int32_t* broker = nullptr) {
  const TimeNs sent_ns = client.now();
  bool has_connected = false;
  const Route route = [&](Code&) {
    Connection* const connection = client.topology.any_broker();
    has_connected = has_connected || connection != nullptr;
    if (connection != nullptr && broker != nullptr) *broker = connection->broker();
    return connection;
  };
  Code code = kOk;
  do {
    code = client.exchange(route, kMetadata, &request, response, deadline_ns);
  } while (is_transient(code) && client.pause_before_retry(client.settings.retry_backoff_ns, deadline_ns));
  if (code == kOk) client.topology.learn(response, sent_ns);
  return has_connected ? code : RD_KAFKA_RESP_ERR__TRANSPORT;
}

// Replaces the timestamp, or the logical offset, in `offset`.
Code list_offset(Client& client, const PartitionId& id, std::int64_t& offset, TimeNs deadline_ns) {
  Topic& topic = client.topology.topic(id.topic);
  const TimeNs asked_ns = client.now();
  if (id.number >= topic.partition_count()) client.topology.refresh_now();
  const Route route = [&](Code& refusal) {
    const bool is_absent = id.number < 0 || id.number >= topic.partition_count();
    if (is_absent && topic.described_ns >= asked_ns)
      refusal = topic.state == Topic::State::failed ? topic.error : RD_KAFKA_RESP_ERR__UNKNOWN_PARTITION;
    return client.topology.leader(topic, id.number);
  };
  kafka::ListOffsetsRequest request;
  request.replica_id = -1;
  request.isolation_level = client.settings.consumer.reads_committed ? 1 : 0;
  entry_for(request.topics, id.topic).partitions.push_back({id.number, -1, offset});
  for (;;) {
    kafka::ListOffsetsResponse response;
    Code code = client.exchange(route, kListOffsets, &request, response, deadline_ns);
    if (!response.topics.empty() && !response.topics.front().partitions.empty()) {
      const auto& result = response.topics.front().partitions.front();
      code = code_of(result.error_code);
      if (code == kOk) offset = result.offset;
    }
    if (is_misdirected(code)) client.topology.refresh_soon();
    const bool is_retriable = is_transient(code) || code == RD_KAFKA_RESP_ERR_LEADER_NOT_AVAILABLE;
    if (!is_retriable || !client.pause_before_retry(client.settings.retry_backoff_ns, deadline_ns))
      return code;
  }
}

}  // namespace
}  // namespace wt::rdkafka

using namespace wt::rdkafka;

#pragma GCC visibility push(default)
extern "C" {

rd_kafka_resp_err_t rd_kafka_metadata(rd_kafka_t* client, int all_topics, rd_kafka_topic_t* topic,
                                      const rd_kafka_metadata_t** metadata, int timeout_ms) {
  return call_for_code(__func__, CallKind::other, client, [&] {
    wt::kafka::MetadataRequest request;
    request.allow_auto_topic_creation = client->settings.creates_topics;
    for (const std::string& name :
         topic != nullptr ? std::vector{topic->name} : client->topology.topic_names())
      request.topics->emplace_back().name = name;
    if (all_topics != 0) request.topics.reset();
    wt::kafka::MetadataResponse response;
    std::int32_t broker = -1;
    const Code code = ask_metadata(*client, request, response, client->deadline_after(timeout_ms), &broker);
    if (code == kOk) *metadata = hand_over(std::make_unique<Metadata>(std::move(response), broker));
    return code;
  });
}

void rd_kafka_metadata_destroy(const rd_kafka_metadata_t* metadata) {
  delete static_cast<const Metadata*>(metadata);
}

char* rd_kafka_clusterid(rd_kafka_t* client, int timeout_ms) {
  return call_or<char*>(nullptr, __func__, CallKind::other, client, [&] {
    wt::kafka::MetadataResponse response;
    ask_metadata(*client, {}, response, client->deadline_after(timeout_ms));
    return response.cluster_id ? ::strdup(response.cluster_id->c_str()) : nullptr;
  });
}

int32_t rd_kafka_controllerid(rd_kafka_t* client, int timeout_ms) {
  return call_or<int32_t>(-1, __func__, CallKind::other, client, [&] {
    wt::kafka::MetadataResponse response;
    ask_metadata(*client, {}, response, client->deadline_after(timeout_ms));
    return response.controller_id;
  });
}

rd_kafka_resp_err_t rd_kafka_query_watermark_offsets(rd_kafka_t* client, const char* topic, int32_t partition,
                                                     int64_t* low, int64_t* high, int timeout_ms) {
  return call_for_code(__func__, CallKind::other, client, [&] {
    const wt::TimeNs deadline_ns = client->deadline_after(timeout_ms);
    std::int64_t first = RD_KAFKA_OFFSET_BEGINNING;
    std::int64_t end = RD_KAFKA_OFFSET_END;
    Code code = list_offset(*client, {topic, partition}, first, deadline_ns);
    if (code == kOk) code = list_offset(*client, {topic, partition}, end, deadline_ns);
    if (code != kOk) return code;
    *low = first;
    *high = end;
    return kOk;
  });
}

rd_kafka_resp_err_t rd_kafka_get_watermark_offsets(rd_kafka_t* client, const char* topic, int32_t partition,
                                                   int64_t* low, int64_t* high) {
  return call_for_code(__func__, CallKind::query, client, [&] {
    const Cursor* const cursor =
        client->fetcher == nullptr ? nullptr : &client->fetcher->cursor({topic, partition});
    *low = cursor == nullptr ? RD_KAFKA_OFFSET_INVALID : cursor->low_watermark;
    *high = cursor == nullptr ? RD_KAFKA_OFFSET_INVALID : cursor->high_watermark;
    return kOk;
  });
}

rd_kafka_resp_err_t rd_kafka_offsets_for_times(rd_kafka_t* client, rd_kafka_topic_partition_list_t* offsets,
                                               int timeout_ms) {
  return call_for_code(__func__, CallKind::other, client, [&] {
    const wt::TimeNs deadline_ns = client->deadline_after(timeout_ms);
    for (rd_kafka_topic_partition_t& element :
         std::span(offsets->elems, static_cast<std::size_t>(offsets->cnt))) {
      element.err = list_offset(*client, {element.topic, element.partition}, element.offset, deadline_ns);
      if (element.err != kOk) return element.err;
    }
    return offsets->cnt == 0 ? RD_KAFKA_RESP_ERR__INVALID_ARG : kOk;
  });
}

}  // extern "C"
#pragma GCC visibility pop
