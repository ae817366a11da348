// A member of a consumer group: joins, keeps its place with heartbeats, joins again when it must.
//
// With the classic protocol the member that leads the group assigns partitions by range; with the consumer
// protocol (KIP-848) the broker assigns them. A member of a streams group (KIP-1071) has a stateless topology
// with one subtopology for each topic, so each of its tasks is one partition.
#pragma once

#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "sim/clients/kafka_client.h"
#include "sim/kafka/wire/messages/classic_groups.h"
#include "sim/kafka/wire/messages/consumer_groups.h"
#include "sim/kernel/sync.h"

namespace wt::clients {

using TopicPartition = std::pair<std::string, std::int32_t>;

enum class GroupProtocol : std::uint8_t { classic, consumer, streams };

struct MemberOptions {
  std::string client_id;
  std::string group;
  std::vector<std::string> topics;
  std::string instance_id;  // of a static member; empty: none
  GroupProtocol protocol = GroupProtocol::classic;
  std::int32_t session_timeout_ms = 45'000;
  std::int32_t rebalance_timeout_ms = 300'000;
};

class GroupMember {
 public:
  GroupMember(Process& process, const Surroundings& surroundings, const MemberOptions& options);

  // Until it is refused for good.
  Task<void> run();
  // Until it has its partitions, which may be none. False when the time is over, or it was refused.
  Task<bool> wait_for_partitions(TimeNs deadline_ns);
  // Its own client may be busy with a heartbeat: another one tells the group.
  Task<void> leave(KafkaClient& client);

  const KafkaClient& client() const noexcept { return client_; }
  const std::string& id() const noexcept { return id_; }
  // The generation, or outside a classic group the member's epoch.
  std::int32_t generation() const noexcept { return generation_; }
  // Whether it has its partitions and may use them.
  bool placed() const noexcept { return placed_; }
  // Grows whenever it is given partitions.
  std::uint64_t round() const noexcept { return round_; }
  const std::vector<TopicPartition>& partitions() const noexcept { return partitions_; }
  // Whether it leads with its predecessor's assignment, and already knew of the partition when it took that
  // over.
  bool has_inherited(const TopicPartition& partition) const {
    const auto count = assigned_.find(partition.first);
    return has_skipped_assignment_ && count != assigned_.end() &&
           std::cmp_less(partition.second, count->second);
  }
  kafka::ErrorCode failure() const noexcept { return failure_; }

 private:
  static constexpr std::int32_t kLeavingEpoch = -1;

  // Joins the group or sends a heartbeat. Returns whether it is a member afterwards.
  Task<bool> call_in(bool is_member);
  void choose_id();
  void take_refusal(kafka::ErrorCode error);
  void take_partitions(std::vector<TopicPartition> partitions);

  // Classic protocol.
  Task<bool> join();
  Task<bool> sync(const kafka::JoinGroupResponse& joined);
  Task<void> assign(const kafka::JoinGroupResponse& joined, kafka::SyncGroupRequest& request);
  Task<bool> finds_change();
  Task<bool> beat();
  // Consumer protocol: one heartbeat, with which it also joins.
  Task<bool> report();
  Task<void> take_assignment(const kafka::ConsumerGroupAssignment& assignment);
  // These two belong to the streams protocol.
  Task<bool> report_tasks();
  Task<void> leave_streams_group(KafkaClient& client);

  Process& process_;
  KafkaClient client_;
  MemberOptions options_;
  WaitQueue changed_;
  std::string id_;
  std::int32_t generation_ = 0;
  DurationNs interval_ns_ = 3 * kSecond_ns;      // between heartbeats
  bool says_all_ = false;                        // … once more, with the next one
  std::map<std::string, std::size_t> assigned_;  // as the leader: partitions by topic, 0 of an unknown one
  TimeNs looked_ns_ = 0;                         // at these anew
  bool has_skipped_assignment_ = false;
  bool placed_ = false;
  bool left_ = false;
  std::uint64_t round_ = 0;
  std::vector<TopicPartition> partitions_;
  kafka::ErrorCode failure_ = kafka::ErrorCode::kNone;
};

}  // namespace wt::clients
