#include "sim/kafka/quotas/throttle.h"

#include <algorithm>
#include <limits>
#include <memory>
#include <utility>
#include <vector>

#include "sim/broker/broker.h"
#include "sim/controller/names.h"
#include "sim/kafka/faults/request_names.h"
#include "sim/kafka/security/authorizer.h"
#include "sim/kafka/security/token_roles.h"
#include "sim/kafka/wire/messages/fetch.h"
#include "sim/kafka/wire/messages/produce.h"
#include "sim/kafka/wire/messages/share_fetch.h"
#include "sim/kafka/wire/messages/topics.h"

namespace wt::kafka {
namespace {

constexpr std::size_t kMaxGroups = 100'000;  // Beyond it, the measurement of another group starts again.
constexpr std::int64_t kMaxRate = 1'000'000'000'000'000;
constexpr std::int64_t kTokensPerPartition = 1'000'000;
constexpr std::int64_t kMaxTokens = std::numeric_limits<std::int64_t>::max() / 4;
constexpr std::int64_t kMaxInt32 = std::numeric_limits<std::int32_t>::max();

struct Quota {
  QuotaGroup group;
  std::int64_t rate = 1;  // in thousandths per second, which are millionths per millisecond
};

// Converts the bits of a positive double to thousandths.
std::int64_t thousandths_of(std::uint64_t bits) {
  constexpr std::uint64_t kImplicitBit = std::uint64_t{1} << 52;
  const int shift = 1075 - static_cast<int>(bits >> 52 & 0x7FF);
  if (shift <= 0) return kMaxRate;
  if (shift >= 63) return 1;
  const std::uint64_t scaled = ((bits & (kImplicitBit - 1)) | kImplicitBit) * 1000;
  const std::uint64_t rounded = (scaled + (std::uint64_t{1} << (shift - 1))) >> shift;
  return std::clamp<std::int64_t>(static_cast<std::int64_t>(rounded), 1, kMaxRate);
}

// The most specific entity counts: the user's name before the default user before no user, and within each
// of these the same for the client id.
std::optional<Quota> quota_of(const RequestContext& context, const std::string& name) {
  enum class Match : std::uint8_t { by_name, by_default, absent };
  const auto& quotas = context.broker.image().quotas();
  const std::string user(user_of(context.connection));
  const std::string client(context.client_id);
  for (const Match of_user : {Match::by_name, Match::by_default, Match::absent}) {
    for (const Match of_client : {Match::by_name, Match::by_default, Match::absent}) {
      controller::QuotaEntity entity;
      const auto add = [&entity](Match match, const char* type,
                                 const std::string& value) -> std::optional<std::string> {
        if (match == Match::absent) return std::nullopt;
        entity[type] = match == Match::by_name ? std::optional(value) : std::nullopt;
        return value;
      };
      QuotaGroup group{name, add(of_user, "user", user), add(of_client, "client-id", client)};
      const auto found = quotas.find(entity);
      if (found != quotas.end() && found->second.contains(name))
        return Quota{std::move(group), thousandths_of(found->second.at(name))};
    }
  }
  return std::nullopt;
}

template <class State>
State& state_of(std::map<QuotaGroup, State>& states, const QuotaGroup& group) {
  if (states.size() >= kMaxGroups && !states.contains(group)) states.erase(states.begin());
  return states[group];
}

template <class Topics, class Topic, class Partitions>
std::int64_t record_bytes(const Topics& topics, Partitions Topic::*partitions) {
  std::size_t bytes = 0;
  for (const Topic& topic : topics) {
    for (const auto& partition : topic.*partitions)
      bytes += partition.records ? total_size(*partition.records) : 0;
  }
  return static_cast<std::int64_t>(bytes);
}

std::int64_t record_bytes(const ShareFetchResponse& response) {
  std::size_t bytes = 0;
  for (const auto& topic : response.responses) {
    for (const auto& partition : topic.partitions) bytes += total_size(partition.records);
  }
  return static_cast<std::int64_t>(bytes);
}

void remove_records(FetchResponse& response) {
  for (auto& topic : response.responses) {
    for (auto& partition : topic.partitions) {
      partition.records.emplace();
      if (partition.aborted_transactions) partition.aborted_transactions->clear();
    }
  }
}

// The partitions that a request would create or delete. Kafka charges them even if it only validates.
struct Mutations {
  bool strict = false;  // Clients of this version understand THROTTLING_QUOTA_EXCEEDED.
  std::vector<std::pair<std::string, std::int64_t>> partitions_by_topic;
};

Mutations mutations_of(const RequestContext& context) {
  const auto existing = [&context](const std::string& name) -> std::int64_t {
    const controller::TopicState* topic = context.broker.image().topic(name);
    return topic == nullptr ? 0 : topic->partition_count();
  };
  Mutations mutations;
  const auto add = [&mutations](const std::string& topic, std::int64_t partitions) {
    if (partitions > 0) mutations.partitions_by_topic.emplace_back(topic, partitions);
  };
  const AnyMessage& body = context.request.body;
  if (const auto* create = body.get<CreateTopicsRequest>()) {
    mutations.strict = context.version() >= 6;
    for (const auto& topic : create->topics) {
      std::int64_t count =
          topic.num_partitions == -1 ? context.service.options().num_partitions : topic.num_partitions;
      if (!topic.assignments.empty()) count = static_cast<std::int64_t>(topic.assignments.size());
      // The controller rejects a bad name before it charges the quota.
      const bool is_valid = controller::validate_topic_name(topic.name, true).code == ErrorCode::kNone;
      if (is_valid && existing(topic.name) == 0) add(topic.name, count);
    }
  } else if (const auto* grow = body.get<CreatePartitionsRequest>()) {
    mutations.strict = context.version() >= 3;
    for (const auto& topic : grow->topics) {
      if (existing(topic.name) > 0) add(topic.name, topic.count - existing(topic.name));
    }
  } else if (body.get<DeleteTopicsRequest>() != nullptr) {
    mutations.strict = context.version() >= 5;
    const FaultNames names = names_in(context);
    for (const FaultNames::Partition& named : names.partitions) add(named.topic, existing(named.topic));
  }
  return mutations;
}

TopicSet changed_topics(const AnyMessage& body) {
  TopicSet changed;
  const auto add = [&changed](const auto& results) {
    for (const auto& result : results) {
      if (result.error_code == ErrorCode::kNone)
        changed.insert(std::optional<std::string>(result.name).value_or(""));
    }
  };
  if (const auto* created = body.get<CreateTopicsResponse>()) add(created->topics);
  if (const auto* grown = body.get<CreatePartitionsResponse>()) add(grown->results);
  if (const auto* deleted = body.get<DeleteTopicsResponse>()) add(deleted->responses);
  return changed;
}

std::optional<Quota> mutation_quota(const RequestContext& context) {
  if (context.service.controls() == nullptr) return std::nullopt;
  return quota_of(context, "controller_mutation_rate");
}

void take_tokens(std::int64_t& tokens, std::int64_t partitions) {
  tokens = std::max(-kMaxTokens, tokens - partitions * kTokensPerPartition);
}

// A bucket starts full and holds what the rate yields in all windows.
std::int64_t& tokens_of(const RequestContext& context, const Quota& quota) {
  std::shared_ptr<MutationQuotas>& quotas = context.service.controls()->mutation_quotas;
  if (quotas == nullptr) quotas = std::make_shared<MutationQuotas>();
  MutationQuotas::Bucket& bucket = state_of(quotas->buckets, quota.group);
  const auto yield = [&quota](std::int64_t time_ms) {
    return std::min(time_ms, kMaxTokens / quota.rate) * quota.rate;
  };
  const QuotaWindows& windows = context.service.options().mutation_quota_windows;
  const std::int64_t burst = yield(windows.count * windows.length_ms);
  const std::int64_t now_ms = to_ms(context.process.now());
  bucket.tokens =
      bucket.filled_ms < 0 ? burst : std::min(burst, bucket.tokens + yield(now_ms - bucket.filled_ms));
  bucket.filled_ms = now_ms;
  return bucket.tokens;
}

// A topic is admitted while the bucket is not in debt, however many partitions it has.
Task<Reply> run_mutations(Handler handler, RequestContext& context, const Quota& quota,
                          const Mutations& mutations) {
  TopicSet refused;
  std::int64_t tokens = tokens_of(context, quota);
  for (const auto& [topic, partitions] : mutations.partitions_by_topic) {
    if (mutations.strict && tokens < 0) refused.insert(topic);
    if (tokens >= 0) tokens -= partitions * kTokensPerPartition;
  }
  const FaultNames names = names_in(context);
  Reply reply =
      co_await run_without_topics(handler, context, names, refused, ErrorCode::kThrottlingQuotaExceeded);
  if (!reply.body) co_return reply;
  const TopicSet changed = changed_topics(reply.body);
  std::int64_t& left = tokens_of(context, quota);
  for (const auto& [topic, partitions] : mutations.partitions_by_topic) {
    if (changed.contains(topic)) take_tokens(left, partitions);
  }
  if (left < 0 && (!mutations.strict || !refused.empty()))
    throttle_client(context, reply, (quota.rate - 1 - left) / quota.rate);
  co_return reply;
}

// A response that is larger than the quota allows in all windows could never be sent.
std::unique_ptr<Request> limited_fetch(const RequestContext& context) {
  const auto* fetch = context.request.body.get<FetchRequest>();
  const std::optional<Quota> quota =
      fetch == nullptr ? std::nullopt : quota_of(context, "consumer_byte_rate");
  if (!quota) return nullptr;
  const QuotaWindows& windows = context.service.options().byte_quota_windows;
  const std::int64_t most_bytes =
      std::max<std::int64_t>(1, quota->rate / 1000 * ((windows.count - 1) * windows.length_ms / 1000));
  FetchRequest limited = *fetch;
  limited.max_bytes = static_cast<std::int32_t>(std::min<std::int64_t>(limited.max_bytes, most_bytes));
  limited.min_bytes = std::min(limited.min_bytes, limited.max_bytes);
  return request_with(context, std::move(limited));
}

}  // namespace

std::int64_t ByteQuotas::charge(const RequestContext& context, Reply& reply) {
  const auto* produce = context.request.body.get<ProduceRequest>();
  auto* fetch = reply.body ? reply.body.get<FetchResponse>() : nullptr;
  // A throttled ShareFetch keeps its records, because they are locked already.
  const auto* share_fetch = reply.body ? reply.body.get<ShareFetchResponse>() : nullptr;
  if (produce == nullptr && fetch == nullptr && share_fetch == nullptr) return 0;
  const std::optional<Quota> quota =
      quota_of(context, produce != nullptr ? "producer_byte_rate" : "consumer_byte_rate");
  if (!quota) return 0;
  const std::int64_t bytes =
      produce != nullptr
          ? record_bytes(produce->topic_data, &ProduceRequest::TopicProduceData::partition_data)
      : fetch != nullptr ? record_bytes(fetch->responses, &FetchResponse::FetchableTopicResponse::partitions)
                         : record_bytes(*share_fetch);
  const QuotaWindows& windows = context.service.options().byte_quota_windows;
  const std::int64_t now_ms = to_ms(context.process.now());
  std::deque<Sample>& samples = state_of(samples_, quota->group);
  while (!samples.empty() && now_ms - samples.front().start_ms >= windows.count * windows.length_ms)
    samples.pop_front();
  if (samples.empty() || now_ms - samples.back().start_ms >= windows.length_ms)
    samples.push_back({now_ms, 0});
  std::int64_t earlier_bytes = 0;
  for (const Sample& sample : samples) earlier_bytes += sample.bytes;
  // As in Kafka, a rate is measured over all windows but one even if the client has only just begun.
  const std::int64_t measured_ms =
      (windows.count - 1) * windows.length_ms + (now_ms - samples.front().start_ms) % windows.length_ms;
  const std::int64_t needed_ms =
      std::min(earlier_bytes + bytes, kMaxTokens / 1'000'000) * 1'000'000 / quota->rate;
  const std::int64_t throttle_ms = std::max<std::int64_t>(0, needed_ms - measured_ms);
  // A single batch that exceeds the quota is still delivered, so that the consumer makes progress.
  if (fetch != nullptr && throttle_ms > 0 && earlier_bytes > 0) {
    remove_records(*fetch);
  } else {
    samples.back().bytes += bytes;
  }
  return throttle_ms;
}

Task<Reply> run_within_quotas(RequestContext& context) {
  const Handler handler = find_handler(context.request.api->key);
  const Mutations mutations = mutations_of(context);
  std::optional<Quota> quota;
  if (!mutations.partitions_by_topic.empty()) quota = mutation_quota(context);
  if (quota) {
    Reply reply = co_await run_mutations(handler, context, *quota, mutations);
    co_return reply;
  }
  const std::unique_ptr<Request> limited = limited_fetch(context);
  RequestContext within = with_request(context, limited != nullptr ? *limited : context.request);
  Reply reply = co_await handler(within);
  co_return reply;
}

bool admit_automatic_creation(const RequestContext& context, std::int64_t partitions) {
  const std::optional<Quota> quota = mutation_quota(context);
  if (!quota) return true;
  std::int64_t& tokens = tokens_of(context, *quota);
  if (tokens < 0) return false;
  take_tokens(tokens, partitions);
  return true;
}

void throttle_client(const RequestContext& context, Reply& reply, std::int64_t time_ms) {
  const auto limited_ms = static_cast<std::int32_t>(std::min(time_ms, kMaxInt32));
  TimeNs& muted_until_ns = context.connection.muted_until_ns;
  muted_until_ns = std::max(muted_until_ns, saturating_add(context.process.now(), from_ms(limited_ms)));
  context.process.trace("kafka.throttled"_label, context.connection.id, limited_ms);
  if (!reply.body) return;
  for (const schema::Field& field : reply.body.table().all()) {
    if (std::string_view(field.name) != "throttle_time_ms" || !field.versions.contains(context.version()))
      continue;
    auto& told_ms = schema::as<std::int32_t>(schema::member_of(field, reply.body.object()));
    told_ms = std::max(told_ms, limited_ms);
  }
}

}  // namespace wt::kafka
