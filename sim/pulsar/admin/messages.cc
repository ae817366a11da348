// Single messages of a topic: looked at without a subscription's taking notice.
#include "sim/formats/json/json_reader.h"
#include "sim/formats/json/json_writer.h"
#include "sim/formats/records/pulsar_entry.h"
#include "sim/formats/text/base64.h"
#include "sim/pulsar/admin/admin.h"
#include "sim/pulsar/admin/iso_time.h"
#include "sim/pulsar/topics/positions.h"

namespace wt::pulsar {
namespace {

// Of an entry's checksum and the size of its metadata, as the frame has them.
constexpr std::size_t kFraming_bytes = 10;

std::string describe_id(const MessageOrigin& origin, std::int64_t entry, std::int32_t batch_index) {
  JsonWriter out;
  out.begin_object().member("ledgerId", origin.ledger).member("entryId", entry);
  out.member("partitionIndex", origin.partition).member("batchIndex", batch_index).member("batchSize", 0);
  out.end_object();
  return out.take();
}

std::string describe_properties(const std::vector<KeyValue>& properties) {
  json_text::Object last;  // of several with one name the last one counts
  for (const KeyValue& property : properties) last[property.key] = property.value;
  JsonWriter out;
  out.begin_object();
  for (const auto& [key, value] : last) out.member(key, value);
  out.end_object();
  return out.take();
}

// The payload as its producer gave it, and the metadata as headers.
http::Response show(const MessageOrigin& origin, const formats::PulsarView& view) {
  const auto entry = formats::read_pulsar_payload(view.payload);
  if (!entry.ok()) return refuse(404, "Message not found");
  const formats::MessageMetadata& metadata = entry->metadata;
  const auto content =
      formats::decompress_pulsar(metadata.compression, entry->payload, metadata.uncompressed_size);
  http::Response response = json_reply(std::string((content.ok() ? *content : entry->payload).text()));
  auto& headers = response.headers;
  headers["X-Pulsar-Message-ID"] = std::to_string(origin.ledger) + ":" + std::to_string(view.ordinal);
  headers["X-Pulsar-PROPERTY"] = describe_properties(metadata.properties);
  headers["X-Pulsar-publish-time"] = iso_time(static_cast<std::int64_t>(metadata.publish_time));
  if (metadata.event_time != 0)
    headers["X-Pulsar-event-time"] = iso_time(static_cast<std::int64_t>(metadata.event_time));
  if (metadata.is_batch()) {
    headers["X-Pulsar-num-batch-message"] = std::to_string(metadata.message_count());
    headers["X-Pulsar-batch-size"] = std::to_string(entry->payload.size() + kFraming_bytes);
  }
  headers["X-Pulsar-Is-Encrypted"] = metadata.encryption_keys.empty() ? "false" : "true";
  headers["X-Pulsar-producer-name"] = metadata.producer_name;
  headers["X-Pulsar-sequence-id"] = std::to_string(metadata.sequence_id);
  if (metadata.partition_key) headers["X-Pulsar-partition-key"] = *metadata.partition_key;
  if (metadata.partition_key_b64_encoded) headers["X-Pulsar-partition-key-b64-encoded"] = "true";
  if (metadata.ordering_key) {
    headers["X-Pulsar-Base64-ordering-key"] =
        base64_encode(metadata.ordering_key->bytes(), Base64Alphabet::kStandard);
  }
  if (metadata.null_value) headers["X-Pulsar-null-value"] = "true";
  headers["X-Pulsar-txn-uncommitted"] = "false";
  // What a client has written may hold the end of a line.
  for (auto& [name, value] : headers)
    std::erase_if(value, [](char c) { return static_cast<unsigned char>(c) < ' '; });
  return response;
}

// The first entry from the ordinal on that shows something; nothing at the end of the log.
Task<http::Response> show_from(Admin& admin, TopicPtr topic, std::int64_t ordinal, bool exactly) {
  const std::optional<formats::PulsarView> view =
      co_await view_at(admin.process(), topic->shared_partition(), ordinal);
  if (!view || (exactly && view->ordinal != ordinal)) co_return refuse(404, "Message not found");
  co_return show(topic->origin(), *view);
}

// The n-th message that a subscription has not acknowledged.
Task<http::Response> peek(Admin& admin, const Call& call) {
  const std::int64_t position = json_text::to_number(call["k"]).value_or(0);
  const auto opened = co_await admin.topic_of(call, false);
  if (const http::Response* refusal = std::get_if<http::Response>(&opened)) co_return *refusal;
  const TopicPtr& topic = std::get<TopicPtr>(opened);
  const auto subscription = topic->find(std::string(call["s"]));
  if (position < 1) co_return refuse(404, "Message not found");
  // One that does not exist has acknowledged nothing.
  const AckState acks = subscription == nullptr ? AckState(topic->start_ordinal(InitialPosition::earliest))
                                                : subscription->cursor().acks();
  const std::int64_t end = topic->start_ordinal(InitialPosition::latest);
  std::int64_t ordinal = acks.mark();
  for (std::int64_t left = position; ordinal < end; ++ordinal) {
    if (!acks.is_acked(ordinal) && --left == 0) break;
  }
  if (ordinal >= end) co_return refuse(404, "Message not found");
  http::Response response = co_await show_from(admin, topic, ordinal, false);
  co_return response;
}

Task<http::Response> get_by_id(Admin& admin, const Call& call) {
  const auto opened = co_await admin.topic_of(call, false);
  if (const http::Response* refusal = std::get_if<http::Response>(&opened)) co_return *refusal;
  const TopicPtr& topic = std::get<TopicPtr>(opened);
  const std::optional<std::int64_t> entry = json_text::to_number(call["e"]);
  const bool is_ours = std::to_string(topic->origin().ledger) == call["l"];
  if (!entry || !is_ours || *entry < topic->start_ordinal(InitialPosition::earliest) ||
      *entry >= topic->start_ordinal(InitialPosition::latest)) {
    co_return refuse(404, "Message id not found");
  }
  http::Response response = co_await show_from(admin, topic, *entry, true);
  co_return response;
}

// The n-th entry from one end of the log.
Task<http::Response> examine(Admin& admin, const Call& call) {
  const auto opened = co_await admin.topic_of(call, false);
  if (const http::Response* refusal = std::get_if<http::Response>(&opened)) co_return *refusal;
  const TopicPtr& topic = std::get<TopicPtr>(opened);
  const std::int64_t start = topic->start_ordinal(InitialPosition::earliest);
  const std::int64_t end = topic->start_ordinal(InitialPosition::latest);
  if (start == end) co_return refuse(412, "Could not examine messages due to the total message is zero");
  const std::int64_t position = std::clamp<std::int64_t>(
      json_text::to_number(call.request.parameter("messagePosition")).value_or(1), 1, end - start);
  const bool from_start = call.request.parameter("initialPosition") == "earliest";
  const std::int64_t ordinal = from_start ? start + position - 1 : end - position;
  http::Response response = co_await show_from(admin, topic, ordinal, false);
  co_return response;
}

Task<http::Response> get_last_id(Admin& admin, const Call& call) {
  const auto opened = co_await admin.topic_of(call, false);
  if (const http::Response* refusal = std::get_if<http::Response>(&opened)) co_return *refusal;
  const TopicPtr& topic = std::get<TopicPtr>(opened);
  const std::int32_t epoch = topic->open_epoch();
  const auto last = co_await last_message(admin.process(), topic->shared_partition());
  if (topic->open_epoch() != epoch) co_return moved_away();
  co_return json_reply(describe_id(topic->origin(), last ? last->ordinal : -1, last ? last->slot : -1));
}

Task<http::Response> get_id_by_time(Admin& admin, const Call& call) {
  const std::optional<std::int64_t> time_ms = json_text::to_number(call["k"]);
  if (!time_ms || *time_ms < 0) co_return refuse(412, "Invalid timestamp");
  const auto opened = co_await admin.topic_of(call, false);
  if (const http::Response* refusal = std::get_if<http::Response>(&opened)) co_return *refusal;
  const TopicPtr& topic = std::get<TopicPtr>(opened);
  const std::int32_t epoch = topic->open_epoch();
  const std::int64_t ordinal = co_await first_published(admin.process(), topic->shared_partition(),
                                                        static_cast<std::uint64_t>(*time_ms));
  if (topic->open_epoch() != epoch) co_return moved_away();
  co_return json_reply(describe_id(topic->origin(), ordinal, -1));
}

constexpr std::string_view kNoPeek = "Peek messages on a partitioned topic is not allowed";
constexpr std::string_view kNoExamine =
    "Examine messages on a partitioned topic is not allowed, please try examine message on specific topic "
    "partition";
constexpr std::string_view kNoTime =
    "Get message ID by timestamp on a partitioned topic is not allowed, please try do it on specific topic "
    "partition";

constexpr Route kMessageRoutes[] = {
    {"GET", "admin/v2/persistent/*t/*n/*x/subscription/*s/position/*k", &peek, Partitions::refused, kNoPeek,
     Audience::consumers},
    {"GET", "admin/v2/persistent/*t/*n/*x/ledger/*l/entry/*e", &get_by_id, Partitions::not_found, "",
     Audience::consumers},
    {"GET", "admin/v2/persistent/*t/*n/*x/examinemessage", &examine, Partitions::refused, kNoExamine,
     Audience::consumers},
    {"GET", "admin/v2/persistent/*t/*n/*x/lastMessageId", &get_last_id, Partitions::not_found, "",
     Audience::consumers},
    {"GET", "admin/v2/persistent/*t/*n/*x/messageid/*k", &get_id_by_time, Partitions::refused, kNoTime,
     Audience::consumers},
};

}  // namespace

std::span<const Route> message_routes() {
  return kMessageRoutes;
}

}  // namespace wt::pulsar
