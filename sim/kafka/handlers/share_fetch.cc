// ShareFetch (78) and ShareAcknowledge (79).
#include "sim/kafka/wire/messages/share_fetch.h"

#include <algorithm>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "sim/kafka/handlers/handlers.h"
#include "sim/kafka/handlers/partition_errors.h"
#include "sim/kafka/security/token_roles.h"
#include "sim/kafka/server/service.h"
#include "sim/kafka/share/leader.h"
#include "sim/kernel/kernel.h"

namespace wt::kafka {
namespace {

constexpr std::int32_t kOpeningEpoch = 0;
constexpr std::int32_t kClosingEpoch = -1;
constexpr std::size_t kMaxMemberId_bytes = 36;
// A session reports further refused partitions once and forgets them.
constexpr std::size_t kMaxRefusedPartitions = 10'000;

using Acknowledgements = std::map<SharePartitionId, std::vector<Acknowledgement>>;
struct AcknowledgeResult {
  ErrorCode code = ErrorCode::kNone;
  std::optional<std::string> message;
};
using AcknowledgeResults = std::map<SharePartitionId, AcknowledgeResult>;
using Acquisitions = std::map<SharePartitionId, ShareAcquisition>;

// It ends the wait of a fetch when one of its logs or share partitions changes, or when the client leaves.
class ShareWait final : public broker::PartitionListener {
 public:
  ShareWait(const RequestContext& context, const ShareSession& session)
      : connection_(context.connection), queue_(context.process) {
    connection_.waiting = &queue_;
    for (const auto& [id, partition] : session.partitions) {
      shares_.emplace_back(partition)->waiters.push_back(this);
      const broker::Found found = context.broker.find(id.first, id.second);
      if (found.partition != nullptr) logs_.emplace_back(found.partition)->listen(*this);
    }
  }
  ShareWait(const ShareWait&) = delete;
  ShareWait& operator=(const ShareWait&) = delete;
  ~ShareWait() override {
    connection_.waiting = nullptr;
    for (const auto& share : shares_) std::erase(share->waiters, this);
    for (const auto& log : logs_) log->unlisten(*this);
  }

  void on_partition_changed(const broker::PartitionChange&) override {
    changed_ = true;
    queue_.notify_all();
  }
  // It returns whether there is a reason to look for records again.
  Task<bool> until(TimeNs deadline_ns) {
    if (!changed_ && !connection_.client_left)
      co_await queue_.wait_until(deadline_ns, TimerKind::park, connection_.id);
    co_return std::exchange(changed_, false);
  }

 private:
  ConnectionState& connection_;
  WaitQueue queue_;
  bool changed_ = false;
  std::vector<std::shared_ptr<SharePartition>> shares_;
  std::vector<std::shared_ptr<broker::Partition>> logs_;
};

template <class Body>
Acknowledgements acknowledgements_of(const Body& request) {
  Acknowledgements all;
  for (const auto& topic : request.topics) {
    for (const auto& partition : topic.partitions) {
      for (const auto& batch : partition.acknowledgement_batches)
        all[{topic.topic_id, partition.partition_index}].push_back(
            {batch.first_offset, batch.last_offset, batch.acknowledge_types});
    }
  }
  return all;
}

// It returns null and sets `code` if the request is refused as a whole.
template <class Body>
std::shared_ptr<ShareSession> session_of(const RequestContext& context, const Body& request, bool may_open,
                                         ErrorCode& code) {
  const auto refuse = [&code](ErrorCode why) {
    code = why;
    return std::shared_ptr<ShareSession>();
  };
  if (!has_share_groups(context.broker.image())) return refuse(ErrorCode::kUnsupportedVersion);
  const std::string group = request.group_id.value_or("");
  const std::string member = request.member_id.value_or("");
  if (group.empty() || member.empty() || member.size() > kMaxMemberId_bytes)
    return refuse(ErrorCode::kInvalidRequest);
  ShareLeader& leader = context.service.shares();
  if (request.share_session_epoch == kOpeningEpoch) {
    if (!may_open) return refuse(ErrorCode::kInvalidShareSessionEpoch);
    if (!acknowledgements_of(request).empty()) return refuse(ErrorCode::kInvalidRequest);
    std::shared_ptr<ShareSession> opened = leader.open(group, member, context.connection.id);
    return opened != nullptr ? opened : refuse(ErrorCode::kShareSessionLimitReached);
  }
  std::shared_ptr<ShareSession> session = leader.find(group, member);
  if (session == nullptr) return refuse(ErrorCode::kShareSessionNotFound);
  if (request.share_session_epoch == kClosingEpoch) return session;
  if (request.share_session_epoch != session->next_epoch) return refuse(ErrorCode::kInvalidShareSessionEpoch);
  session->next_epoch = std::max(1, next_epoch(session->next_epoch));
  return session;
}

ErrorCode check_partition(const RequestContext& context, const SharePartitionId& id) {
  const controller::TopicState* topic = context.broker.image().topic(id.first);
  if (topic == nullptr) return ErrorCode::kUnknownTopicId;
  if (!may_consume(context, topic->name)) return ErrorCode::kTopicAuthorizationFailed;
  return topic->partition(id.second) == nullptr ? ErrorCode::kUnknownTopicOrPartition : ErrorCode::kNone;
}

std::optional<std::string> message_of_acknowledgement(ErrorCode code) {
  if (code == ErrorCode::kInvalidRecordState)
    return "The member does not hold the locks of all these records.";
  if (code == ErrorCode::kInvalidRequest) return "The offsets reach beyond the records that were acquired.";
  return std::nullopt;
}

Task<AcknowledgeResults> acknowledge_all(RequestContext& context, ShareSession& session,
                                         const ShareSettings& settings, const Acknowledgements& all,
                                         bool renews) {
  AcknowledgeResults results;
  for (const auto& entry : all) {
    ErrorCode code = check_partition(context, entry.first);
    if (code != ErrorCode::kUnknownTopicId && !are_well_formed(entry.second, renews))
      code = ErrorCode::kInvalidRequest;
    if (code == ErrorCode::kNone && !settings.may_renew && !are_well_formed(entry.second, false))
      code = ErrorCode::kInvalidRecordState;
    // Only a fetch makes a broker load a share partition.
    const ShareStateKey key{session.group, entry.first.first, entry.first.second};
    if (code == ErrorCode::kNone && context.service.shares().partition(key) == nullptr) {
      code = ErrorCode::kUnknownTopicOrPartition;
      results[entry.first].message = general_message(code);
    }
    if (code == ErrorCode::kNone) {
      const std::shared_ptr<SharePartition> partition = context.service.shares().use(session, entry.first);
      code = co_await partition->acknowledge(session.member, settings, entry.second);
      results[entry.first].message = message_of_acknowledgement(code);
    }
    results[entry.first].code = code;
  }
  co_return results;
}

// It returns the partitions that have records or an error. The first one rotates, so that none starves. With
// `max_records` of 0 it only loads their states.
Task<Acquisitions> acquire_all(RequestContext& context, const ShareSession& session,
                               const ShareSettings& settings, std::int32_t max_records) {
  const auto& request = context.body<ShareFetchRequest>();
  ShareBudget budget;
  budget.records = max_records;
  budget.batch_size = request.batch_size;
  budget.bytes = std::min<std::int64_t>(request.max_bytes,
                                        static_cast<std::int64_t>(context.service.options().fetch_max_bytes));
  budget.is_exact = request.share_acquire_mode == 1;
  std::vector<std::pair<SharePartitionId, std::shared_ptr<SharePartition>>> order(session.partitions.begin(),
                                                                                  session.partitions.end());
  if (!order.empty())
    std::rotate(order.begin(), order.begin() + (session.next_epoch - 1) % std::ssize(order), order.end());
  Acquisitions found;
  for (const auto& entry : order) {
    ShareAcquisition acquisition;
    acquisition.code = check_partition(context, entry.first);
    if (acquisition.code == ErrorCode::kNone)
      acquisition = co_await entry.second->acquire(session.member, settings, budget);
    // Clients take this error of a partition for fatal, although the next fetch may succeed.
    if (acquisition.code == ErrorCode::kCoordinatorNotAvailable) continue;
    if (acquisition.code != ErrorCode::kNone || !acquisition.ranges.empty())
      found[entry.first] = std::move(acquisition);
  }
  co_return found;
}

Task<Acquisitions> acquire_or_wait(RequestContext& context, const ShareSession& session,
                                   const ShareSettings& settings) {
  const auto& request = context.body<ShareFetchRequest>();
  const TimeNs deadline_ns = saturating_add(context.process.now(), from_ms(std::max(0, request.max_wait_ms)));
  const std::int32_t min_bytes = std::min(request.min_bytes, request.max_bytes);
  ShareWait wait(context, session);
  for (bool is_last = false;;) {
    is_last = is_last || context.process.now() >= deadline_ns;
    Acquisitions found;
    std::int64_t available_bytes = 0;
    const bool counts = min_bytes > 1 && !is_last;
    if (counts) {
      found = co_await acquire_all(context, session, settings, 0);
      for (const auto& [id, partition] : session.partitions)
        available_bytes += partition->available_bytes(settings);
    }
    if (!counts || !found.empty() || available_bytes >= min_bytes)
      found = co_await acquire_all(context, session, settings, request.max_records);
    if (!found.empty() || is_last) co_return found;
    const bool changed = co_await wait.until(deadline_ns);
    if (context.connection.client_left) co_return found;
    is_last = !changed;
  }
}

// The partitions must come in ascending order.
template <class Response>
auto& add_partition(const RequestContext& context, Response& response, const SharePartitionId& id,
                    bool with_leader) {
  if (response.responses.empty() || response.responses.back().topic_id != id.first)
    response.responses.emplace_back().topic_id = id.first;
  auto& partition = response.responses.back().partitions.emplace_back();
  partition.partition_index = id.second;
  if (!with_leader) return partition;
  const broker::LeaderHint hint = context.broker.leader_of(id.first, id.second);
  partition.current_leader = {hint.leader, hint.epoch};
  add_endpoint(response.node_endpoints, context.broker, hint.leader);
  return partition;
}

// It returns the partitions that the response has to mention.
Acquisitions update_session(const RequestContext& context, ShareSession& session) {
  const auto& request = context.body<ShareFetchRequest>();
  std::set<SharePartitionId> added = std::exchange(session.refused, {});
  for (const auto& topic : request.topics) {
    for (const auto& partition : topic.partitions) {
      const SharePartitionId id(topic.topic_id, partition.partition_index);
      if (!session.partitions.contains(id)) added.insert(id);
    }
  }
  for (const auto& topic : request.forgotten_topics_data) {
    for (const std::int32_t number : topic.partitions) {
      session.partitions.erase({topic.topic_id, number});
      added.erase({topic.topic_id, number});
    }
  }
  Acquisitions mentioned;
  for (const auto& [id, partition] : session.partitions) {
    if (const ErrorCode code = check_partition(context, id); code != ErrorCode::kNone)
      mentioned[id].code = code;
  }
  for (const SharePartitionId& id : added) {
    const ErrorCode code = mentioned[id].code = check_partition(context, id);
    if (code == ErrorCode::kNone) {
      session.partitions[id] = context.service.shares().use(session, id);
    } else if (session.refused.size() < kMaxRefusedPartitions) {
      session.refused.insert(id);
    }
  }
  return mentioned;
}

}  // namespace

Task<Reply> handle_share_fetch(RequestContext& context) {
  const auto& request = context.body<ShareFetchRequest>();
  ShareFetchResponse response;
  const bool asks_for_records = request.max_bytes != 0 || request.min_bytes != 0 ||
                                request.max_records != 0 || request.max_wait_ms != 0;
  if (request.is_renew_ack && asks_for_records && has_share_groups(context.broker.image())) {
    response.error_code = ErrorCode::kInvalidRequest;
    co_return answer_with(std::move(response));
  }
  const std::shared_ptr<ShareSession> session = session_of(context, request, true, response.error_code);
  // Kafka delays this refusal, so that the client does not try again at once.
  if (response.error_code == ErrorCode::kShareSessionLimitReached)
    co_await context.process.sleep(from_ms(std::max(0, request.max_wait_ms)), TimerKind::park,
                                   context.connection.id);
  if (session == nullptr) co_return answer_with(std::move(response));
  const ShareSettings settings = context.service.shares().settings(session->group);
  const Acknowledgements acknowledgements = acknowledgements_of(request);
  AcknowledgeResults acknowledged =
      co_await acknowledge_all(context, *session, settings, acknowledgements, request.is_renew_ack);
  Acquisitions results;
  if (request.share_session_epoch == kClosingEpoch) {
    co_await context.service.shares().close(session);
  } else {
    Acquisitions mentioned = update_session(context, *session);
    // Unlike a Fetch, a ShareFetch with a limit of 0 bytes does not get one batch anyway.
    if (request.max_records > 0 && request.max_bytes > 0)
      results = co_await acquire_or_wait(context, *session, settings);
    // A request that renews locks fetches nothing, and so has no errors of a fetch.
    if (!request.is_renew_ack) results.merge(mentioned);
  }
  for (const auto& [id, result] : acknowledged) results.try_emplace(id);
  response.acquisition_lock_timeout_ms = settings.lock_duration_ms;
  for (auto& [id, result] : results) {
    const AcknowledgeResult& acknowledgement = acknowledged[id];
    auto& partition = add_partition(context, response, id,
                                    result.code == ErrorCode::kNotLeaderOrFollower ||
                                        acknowledgement.code == ErrorCode::kNotLeaderOrFollower);
    partition.error_code = result.code;
    partition.acknowledge_error_code = acknowledgement.code;
    partition.acknowledge_error_message = acknowledgement.message;
    partition.records = std::move(result.records);
    for (const ShareWindow::Range& range : result.ranges)
      partition.acquired_records.push_back({range.first_offset, range.last_offset, range.delivery_count});
  }
  co_return answer_with(std::move(response));
}

Task<Reply> handle_share_acknowledge(RequestContext& context) {
  const auto& request = context.body<ShareAcknowledgeRequest>();
  ShareAcknowledgeResponse response;
  const std::shared_ptr<ShareSession> session = session_of(context, request, false, response.error_code);
  if (session == nullptr) co_return answer_with(std::move(response));
  const ShareSettings settings = context.service.shares().settings(session->group);
  const Acknowledgements acknowledgements = acknowledgements_of(request);
  const AcknowledgeResults results =
      co_await acknowledge_all(context, *session, settings, acknowledgements, request.is_renew_ack);
  if (request.share_session_epoch == kClosingEpoch) co_await context.service.shares().close(session);
  response.acquisition_lock_timeout_ms = settings.lock_duration_ms;
  for (const auto& [id, result] : results) {
    auto& partition = add_partition(context, response, id, result.code == ErrorCode::kNotLeaderOrFollower);
    partition.error_code = result.code;
    partition.error_message = result.message;
  }
  co_return answer_with(std::move(response));
}

}  // namespace wt::kafka
