// StreamsGroup: one heartbeat, from finding its member to its records and its response.
#include <algorithm>
#include <utility>

#include "sim/kafka/groups/streams/assignor.h"
#include "sim/kafka/groups/streams/group.h"
#include "sim/kafka/groups/streams/invariants.h"

namespace wt::kafka {
namespace {

using controller::Error;
using StreamsRequest = StreamsGroupHeartbeatRequest;
using StreamsResponse = StreamsGroupHeartbeatResponse;

constexpr std::int32_t kTaskOffsetInterval_ms = 60'000;
constexpr std::int64_t kAcceptableRecoveryLag = 10'000;
constexpr std::size_t kFailuresInStatus = 3;

StreamsHeartbeatResult refused_heartbeat(const Error& error) {
  StreamsHeartbeatResult result;
  result.response.error_code = error.code;
  if (!error.message.empty()) result.response.error_message = error.message;
  return result;
}

// The order of subtopologies means nothing, so they are kept sorted.
StreamsTopology sorted_topology(const StreamsRequest::Topology& sent) {
  StreamsTopology topology{sent.epoch, sent.subtopologies};
  std::ranges::stable_sort(topology.subtopologies, {}, &StreamsSubtopology::subtopology_id);
  return topology;
}

std::vector<StreamsGroupDescribeParts::TaskOffset> sorted_offsets(
    const std::vector<StreamsRequest::TaskOffset>& sent) {
  std::map<StreamsTask, std::int64_t> by_task;
  for (const StreamsRequest::TaskOffset& entry : sent)
    by_task[{entry.subtopology_id, entry.partition}] = entry.offset;
  std::vector<StreamsGroupDescribeParts::TaskOffset> offsets;
  offsets.reserve(by_task.size());
  for (const auto& [task, offset] : by_task) offsets.push_back({task.subtopology, task.partition, offset});
  return offsets;
}

bool same_endpoint(const StreamsGroupMemberMetadataValue& a, const StreamsGroupMemberMetadataValue& b) {
  if (!a.user_endpoint || !b.user_endpoint) return a.user_endpoint.has_value() == b.user_endpoint.has_value();
  return same_fields(*a.user_endpoint, *b.user_endpoint);
}

bool same_for_assignor(const StreamsGroupMemberMetadataValue& a, const StreamsGroupMemberMetadataValue& b) {
  return a.topology_epoch == b.topology_epoch && a.rack_id == b.rack_id && a.process_id == b.process_id &&
         std::ranges::equal(a.client_tags, b.client_tags, same_fields<StreamsRequest::KeyValue>);
}

}  // namespace

class StreamsGroup::Heartbeat {
 public:
  Heartbeat(StreamsGroup& group, const Caller& caller, const StreamsRequest& request)
      : group_(group), caller_(caller), request_(request), settings_(group.host_.settings(group.id_)) {
    if (request.active_tasks)
      owned_ = StreamsTasks{read_tasks(*request.active_tasks), read_tasks(*request.standby_tasks)};
  }

  // The records count only if it returns no error.
  Error run() {
    result.response.member_id = request_.member_id;
    if (request_.member_epoch < 0) return leave();
    for (const auto step : {&Heartbeat::find_member, &Heartbeat::update_member, &Heartbeat::update_topology,
                            &Heartbeat::check_owned_tasks}) {
      if (Error error = (this->*step)(); !error.ok()) return error;
    }
    keep_task_offsets();
    update_epoch();
    reconcile();
    respond();
    return {};
  }

  StreamsHeartbeatResult result;
  std::vector<GroupRecord> records;

 private:
  bool joins() const { return request_.member_epoch == kJoinEpoch; }
  void add_status(StreamsStatusCode code, std::string detail) {
    result.response.status->push_back(streams_status(code, std::move(detail)));
  }
  void write_current(const CurrentTasks& current) {
    records.push_back(group_record(StreamsGroupCurrentMemberAssignmentKey{group_.id_, request_.member_id},
                                   to_record(current)));
  }
  void note_shutdown() {
    if (request_.shutdown_application && !group_.shutdown_requester_)
      group_.shutdown_requester_ = request_.member_id;
  }

  // Finds a member that has joined before.
  Error identify() {
    Error error = group_.check_member(request_.member_id, request_.instance_id);
    if (error.ok()) before_ = group_.members_.at(request_.member_id);
    return error;
  }

  Error leave() {
    // Kafka also takes the request from somebody who is no member, as one that was fenced has to stop the
    // others.
    if (!group_.members_.empty()) note_shutdown();
    if (Error error = identify(); !error.ok()) return error;
    result.response.member_epoch = request_.member_epoch;
    group_.host_.trace_change(
        "group.streams.left"_label,
        {GroupChangeKind::left, GroupKind::streams, group_.id_, request_.member_id, before_.current.epoch});
    if (request_.member_epoch != kStaticLeaveEpoch) {
      group_.remove_member(request_.member_id, records);
      return {};
    }
    // A static member keeps its tasks for its successor, until its session ends.
    StreamsMember away = before_;
    away.current.epoch = kStaticLeaveEpoch;
    away.current.revoking = {};
    for (auto& [task, epoch] : away.current.assigned_at) epoch = 0;
    write_current(away.current);
    group_.time_revocation(request_.member_id, away.membership());
    return {};
  }

  Error find_member() {
    previous_id_ = request_.member_id;
    if (!joins()) {
      const Error error = identify();
      return error.ok()
                 ? group_.check_epoch(before_.membership(), request_.member_epoch, claims_only_assigned())
                 : error;
    }
    const std::string* const owner =
        request_.instance_id ? group_.instance_owner(*request_.instance_id) : nullptr;
    if (owner != nullptr) return succeed(*owner, group_.members_.at(*owner));
    if (const auto known = group_.members_.find(request_.member_id); known != group_.members_.end()) {
      before_ = known->second;
    } else {
      before_.metadata.topology_epoch = -1;
    }
    return group_.check_capacity(request_.member_id, settings_.streams_max_size);
  }

  // A static member comes back, usually under another member id, and takes over what it had.
  Error succeed(const std::string& old_id, const StreamsMember& old) {
    if (Error error = group_.check_released(old_id, request_.member_id, *request_.instance_id); !error.ok())
      return error;
    previous_id_ = old_id;
    before_ = old;
    before_.current.epoch = before_.current.previous_epoch = 0;
    // Tombstones of the same id would also end the session that this heartbeat starts.
    if (old_id != request_.member_id) group_.write_tombstones(old_id, records);
    // If the new id was that of another member, its tasks are free now and need a new assignment.
    rebalance_ = old_id != request_.member_id && group_.members_.contains(request_.member_id);
    records.push_back(
        group_record(StreamsGroupMemberMetadataKey{group_.id_, request_.member_id}, before_.metadata));
    group_.write_target(request_.member_id, group_.target_of(old_id), records);
    write_current(before_.current);
    return {};
  }

  bool claims_only_assigned() const {
    const StreamsTasks& assigned = before_.current.assigned;
    return owned_ && request_.warmup_tasks->empty() &&
           std::ranges::includes(assigned.active, owned_->active) &&
           std::ranges::includes(assigned.standby, owned_->standby);
  }

  Error update_member() {
    after_ = before_;
    StreamsGroupMemberMetadataValue& metadata = after_.metadata;
    metadata.client_id = caller_.client_id;
    metadata.client_host = caller_.client_host;
    if (request_.instance_id) metadata.instance_id = request_.instance_id;
    if (request_.rack_id) metadata.rack_id = request_.rack_id;
    if (request_.rebalance_timeout_ms != -1) metadata.rebalance_timeout_ms = request_.rebalance_timeout_ms;
    if (request_.topology) metadata.topology_epoch = request_.topology->epoch;
    if (request_.process_id) metadata.process_id = *request_.process_id;
    if (request_.user_endpoint || joins()) metadata.user_endpoint = request_.user_endpoint;
    if (request_.client_tags) {
      metadata.client_tags = *request_.client_tags;
      std::ranges::stable_sort(metadata.client_tags, {}, &StreamsRequest::KeyValue::key);
      if (std::ranges::adjacent_find(metadata.client_tags, {}, &StreamsRequest::KeyValue::key) !=
          metadata.client_tags.end())
        return Error(ErrorCode::kUnknownServerError);
    }
    if (same_fields(metadata, before_.metadata)) return {};
    records.push_back(group_record(StreamsGroupMemberMetadataKey{group_.id_, request_.member_id}, metadata));
    rebalance_ = rebalance_ || !request_.instance_id || !same_for_assignor(metadata, before_.metadata);
    return {};
  }

  Error update_topology() {
    const controller::MetadataImage& image = group_.host_.image();
    if (!group_.topology_) {
      if (!request_.topology) return Error(ErrorCode::kUnknownServerError);
      first_topology_ = sorted_topology(*request_.topology);
      first_configured_ = configure_topology(first_topology_, image);
      records.push_back(group_record(StreamsGroupTopologyKey{group_.id_}, first_topology_));
      return first_configured_.error;
    }
    if (request_.topology && request_.topology->epoch < 0) return Error(ErrorCode::kUnknownServerError);
    if (after_.metadata.topology_epoch < topology().epoch) {
      add_status(StreamsStatusCode::stale_topology,
                 "The member's topology epoch " + std::to_string(after_.metadata.topology_epoch) +
                     " is behind the group's topology epoch " + std::to_string(topology().epoch) + ".");
    } else if (request_.topology && !same_fields(sorted_topology(*request_.topology), *group_.topology_)) {
      return Error(ErrorCode::kInvalidRequest, "Topology updates are not supported yet.");
    }
    if (!group_.configured_ || group_.configured_at_ != image.end_offset()) {
      group_.configured_ = configure_topology(*group_.topology_, image);
      group_.configured_at_ = image.end_offset();
    }
    return group_.configured_->error;
  }

  const StreamsTopology& topology() const { return group_.topology_ ? *group_.topology_ : first_topology_; }
  const ConfiguredTopology& configured() const {
    return group_.topology_ ? *group_.configured_ : first_configured_;
  }

  Error check_owned_tasks() {
    if (!owned_ || !configured().ready()) return {};
    for (const auto* list : {&request_.active_tasks, &request_.standby_tasks, &request_.warmup_tasks}) {
      for (const StreamsRequest::TaskIds& ids : **list) {
        const auto tasks = configured().tasks.find(ids.subtopology_id);
        if (tasks == configured().tasks.end())
          return Error(ErrorCode::kInvalidRequest,
                       "Subtopology " + ids.subtopology_id + " does not exist in the topology.");
        for (const std::int32_t partition : ids.partitions) {
          if (partition >= 0 && partition < tasks->second.count) continue;
          return Error(ErrorCode::kInvalidRequest, "Task " + std::to_string(partition) + " for subtopology " +
                                                       ids.subtopology_id +
                                                       " is invalid. Number of tasks for this subtopology: " +
                                                       std::to_string(tasks->second.count));
        }
      }
    }
    return {};
  }

  void keep_task_offsets() {
    if (request_.task_offsets)
      group_.task_offsets_[request_.member_id].positions = sorted_offsets(*request_.task_offsets);
    if (request_.task_end_offsets)
      group_.task_offsets_[request_.member_id].ends = sorted_offsets(*request_.task_end_offsets);
  }

  void update_epoch() {
    StreamsGroupMetadataValue next = group_.metadata_;
    next.metadata_hash = configured().metadata_hash;
    next.validated_topology_epoch = configured().ready() ? topology().epoch : -1;
    next.last_assignment_configs = std::vector<StreamsRequest::KeyValue>{
        StreamsRequest::KeyValue{"num.standby.replicas", std::to_string(settings_.streams_standby_replicas)}};
    group_epoch_ = next.epoch;
    if (!rebalance_ && same_fields(next, group_.metadata_)) return;
    group_epoch_ = next.epoch = next_epoch(next.epoch);
    records.push_back(group_record(StreamsGroupMetadataKey{group_.id_}, std::move(next)));
  }

  // Returns the epoch of the target assignment and this member's part of it.
  std::pair<std::int32_t, StreamsTasks> update_target() {
    const std::int32_t epoch = group_.assignment_.assignment_epoch;
    if (group_.members_.empty()) group_.start_initial_delay();
    if (group_.delayed_) {
      add_status(StreamsStatusCode::assignment_delayed,
                 "Assignment delayed due to the configured initial rebalance delay.");
      return {epoch, StreamsTasks()};
    }
    if (epoch >= group_epoch_) return {epoch, group_.target_of(previous_id_)};
    if (!group_.may_assign_now()) {
      add_status(StreamsStatusCode::assignment_delayed,
                 "Assignment delayed due to the configured assignment interval.");
      return {epoch, group_.target_of(previous_id_)};
    }
    std::map<std::string, StreamsCandidate> candidates;
    for (const auto& [member_id, member] : group_.members_) {
      if (member_id != previous_id_)
        candidates[member_id] = {member.metadata.process_id, group_.target_of(member_id)};
    }
    candidates[request_.member_id] = {after_.metadata.process_id, group_.target_of(previous_id_)};
    const Targets targets = assign_tasks(candidates, configured().tasks, settings_.streams_standby_replicas);
    check_task_assignment(group_.id_, candidates, configured().tasks, targets);
    const StreamsTasks& own = targets.at(request_.member_id);
    group_.write_targets(targets, group_epoch_, records);
    // The target that a successor has just inherited may differ from the one that its id had before.
    if (previous_id_ != request_.member_id && group_.targets_.contains(request_.member_id))
      group_.write_target(request_.member_id, own, records);
    return {group_epoch_, own};
  }

  void reconcile() {
    const auto [target_epoch, target] = update_target();
    after_.current = reconcile_tasks(after_, target_epoch, target, owned_, group_.members_);
    group_.restart_session(request_.member_id);
    if (after_.current == before_.current) return;
    check_task_reconciliation(request_.member_id, before_.current, after_.current,
                              {target_epoch, target, owned_, group_.members_});
    write_current(after_.current);
    group_.time_revocation(request_.member_id, after_.membership());
  }

  void respond() {
    StreamsResponse& response = result.response;
    response.member_epoch = after_.current.epoch;
    response.heartbeat_interval_ms = settings_.streams_heartbeat_interval_ms;
    if (group_.release_ >= kReleaseWithStaticStreamsMembers) {
      response.task_offset_interval_ms = kTaskOffsetInterval_ms;
      response.acceptable_recovery_lag = kAcceptableRecoveryLag;
    }
    const bool reassigned = after_.current.assigned != before_.current.assigned;
    if (joins() || reassigned) {
      response.active_tasks = list_tasks<StreamsResponse::TaskIds>(after_.current.assigned.active);
      response.standby_tasks = list_tasks<StreamsResponse::TaskIds>(after_.current.assigned.standby);
      response.warmup_tasks.emplace();
    }
    if (!same_endpoint(after_.metadata, before_.metadata) || (reassigned && after_.metadata.user_endpoint))
      group_.endpoint_epoch_ = next_epoch(group_.endpoint_epoch_);
    if (group_.endpoint_epoch_ != request_.endpoint_information_epoch) list_endpoints();
    // The epoch of a group that this heartbeat creates starts again at 0 when its records are replayed.
    if (group_.topology_) response.endpoint_information_epoch = group_.endpoint_epoch_;
    if (configured().status) response.status->push_back(*configured().status);
    list_missing_topics();
    note_shutdown();
    if (!group_.shutdown_requester_) return;
    add_status(StreamsStatusCode::shutdown_application,
               "Streams group member " + *group_.shutdown_requester_ +
                   " encountered a fatal error and requested a shutdown for the entire application.");
  }

  // Interactive queries need to know which instance has which partitions.
  void list_endpoints() {
    auto& endpoints = result.response.partitions_by_user_endpoint.emplace();
    const auto add = [&](const StreamsMember& member) {
      if (!member.metadata.user_endpoint) return;
      StreamsResponse::EndpointToPartitions& entry = endpoints.emplace_back();
      entry.user_endpoint = {member.metadata.user_endpoint->host, member.metadata.user_endpoint->port};
      entry.active_partitions = group_.partitions_of(topology(), member.current.assigned.active);
      entry.standby_partitions = group_.partitions_of(topology(), member.current.assigned.standby);
    };
    for (const auto& [member_id, member] : group_.members_) {
      if (member_id != request_.member_id && member_id != previous_id_) add(member);
    }
    add(after_);
  }

  void list_missing_topics() {
    const TimeNs now_ns = group_.host_.now();
    std::erase_if(group_.creation_failures_,
                  [now_ns](const auto& entry) { return entry.second.until_ns <= now_ns; });
    std::size_t failures = 0;
    for (const StreamsInternalTopic& topic : configured().missing) {
      const auto failure = group_.creation_failures_.find(topic.name);
      if (failure == group_.creation_failures_.end()) {
        result.topics_to_create.push_back(topic);
      } else if (++failures <= kFailuresInStatus) {
        result.creation_failures +=
            (failures == 1 ? "" : ", ") + topic.name + " (" + failure->second.reason + ")";
      }
    }
    if (failures > kFailuresInStatus)
      result.creation_failures += " and " + std::to_string(failures - kFailuresInStatus) + " more";
  }

  StreamsGroup& group_;
  const Caller& caller_;
  const StreamsRequest& request_;
  const GroupSettings settings_;
  std::optional<StreamsTasks> owned_;
  std::string previous_id_;  // It differs from the request's id for the successor of a static member.
  StreamsMember before_;
  StreamsMember after_;
  // These two are used while the group has no topology yet.
  StreamsTopology first_topology_;
  ConfiguredTopology first_configured_;
  bool rebalance_ = false;
  std::int32_t group_epoch_ = 0;
};

StreamsHeartbeatResult StreamsGroup::heartbeat(const Caller& caller, const StreamsRequest& request,
                                               int release, std::vector<GroupRecord>& records) {
  release_ = release;
  Heartbeat beat(*this, caller, request);
  if (const Error error = beat.run(); !error.ok()) return refused_heartbeat(error);
  for (GroupRecord& record : beat.records) records.push_back(std::move(record));
  return std::move(beat.result);
}

StreamsHeartbeatResult streams_group_heartbeat(GroupHost& host, Group* group, const Caller& caller,
                                               const StreamsRequest& request, int release, Outcome& outcome) {
  if (auto* known = dynamic_cast<StreamsGroup*>(group))
    return known->heartbeat(caller, request, release, outcome.records);
  const std::string& id = request.group_id;
  const bool joins = request.member_epoch == kJoinEpoch;
  if (group == nullptr && !joins) {
    const std::string missing = request.member_epoch < 0 ? "Group " : "Streams group ";
    return refused_heartbeat(Error(ErrorCode::kGroupIdNotFound, missing + id + " not found."));
  }
  if (group != nullptr && (!joins || group->kind() != GroupKind::classic || !group->is_empty()))
    return refused_heartbeat(Error(ErrorCode::kGroupIdNotFound, "Group " + id + " is not a streams group."));
  // The group comes into being when its records are replayed, after the tombstone of an empty classic one.
  if (group != nullptr) group->delete_records(outcome.records);
  StreamsHeartbeatResult result = StreamsGroup(id, host).heartbeat(caller, request, release, outcome.records);
  if (result.response.error_code != ErrorCode::kNone) {
    outcome.records.clear();
    return result;
  }
  outcome.after = [](Group& created, Outcome&) {
    auto* streams = dynamic_cast<StreamsGroup*>(&created);
    if (streams == nullptr) return;
    streams->on_loaded();
    streams->start_initial_delay();
  };
  return result;
}

}  // namespace wt::kafka
