#include "sim/controller/elections.h"

#include <algorithm>
#include <set>
#include <string>
#include <utility>

#include "sim/config/rows.h"
#include "sim/controller/configs.h"
#include "sim/controller/plans.h"
#include "sim/kernel/probe.h"

namespace wt::controller {
namespace {

constexpr const char* kElrFeature = "eligible.leader.replicas.version";

bool is_among(const std::vector<BrokerId>& list, BrokerId broker) {
  return std::find(list.begin(), list.end(), broker) != list.end();
}

// Brokers may have different minimums. The lowest one counts, because the ELR is only safe while the high
// watermark stands still on whichever broker leads.
std::size_t min_isr(const MetadataImage& image, const TopicState& topic,
                    const std::vector<BrokerId>& replicas) {
  std::size_t least = replicas.size();
  for (const BrokerId replica : replicas) {
    const std::int32_t value =
        topic_configs(image, topic.name, replica).get(config::topic::kMinInsyncReplicas);
    least = std::min(least, static_cast<std::size_t>(value));
  }
  return least;
}

struct Elected {
  BrokerId leader = kNoBroker;
  Election election = Election::from_isr;
};

Elected choose_leader(const MetadataImage& image, const PartitionState& partition, bool may_be_unclean) {
  const auto first_active_of = [&](const std::vector<BrokerId>& candidates) {
    for (const BrokerId replica : partition.replicas) {
      if (is_among(candidates, replica) && image.is_active(replica)) return replica;
    }
    return kNoBroker;
  };
  if (partition.in_isr(partition.leader) && image.is_active(partition.leader)) return {partition.leader};
  if (const BrokerId in_sync = first_active_of(partition.isr); in_sync != kNoBroker) return {in_sync};
  if (partition.isr.empty()) {
    if (const BrokerId eligible = first_active_of(partition.elr); eligible != kNoBroker)
      return {eligible, Election::from_elr};
    const BrokerId last = partition.last_leader;
    if (partition.elr.empty() && partition.has_replica(last) && image.is_active(last))
      return {last, Election::last_known_leader};
  }
  const BrokerId any = first_active_of(partition.replicas);
  // A partition that has never had a leader has no records to lose.
  if (partition.leader == kNoBroker && partition.leader_epoch == 0) return {any};
  if (may_be_unclean && any != kNoBroker) return {any, Election::unclean};
  return {};
}

// Whoever leaves an ISR that is then below its minimum has all committed records for as long as it stays
// below, because the high watermark does not move.
std::vector<BrokerId> eligible_replicas(const MetadataImage& image, const TopicState& topic,
                                        const PartitionState& wanted) {
  std::vector<BrokerId> elr;
  if (!has_elr(image) || wanted.elr.empty() || wanted.isr.size() >= min_isr(image, topic, wanted.replicas))
    return elr;
  for (const BrokerId replica : wanted.replicas) {
    if (is_among(wanted.elr, replica) && !wanted.in_isr(replica)) elr.push_back(replica);
  }
  return elr;
}

void emit_change(Planner& planner, const Uuid& topic_id, std::int32_t number, const PartitionState& wanted,
                 const Elected& elected) {
  const PartitionState& now = *planner.image().partition(topic_id, number);
  PartitionChangeRecord change;
  if (elected.leader != now.leader) change.leader = elected.leader;
  if (wanted.replicas != now.replicas) change.replicas = wanted.replicas;
  if (wanted.isr != now.isr) change.isr = wanted.isr;
  if (wanted.elr != now.elr) change.elr = wanted.elr;
  if (wanted.adding != now.adding) change.adding = wanted.adding;
  if (wanted.removing != now.removing) change.removing = wanted.removing;
  if (!change.leader && !change.replicas && !change.isr && !change.elr && !change.adding && !change.removing)
    return;
  const bool loses_replica =
      std::ranges::any_of(now.replicas, [&wanted](BrokerId one) { return !wanted.has_replica(one); });
  WT_PROBE(elected.election == Election::from_elr, "election.from_elr");
  WT_PROBE(elected.election == Election::last_known_leader, "election.last_known_leader");
  WT_PROBE(elected.election == Election::unclean, "election.unclean");
  change.topic_id = topic_id;
  change.partition = number;
  change.election = elected.election;
  change.leader_epoch = now.leader_epoch + (change.leader || loses_replica ? 1 : 0);
  change.partition_epoch = now.partition_epoch + 1;
  planner.emit(std::move(change));
}

// `distrusted` does not enter the ELR.
void change_without(Planner& planner, const Uuid& topic_id, std::int32_t number, PartitionState wanted,
                    Unclean unclean, BrokerId distrusted) {
  const MetadataImage& image = planner.image();
  const TopicState& topic = *image.topic(topic_id);
  const PartitionState& now = *topic.partition(number);
  // Without the ELR, the last member stays in the ISR as the only record of who has the committed records.
  if (wanted.isr.empty() && !has_elr(image)) wanted.isr = now.isr;
  wanted.elr.insert(wanted.elr.end(), now.isr.begin(), now.isr.end());
  std::erase(wanted.elr, distrusted);
  wanted.elr = eligible_replicas(image, topic, wanted);
  const Elected elected =
      choose_leader(image, wanted, unclean == Unclean::allowed || allows_unclean(image, topic));
  if (elected.leader != kNoBroker && !wanted.in_isr(elected.leader)) {
    wanted.isr = {elected.leader};
    if (elected.election != Election::from_elr) wanted.elr.clear();
    wanted.elr = eligible_replicas(image, topic, wanted);
  }
  emit_change(planner, topic_id, number, wanted, elected);
}

// Visits the partitions as they were before the first visit has changed any.
template <class Visit>
void for_each_partition(Planner& planner, const Visit& visit) {
  // NOLINTNEXTLINE(performance-unnecessary-copy-initialization): each record changes the original.
  const MetadataImage before = planner.image();
  before.for_each_topic_by_id([&visit](const TopicState& topic) {
    for (std::int32_t number = 0; number < topic.partition_count(); ++number)
      visit(topic.topic_id, number, *topic.partition(number));
  });
}

ErrorCode check_proposal(const MetadataImage& image, BrokerId sender,
                         const AlterPartitions::Proposal& proposal) {
  const PartitionState* const partition = image.partition(proposal.topic_id, proposal.partition);
  if (partition == nullptr) return ErrorCode::kUnknownTopicId;
  if (proposal.leader_epoch != partition->leader_epoch) return ErrorCode::kFencedLeaderEpoch;
  if (proposal.partition_epoch != partition->partition_epoch) return ErrorCode::kInvalidUpdateVersion;
  if (sender != partition->leader) return ErrorCode::kInvalidRequest;
  for (const AlterPartitions::Member& member : proposal.isr) {
    if (partition->in_isr(member.broker)) continue;
    if (!partition->has_replica(member.broker)) return ErrorCode::kInvalidRequest;
    if (!image.is_active(member.broker)) return ErrorCode::kIneligibleReplica;
    // The process that had caught up is gone, and its successor may have lost data.
    if (image.broker(member.broker)->broker_epoch != member.broker_epoch)
      return ErrorCode::kIneligibleReplica;
  }
  return ErrorCode::kNone;
}

}  // namespace

bool allows_unclean(const MetadataImage& image, const TopicState& topic) {
  return topic_configs(image, topic.name, kNoBroker).get(config::topic::kUncleanLeaderElectionEnable);
}

bool has_elr(const MetadataImage& image) {
  return image.features().contains(kElrFeature);
}

bool has_elr_since(const MetadataImage& image, MetadataOffset offset) {
  return has_elr(image) && image.enabled_at(kElrFeature) < offset;
}

void change_replicated(Planner& planner, const Uuid& topic_id, std::int32_t number, PartitionState wanted,
                       Unclean unclean) {
  change_without(planner, topic_id, number, std::move(wanted), unclean, kNoBroker);
}

void elect_missing_leaders(Planner& planner) {
  for_each_partition(planner, [&](const Uuid& topic_id, std::int32_t number, const PartitionState& state) {
    if (state.leader == kNoBroker) change_replicated(planner, topic_id, number, state);
  });
}

// As in Kafka, any change of the minimum counts, and that of a broker counts for all topics.
void drop_outdated_elrs(Planner& planner) {
  std::set<std::string> topics;
  bool of_all_topics = false;
  for (const Record& record : planner.records()) {
    if (std::holds_alternative<FeatureLevelRecord>(record) && !has_elr(planner.image())) of_all_topics = true;
    const auto* const config = std::get_if<ConfigRecord>(&record);
    if (config == nullptr || config->key != config::topic::kMinInsyncReplicas.name) continue;
    if (config->type == ConfigResourceType::topic) {
      topics.insert(config->resource);
    } else {
      of_all_topics = true;
    }
  }
  if (!of_all_topics && topics.empty()) return;
  for_each_partition(planner, [&](const Uuid& topic_id, std::int32_t number, const PartitionState& state) {
    if (state.elr.empty() || !(of_all_topics || topics.contains(planner.image().topic(topic_id)->name)))
      return;
    PartitionState wanted = state;
    wanted.elr.clear();
    change_replicated(planner, topic_id, number, std::move(wanted));
  });
}

void leave_elrs(Planner& planner, BrokerId broker) {
  for_each_partition(planner, [&](const Uuid& topic_id, std::int32_t number, const PartitionState& state) {
    if (is_among(state.elr, broker))
      change_without(planner, topic_id, number, state, Unclean::as_configured, broker);
  });
}

void distrust(Planner& planner, BrokerId broker) {
  for_each_partition(planner, [&](const Uuid& topic_id, std::int32_t number, const PartitionState& state) {
    if (!state.in_isr(broker) && !is_among(state.elr, broker)) return;
    PartitionState wanted = state;
    std::erase(wanted.isr, broker);
    change_without(planner, topic_id, number, std::move(wanted), Unclean::as_configured, broker);
  });
}

AlterPartitions::Response plan(Planner& planner, const AlterPartitions& request) {
  AlterPartitions::Response response;
  const BrokerState* const sender = planner.image().broker(request.broker);
  const bool is_stale = sender == nullptr || sender->broker_epoch != request.broker_epoch;
  for (const AlterPartitions::Proposal& proposal : request.proposals) {
    const ErrorCode code =
        is_stale ? ErrorCode::kStaleBrokerEpoch : check_proposal(planner.image(), request.broker, proposal);
    WT_PROBE(code == ErrorCode::kFencedLeaderEpoch, "isr.proposal_of_old_leader");
    WT_PROBE(code == ErrorCode::kIneligibleReplica, "isr.proposal_with_ineligible_replica");
    response.codes.push_back(code);
    if (code != ErrorCode::kNone) continue;
    PartitionState wanted = *planner.image().partition(proposal.topic_id, proposal.partition);
    wanted.isr.clear();
    for (const AlterPartitions::Member& member : proposal.isr) wanted.isr.push_back(member.broker);
    change_replicated(planner, proposal.topic_id, proposal.partition, std::move(wanted));
    finish_reassignment(planner, proposal.topic_id, proposal.partition);
  }
  return response;
}

}  // namespace wt::controller
