#include "sim/cluster/incident_watch.h"

#include <algorithm>

#include "sim/broker/events.h"
#include "sim/broker/replicated/oracle.h"
#include "sim/cluster/kafka_fences.h"
#include "sim/cluster/transactions.h"
#include "sim/controller/events.h"
#include "sim/controller/names.h"
#include "sim/faults/events.h"
#include "sim/kafka/faults/request_names.h"
#include "sim/kafka/transactions/shard.h"
#include "sim/kafka/wire/api.h"
#include "sim/pulsar/events.h"
#include "sim/pulsar/handlers/outcomes.h"
#include "sim/pulsar/wire/command_types.h"
#include "sim/pulsar/wire/commands_transaction.h"
#include "sim/stream/events.h"
#include "sim/traffic/events.h"

namespace wt::cluster {
namespace {

constexpr std::size_t kMostRemembered = 10'000;

void name_struck_subjects(const FaultNames& names, const FaultDecision& decision, Incident& fault) {
  const auto struck = std::ranges::find_if(names.partitions, [&decision](const FaultNames::Partition& one) {
    return topic_matches(decision.topic, one.topic) &&
           decision.partition.value_or(one.partition) == one.partition;
  });
  if (fault.topic.empty() && struck != names.partitions.end()) {
    fault.topic = struck->topic;
    fault.partition = struck->partition;
  }
  if (fault.group.empty() && !names.groups.empty()) fault.group = names.groups.front();
  if (!names.transactional_ids.empty()) fault.transaction = names.transactional_ids.front();
}

void name_struck_request(const FaultSite& site, std::int32_t error_code, Incident& fault) {
  if (site.point->protocol == FaultProtocol::pulsar) {
    if (const pulsar::CommandInfo* const command = pulsar::find_command(site.api_key))
      fault.api = command->name;
    if (error_code != 0)
      fault.error =
          pulsar::server_error_name(static_cast<pulsar::ServerError>(error_code - kFirstPulsarError));
  } else if (site.point->protocol == FaultProtocol::registry) {
    if (error_code != 0) fault.error = "error " + std::to_string(error_code);
  } else {
    if (const kafka::ApiSpec* const api = kafka::find_api(static_cast<std::int16_t>(site.api_key)))
      fault.api = api->name;
    if (error_code != 0) fault.error = kafka::error_name(static_cast<kafka::ErrorCode>(error_code));
  }
}

std::set<std::string> topics_of(const auto& partitions) {
  std::set<std::string> topics;
  for (const auto& partition : partitions) topics.insert(partition.topic);
  return topics;
}

std::int64_t topic_epoch_or_none(std::optional<std::uint64_t> epoch) {
  return epoch ? static_cast<std::int64_t>(*epoch) : -1;
}

}  // namespace

IncidentWatch::IncidentWatch(Cluster& cluster)
    : cluster_(cluster), observation_(cluster.kernel().observers(), *this) {}

void IncidentWatch::add(Incident incident, std::set<std::string> topics) {
  names_.topics.add(incident.topic);
  names_.clients.add(incident.client_id);
  names_.groups.add(incident.group);
  list_.add(std::move(incident), cluster_.kernel().now(), std::move(topics));
}

// Only these are kept with an incident, so that a client cannot make its entry grow.
std::set<std::string> IncidentWatch::existing_topics(const FaultNames& names) const {
  std::set<std::string> topics;
  const controller::ImagePtr image = cluster_.image();
  for (const FaultNames::Partition& named : names.partitions) {
    if (image != nullptr && image->topic(named.topic) != nullptr) topics.insert(named.topic);
  }
  return topics;
}

std::int32_t IncidentWatch::broker_of(ProcessId process) const {
  for (const std::int32_t id : cluster_.broker_ids()) {
    broker::Broker* const running = cluster_.broker(id);
    if (running != nullptr && running->process().id() == process) return id;
  }
  return -1;
}

controller::PartitionState IncidentWatch::state_of(std::string_view topic, std::int32_t partition) const {
  const controller::ImagePtr image = cluster_.image();
  if (const controller::PartitionState* const state = image->partition(topic, partition)) return *state;
  controller::PartitionState none;
  none.leader_epoch = -1;
  return none;
}

// The aborts and elections of a reset belong to neither test.
void IncidentWatch::on_intervention(const events::Intervention& intervention) {
  if (intervention.kind == Intervention::Kind::reset || intervention.kind == Intervention::Kind::reset_done)
    list_.clear();
}

// --- refusals and faults ---

void IncidentWatch::on_call_refused(const events::CallRefused& refused) {
  const ClientCall& call = refused.call;
  const std::int32_t broker = broker_of(refused.server);
  // The subjects of the registry are no topics.
  const bool is_of_topic = broker >= 0 && call.group.empty() && call.transaction.empty();
  add({.kind = IncidentKind::refusal,
       .broker = broker,
       .topic = std::string(is_of_topic ? call.subject : ""),
       .partition = call.partition,
       .client_id = std::string(call.client),
       .group = std::string(call.group),
       .transaction = std::string(call.transaction),
       .api = std::string(call.api),
       .error = std::string(refused.refusal.error)});
}

void IncidentWatch::on_call_served(const events::CallServed& served) {
  names_.clients.add(served.call.client);
  names_.groups.add(served.call.group);
}

void IncidentWatch::on_fault_hit(const events::FaultHit& hit) {
  if (!hit.fault) return;
  const FaultSite& site = hit.site;
  const bool responds = hit.fault.is(FaultAction::answer) || hit.fault.is(FaultAction::answer_after);
  if (responds && site.point->request == FaultRequest::produce) {
    // The entries of handlers that have died stay behind.
    if (injected_.size() == kMostRemembered) injected_.erase(injected_.begin());
    injected_[site.connection].insert(hit.fault.error_code);
  }
  Incident fault{.kind = IncidentKind::fault,
                 .broker = site.broker,
                 .topic = std::string(site.topic),
                 .partition = site.partition,
                 .client_id = std::string(site.client_id),
                 .group = std::string(site.group),
                 .point = std::string(site.point->name),
                 .action = std::string(fault_action_name(hit.fault.action))};
  if (site.names != nullptr) name_struck_subjects(*site.names, hit.fault, fault);
  name_struck_request(site, responds ? hit.fault.error_code : 0, fault);
  // A rule without a topic acts on all that the request names.
  const bool is_for_all = site.names != nullptr && site.topic.empty() && hit.fault.topic.empty();
  add(std::move(fault), is_for_all ? existing_topics(*site.names) : std::set<std::string>());
}

// --- logs and leaders ---

void IncidentWatch::on_log_damage(const events::LogDamage& damage) {
  const controller::PartitionState state = state_of(damage.topic, damage.partition);
  add({.kind = IncidentKind::loss,
       .broker = state.leader,
       .topic = std::string(damage.topic),
       .partition = damage.partition,
       .current_epoch = state.leader_epoch});
}

void IncidentWatch::on_log_loss(const events::LogLoss& lost) {
  if (lost.has_grown) return;
  add({.kind = IncidentKind::loss,
       .broker = broker_of(lost.server),
       .topic = lost.loss.topic,
       .partition = lost.loss.partition,
       .epoch = lost.loss.leader_epoch,
       .current_epoch = state_of(lost.loss.topic, lost.loss.partition).leader_epoch});
}

void IncidentWatch::on_metadata_commit(const events::MetadataCommit& commit) {
  const auto compare = [this](const controller::TopicState* before, const controller::TopicState* now) {
    if (before != nullptr && now == nullptr) names_.topics.add(before->name);
    if (before == nullptr || now == nullptr) return;
    for (std::int32_t index = 0; index < std::min(before->partition_count(), now->partition_count());
         ++index) {
      const controller::PartitionState& former = *before->partition(index);
      const controller::PartitionState& present = *now->partition(index);
      if (present.leader == former.leader) continue;
      add({.kind = IncidentKind::leader_change,
           .broker = present.leader,
           .topic = now->name,
           .partition = index,
           .epoch = former.leader_epoch,
           .current_epoch = present.leader_epoch});
    }
  };
  controller::MetadataImage::for_each_changed_topic(commit.before, commit.now, compare);
}

// --- fences ---

void IncidentWatch::on_append_fenced(const events::AppendFenced& fence) {
  const broker::PartitionIdentity& place = fence.leader.identity();
  // The storage also refuses the leader of a deleted topic, which nobody has replaced.
  if (cluster_.image()->topic(place.topic_id) == nullptr) return;
  add({.kind = IncidentKind::storage_fence,
       .broker = place.broker,
       .topic = place.topic,
       .partition = place.index,
       .epoch = fence.leader_epoch,
       .current_epoch = state_of(place.topic, place.index).leader_epoch});
}

void IncidentWatch::on_kafka_handled(const events::KafkaHandled& handled) {
  injected_.erase(handled.request.connection.id);
  names_.clients.add(handled.request.client_id);
  for (Incident& fence : fences_in(handled)) add(std::move(fence));
}

void IncidentWatch::on_stale_producer(const events::StaleProducer& stale) {
  const auto injected = injected_.find(stale.request.connection.id);
  if (injected != injected_.end() && injected->second.contains(static_cast<std::int32_t>(stale.error)))
    return;
  std::set<std::string> topics = existing_topics(kafka::names_in(stale.request));
  if (const auto known = transaction_topics_.find(stale.transactional_id);
      known != transaction_topics_.end()) {
    if (const auto later = known->second.upper_bound(stale.epoch); later != known->second.begin())
      topics.insert(std::prev(later)->second.begin(), std::prev(later)->second.end());
  }
  add(producer_fence_of(cluster_, stale), std::move(topics));
}

void IncidentWatch::on_pulsar_fence(const events::PulsarFence& fence) {
  using Cause = events::PulsarFence::Cause;
  if (fence.cause == Cause::evicted_by_zombie) return;
  // A shared producer only loses its connection, and finds the topic busy when it comes back.
  const bool gets_error = fence.cause != Cause::evicted || fence.producer_epoch;
  const broker::PartitionIdentity& place = fence.leader.identity();
  add({.kind = IncidentKind::pulsar_producer_fence,
       .broker = place.broker,
       .topic = place.topic,
       .partition = place.index,
       .client_id = std::string(fence.producer),
       .epoch = topic_epoch_or_none(fence.producer_epoch),
       .current_epoch = topic_epoch_or_none(fence.topic_epoch),
       .error = gets_error ? pulsar::server_error_name(pulsar::ServerError::producer_fenced) : ""});
}

// --- ends of transactions ---

void IncidentWatch::remember_topics(std::string_view transactional_id, std::int16_t epoch,
                                    std::set<std::string> topics) {
  constexpr std::size_t kMostEpochs = 16;
  auto known = transaction_topics_.find(transactional_id);
  if (known == transaction_topics_.end()) {
    if (transaction_topics_.size() == kMostRemembered) transaction_topics_.erase(transaction_topics_.begin());
    known = transaction_topics_.try_emplace(std::string(transactional_id)).first;
  }
  auto& by_epoch = known->second;
  // The epochs begin anew with another producer id, and when a coordinator replays its log.
  by_epoch.erase(by_epoch.upper_bound(epoch), by_epoch.end());
  by_epoch[epoch] = std::move(topics);
  if (by_epoch.size() > kMostEpochs) by_epoch.erase(by_epoch.begin());
}

void IncidentWatch::on_transaction_change(const events::TransactionChange& change) {
  const kafka::Transaction& now = change.entry.now;
  if (now.state == kafka::TransactionState::ongoing)
    remember_topics(change.transactional_id, now.producer.epoch, topics_of(now.partitions));
}

void IncidentWatch::on_transaction_decided(const events::TransactionDecided& decided) {
  Incident end{.kind = decided.commits ? IncidentKind::transaction_commit : IncidentKind::transaction_abort,
               .transaction = std::string(decided.transaction)};
  if (const auto* const details = decided.of_kafka) {
    end.broker = details->shard.host().id();
    end.current_epoch = details->decision.producer.epoch;
    return add(std::move(end), topics_of(details->decision.partitions));
  }
  const std::string log_name = controller::kafka_topic_name(controller::kPulsarCoordinatorTopic);
  end.broker = state_of(log_name, static_cast<std::int32_t>(decided.of_pulsar->coordinator)).leader;
  const TransactionView view = find_transaction(cluster_, end.transaction).value_or(TransactionView());
  add(std::move(end), topics_of(view.partitions));
}

}  // namespace wt::cluster
