// The requests of a group member: JoinGroup, SyncGroup, Heartbeat and LeaveGroup.
#include "absl/strings/str_cat.h"
#include "harness/frozen/rdkafka/fetcher.h"
#include "harness/frozen/rdkafka/group.h"

namespace wt::rdkafka {
namespace {

constexpr DurationNs kJoinInterval_ns = kSecond_ns;
// The coordinator may hold a request for the whole of its own timeout.
constexpr DurationNs kRebalanceGrace_ns = 3 * kSecond_ns;
constexpr DurationNs kLeaveTimeout_ns = 5 * kSecond_ns;

}  // namespace

bool Group::forget_membership(Code code) {
  if (code == RD_KAFKA_RESP_ERR_UNKNOWN_MEMBER_ID) {
    member_id_.clear();
  } else if (code == RD_KAFKA_RESP_ERR_ILLEGAL_GENERATION) {
    generation_ = -1;
  } else if (code == RD_KAFKA_RESP_ERR_FENCED_INSTANCE_ID) {
    client_.set_fatal_error(code, "Another consumer has joined with the same group.instance.id");
  } else {
    return false;
  }
  return true;
}

void Group::join() {
  if (has_request_ || has_missed_poll_ || !match_topics() || topics_.empty()) return;
  Connection* const connection = client_.is_due(join_at_ns_) ? coordinator() : nullptr;
  if (connection == nullptr) return;
  Member self;
  for (const auto& [topic, count] : topics_) self.topics.insert(topic);
  if (protocol_ == Protocol::cooperative) self.owned = granted_.value_or(PartitionSet());
  kafka::JoinGroupRequest request{settings_.group_id,
                                  static_cast<std::int32_t>(to_ms(settings_.session_timeout_ns)),
                                  static_cast<std::int32_t>(to_ms(settings_.max_poll_interval_ns)),
                                  member_id_,
                                  settings_.instance_id,
                                  settings_.protocol_type};
  for (const std::string& assignor : settings_.assignors)
    request.protocols.push_back({assignor, encode_subscription(self)});
  state_ = State::joining;
  has_request_ = true;
  join_at_ns_ = client_.now() + kJoinInterval_ns;
  connection->send<kafka::JoinGroupResponse>(
      kJoinGroup, &request,
      [this, attempt = attempt_](Code code, const kafka::JoinGroupResponse& response) {
        has_request_ = false;
        if (attempt == attempt_) on_joined(code == kOk ? code_of(response.error_code) : code, response);
      },
      settings_.max_poll_interval_ns + kRebalanceGrace_ns);
}

void Group::on_joined(Code code, const kafka::JoinGroupResponse& response) {
  if (code == kOk) {
    member_id_ = response.member_id;
    generation_ = response.generation_id;
    assignor_ = response.protocol_name.value_or("");
    protocol_ = assignor_ == kCooperativeAssignor ? Protocol::cooperative : Protocol::eager;
    members_.clear();
    for (const auto& joined : response.members) {
      members_.push_back({joined.member_id, joined.group_instance_id});
      decode_subscription(joined.metadata, members_.back());
    }
    joined_ns_ = client_.now();
    if (!members_.empty()) client_.topology.refresh_now();
    state_ = State::assigning;
    return;
  }
  join_at_ns_ += kJoinInterval_ns;
  if (code == RD_KAFKA_RESP_ERR_MEMBER_ID_REQUIRED) {
    member_id_ = response.member_id;
    join_at_ns_ = 0;
  } else if (is_misdirected(code)) {
    coordinator_.forget();
  } else if (!forget_membership(code) && !is_transient(code)) {
    client_.fetcher->report_error(code, absl::StrCat("JoinGroup has failed: ", rd_kafka_err2str(code)));
  }
  const bool is_outdated =
      is_one_of(code, {RD_KAFKA_RESP_ERR_MEMBER_ID_REQUIRED, RD_KAFKA_RESP_ERR_ILLEGAL_GENERATION});
  if (is_outdated && protocol_ == Protocol::cooperative) return revoke_all(true);
  rejoin();
}

void Group::sync() {
  PartitionCounts counts;
  bool is_described = true;
  for (const Member& member : members_) {
    for (const std::string& name : member.topics) {
      const Topic& topic = client_.topology.topic(name);
      is_described = is_described && topic.described_ns >= joined_ns_;
      counts[name] = topic.partition_count();
    }
  }
  Connection* const connection = is_described ? coordinator() : nullptr;
  if (connection == nullptr) return;
  kafka::SyncGroupRequest request{settings_.group_id, generation_, member_id_, settings_.instance_id};
  run_assignor(assignor_, counts, members_);
  for (const Member& member : std::exchange(members_, {}))
    request.assignments.push_back({member.id, encode_assignment(member.assigned)});
  state_ = State::syncing;
  has_request_ = true;
  connection->send<kafka::SyncGroupResponse>(
      kSyncGroup, &request,
      [this, attempt = attempt_](Code code, const kafka::SyncGroupResponse& response) {
        has_request_ = false;
        if (attempt == attempt_) on_synced(code == kOk ? code_of(response.error_code) : code, response);
      },
      settings_.session_timeout_ns + kRebalanceGrace_ns);
}

void Group::on_synced(Code code, const kafka::SyncGroupResponse& response) {
  if (code == kOk) {
    session_ends_ns_ = client_.now() + settings_.session_timeout_ns;
    return take_assignment(decode_assignment(response.assignment));
  }
  if (is_misdirected(code)) coordinator_.forget();
  if (forget_membership(code) && protocol_ == Protocol::cooperative) return revoke_all(true);
  rejoin();
}

void Group::heartbeat() {
  if (has_heartbeat_ || has_missed_poll_ || member_id_.empty() || !client_.is_due(heartbeat_at_ns_)) return;
  Connection* const connection = coordinator();
  if (connection == nullptr) return;
  const kafka::HeartbeatRequest request{settings_.group_id, generation_, member_id_, settings_.instance_id};
  has_heartbeat_ = true;
  heartbeat_at_ns_ = client_.now() + settings_.heartbeat_interval_ns;
  connection->send<kafka::HeartbeatResponse>(
      kHeartbeat, &request,
      [this, attempt = attempt_](Code code, const kafka::HeartbeatResponse& response) {
        has_heartbeat_ = false;
        if (attempt == attempt_) on_heartbeat(code == kOk ? code_of(response.error_code) : code);
      },
      std::min(settings_.session_timeout_ns, client_.settings.socket_timeout_ns));
}

void Group::on_heartbeat(Code code) {
  if (code == kOk || code == RD_KAFKA_RESP_ERR_REBALANCE_IN_PROGRESS)
    session_ends_ns_ = client_.now() + settings_.session_timeout_ns;
  if (is_misdirected(code)) coordinator_.forget();
  on_membership_error(code);
  if (code != RD_KAFKA_RESP_ERR_REBALANCE_IN_PROGRESS || is_rebalancing()) return;
  if (protocol_ == Protocol::cooperative) return rejoin();
  revoke_all(false);
}

// Nobody waits for a coordinator in order to leave.
void Group::leave() {
  const kafka::LeaveGroupRequest request{settings_.group_id, std::exchange(member_id_, {})};
  Connection* const connection = request.member_id.empty() ? nullptr : coordinator();
  if (connection == nullptr) return;
  ++leaves_in_flight_;
  connection->send<kafka::LeaveGroupResponse>(
      kLeaveGroup, &request, [this](Code, const kafka::LeaveGroupResponse&) { --leaves_in_flight_; },
      kLeaveTimeout_ns);
}

}  // namespace wt::rdkafka
