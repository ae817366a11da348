// FindCoordinator (10).
#include "sim/kafka/wire/messages/coordinator.h"

#include <algorithm>
#include <charconv>

#include "sim/broker/broker.h"
#include "sim/config/resolver.h"
#include "sim/config/rows.h"
#include "sim/kafka/groups/coordinator.h"
#include "sim/kafka/handlers/handlers.h"
#include "sim/kafka/security/authorizer.h"
#include "sim/kafka/server/missing.h"
#include "sim/kafka/server/service.h"
#include "sim/kafka/share/leader.h"
#include "sim/kafka/transactions/coordinator.h"

namespace wt::kafka {
namespace {

constexpr Version kFirstVersionWithKeys = 4;
constexpr Version kFirstVersionWithShareKeys = 6;
constexpr std::string_view kMalformedRequest =
    "This most likely occurs because of a request being malformed by the client library or the message was "
    "sent "
    "to an incompatible broker. See the broker logs for more details.";

enum class KeyType : std::int8_t { group = 0, transaction = 1, share = 2 };

struct Found {
  ErrorCode code = ErrorCode::kCoordinatorNotAvailable;
  std::int32_t node = -1;
  std::string host;
  std::int32_t port = -1;
};

const controller::TopicState* coordinators_topic(const RequestContext& context, KeyType type) {
  const std::string_view of_groups = type == KeyType::share ? kShareStateTopic : kOffsetsTopic;
  return context.broker.image().topic(type == KeyType::transaction ? kTransactionsTopic : of_groups);
}

// The leader of the partition that the key belongs to. Without the topic it is created: the client asks
// again.
Found find_leader(RequestContext& context, KeyType type, std::string_view key) {
  Found found;
  const bool transaction = type == KeyType::transaction;
  const controller::MetadataImage& image = context.broker.image();
  const controller::TopicState* topic = coordinators_topic(context, type);
  if (topic == nullptr) {
    if (transaction) {
      context.service.transactions().create_topic();
    } else if (type == KeyType::share) {
      context.service.shares().coordinator().create_topic();
    } else {
      context.service.groups().create_topic();
    }
    return found;
  }
  const std::int32_t number = group_partition(key, topic->partition_count());
  const std::int32_t leader = topic->partition(number)->leader;
  const auto address =
      leader < 0 || !image.is_active(leader) ? std::nullopt : context.broker.endpoint_of(leader);
  if (leader < 0 && transaction) {
    log_missing(context, "the coordinator of '" + std::string(key) + "' is not there, because " +
                             topic->name + "-" + std::to_string(number) + " has no leader");
  }
  if (!address) return found;
  found.code = ErrorCode::kNone;
  found.node = leader;
  found.host = address->host;
  found.port = address->port;
  return found;
}

// "group:topic id:partition"
bool is_share_key(std::string_view key) {
  const std::size_t last = key.rfind(':');
  const std::size_t first = last == 0 || last == key.npos ? key.npos : key.rfind(':', last - 1);
  if (first == key.npos || first == 0) return false;
  std::int32_t partition = 0;
  const char* end = key.data() + key.size();
  const auto parsed = std::from_chars(key.data() + last + 1, end, partition);
  return parsed.ec == std::errc() && parsed.ptr == end &&
         Uuid::from_text(key.substr(first + 1, last - first - 1)).has_value();
}

// Returns kNone if the client may look for this coordinator.
ErrorCode denial_of(const RequestContext& context, KeyType type, std::string_view key) {
  if (!context.service.options().authorizer) return ErrorCode::kNone;
  const Authorizer authorizer(context);
  if (type == KeyType::group && !authorizer.check(AclOperation::describe, AclResourceType::group, key))
    return ErrorCode::kGroupAuthorizationFailed;
  if (type == KeyType::transaction &&
      !authorizer.check(AclOperation::describe, AclResourceType::transactional_id, key))
    return ErrorCode::kTransactionalIdAuthorizationFailed;
  if (type == KeyType::share && context.version() >= kFirstVersionWithShareKeys &&
      !authorizer.check(AclOperation::cluster_action, AclResourceType::cluster,
                        controller::kClusterResourceName))
    return ErrorCode::kClusterAuthorizationFailed;
  return ErrorCode::kNone;
}

Found find_coordinator(RequestContext& context, KeyType type, std::string_view key) {
  Found found;
  if (const ErrorCode denial = denial_of(context, type, key); denial != ErrorCode::kNone) {
    found.code = denial;
    return found;
  }
  if (type != KeyType::share || (context.version() >= kFirstVersionWithShareKeys && is_share_key(key)))
    return find_leader(context, type, key);
  found.code = ErrorCode::kInvalidRequest;
  return found;
}

// A new Kafka responds with an error while it creates the topic, after which clients back off for seconds.
// The wait ends when the metadata stands still, so that a topic that cannot be created still gives that
// error.
Task<void> await_coordinators_topic(RequestContext& context, KeyType type) {
  constexpr int kMostChanges = 16;
  const auto& request = context.body<FindCoordinatorRequest>();
  const auto starts_creation = [&context, type](const std::string& key) {
    return find_coordinator(context, type, key).code == ErrorCode::kCoordinatorNotAvailable;
  };
  if (context.version() < kFirstVersionWithKeys
          ? !starts_creation(request.key)
          : std::ranges::none_of(request.coordinator_keys, starts_creation))
    co_return;
  for (int change = 0; change < kMostChanges && coordinators_topic(context, type) == nullptr; ++change) {
    const controller::MetadataOffset next = context.broker.image().end_offset() + 1;
    co_await context.broker.follower().catch_up_briefly(next);
    if (context.broker.image().end_offset() < next) break;
  }
}

// Before version 4 a share key is no key at all.
bool is_known(std::int8_t type, Version version) {
  const auto last = version < kFirstVersionWithKeys ? KeyType::transaction : KeyType::share;
  return type >= 0 && type <= static_cast<std::int8_t>(last);
}

std::string lookup_message(ErrorCode code) {
  if (code == ErrorCode::kNone) return "NONE";
  return code == ErrorCode::kCoordinatorNotAvailable ? "The coordinator is not available."
                                                     : denial_message(code);
}

template <class Answer>
void fill(Answer& answer, const Found& found) {
  answer.error_code = found.code;
  answer.node_id = found.node;
  answer.host = found.host;
  answer.port = found.port;
}

}  // namespace

Task<Reply> handle_find_coordinator(RequestContext& context) {
  const auto& request = context.body<FindCoordinatorRequest>();
  const bool known = is_known(request.key_type, context.version());
  const auto type = static_cast<KeyType>(request.key_type);
  if (known && coordinators_topic(context, type) == nullptr &&
      config::Resolver(context.service.groups().options().static_configs)
          .get(config::broker::kAwaitCoordinators))
    co_await await_coordinators_topic(context, type);
  Found refused;
  refused.code = ErrorCode::kInvalidRequest;
  FindCoordinatorResponse response;
  if (context.version() < kFirstVersionWithKeys) {
    const Found found = known ? find_coordinator(context, type, request.key) : refused;
    fill(response, found);
    response.error_message = known ? lookup_message(found.code) : std::string(kMalformedRequest);
    co_return answer_with(std::move(response));
  }
  // From version 4 on nothing is said of an error, unless the request as a whole is wrong.
  for (const std::string& key : request.coordinator_keys) {
    auto& coordinator = response.coordinators.emplace_back();
    coordinator.key = key;
    fill(coordinator, known ? find_coordinator(context, type, key) : refused);
    if (!known) coordinator.error_message = kMalformedRequest;
    if (coordinator.error_code == ErrorCode::kClusterAuthorizationFailed)
      coordinator.error_message = denial_message(coordinator.error_code);
  }
  co_return answer_with(std::move(response));
}

}  // namespace wt::kafka
