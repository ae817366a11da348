// Single messages of a topic: looked at without a subscription's taking notice.
#include "sim/formats/json/json_reader.h"
#include "sim/formats/json/json_writer.h"
#include "sim/kernel/warnings.h"
#include "sim/pulsar/admin/admin.h"
#include "sim/pulsar/admin/entry_response.h"
#include "sim/pulsar/topics/positions.h"

namespace wt::pulsar {
namespace {

std::string describe_id(const MessageOrigin& origin, std::int64_t entry, std::int32_t batch_index) {
  JsonWriter out;
  out.begin_object().member("ledgerId", origin.ledger).member("entryId", entry);
  out.member("partitionIndex", origin.partition).member("batchIndex", batch_index).member("batchSize", 0);
  out.end_object();
  return out.take();
}

// `epoch` is the one in which the topic was open when the ordinal was looked for.
Task<http::Response> show_entry(Admin& admin, TopicPtr topic, std::int32_t epoch, std::int64_t ordinal) {
  const std::optional<StoredEntry> entry =
      co_await stored_at(admin.process(), topic->shared_partition(), ordinal);
  if (topic->open_epoch() != epoch) co_return moved_away();
  co_return entry ? entry_response(topic->origin().ledger, *entry) : refuse(404, "Message not found");
}

// The n-th entry that a subscription has not acknowledged.
Task<http::Response> peek(Admin& admin, const Call& call) {
  const std::int64_t position = json_text::to_number(call["k"]).value_or(0);
  const auto opened = co_await admin.topic_of(call, false);
  if (const http::Response* refusal = std::get_if<http::Response>(&opened)) co_return *refusal;
  const TopicPtr& topic = std::get<TopicPtr>(opened);
  const auto subscription = topic->find(std::string(call["s"]));
  if (position < 1) co_return refuse(404, "Message not found");
  if (subscription == nullptr)
    warn_of_difference(admin.process().kernel(), "peek",
                       "A peek names the absent subscription " + std::string(call["s"]) + " of " +
                           call.topic() + ". Pulsar would create it, and its backlog would grow.");
  // One that does not exist has acknowledged nothing.
  const AckState acks = subscription == nullptr ? AckState(topic->start_ordinal(InitialPosition::earliest))
                                                : subscription->cursor().acks();
  const std::int32_t epoch = topic->open_epoch();
  const StoredOrdinals ordinals =
      co_await stored_ordinals(admin.process(), topic->shared_partition(), acks.mark());
  if (topic->open_epoch() != epoch) co_return moved_away();
  std::int64_t index = 0;
  for (std::int64_t left = position; index < ordinals.size(); ++index) {
    if (!acks.is_acked(ordinals[index]) && --left == 0) break;
  }
  if (index == ordinals.size()) co_return refuse(404, "Message not found");
  const std::int64_t ordinal = ordinals[index];
  http::Response response = co_await show_entry(admin, topic, epoch, ordinal);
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
  const std::int32_t epoch = topic->open_epoch();
  http::Response response = co_await show_entry(admin, topic, epoch, *entry);
  co_return response;
}

// The n-th entry from one end of the log.
Task<http::Response> examine(Admin& admin, const Call& call) {
  const auto opened = co_await admin.topic_of(call, false);
  if (const http::Response* refusal = std::get_if<http::Response>(&opened)) co_return *refusal;
  const TopicPtr& topic = std::get<TopicPtr>(opened);
  const std::int32_t epoch = topic->open_epoch();
  const StoredOrdinals ordinals = co_await stored_ordinals(admin.process(), topic->shared_partition(), 0);
  if (topic->open_epoch() != epoch) co_return moved_away();
  if (ordinals.size() == 0)
    co_return refuse(412, "Could not examine messages due to the total message is zero");
  const std::int64_t position = std::clamp<std::int64_t>(
      json_text::to_number(call.request.parameter("messagePosition")).value_or(1), 1, ordinals.size());
  const bool from_start = call.request.parameter("initialPosition") == "earliest";
  const std::int64_t ordinal = ordinals[from_start ? position - 1 : ordinals.size() - position];
  http::Response response = co_await show_entry(admin, topic, epoch, ordinal);
  co_return response;
}

Task<http::Response> get_last_id(Admin& admin, const Call& call) {
  const auto opened = co_await admin.topic_of(call, false);
  if (const http::Response* refusal = std::get_if<http::Response>(&opened)) co_return *refusal;
  const TopicPtr& topic = std::get<TopicPtr>(opened);
  const std::int32_t epoch = topic->open_epoch();
  const broker::Ordinals ordinals = topic->shared_partition()->ordinals();
  if (ordinals.start == ordinals.end) co_return json_reply(describe_id(topic->origin(), -1, -1));
  const std::int64_t ordinal = ordinals.end - 1;
  const std::optional<StoredEntry> last =
      co_await stored_at(admin.process(), topic->shared_partition(), ordinal);
  if (topic->open_epoch() != epoch) co_return moved_away();
  const bool is_batch = last && last->view.is_batch;
  co_return json_reply(describe_id(topic->origin(), ordinal, is_batch ? last->view.message_count - 1 : -1));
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
