// Turns the events of a cluster into its incidents, and into the names that their filters may have. It takes
// no event that turns the fast path of a produce off.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <utility>

#include "sim/cluster/cluster.h"
#include "sim/cluster/incident_list.h"
#include "sim/cluster/seen_names.h"
#include "sim/kernel/observer.h"

namespace wt::cluster {

class IncidentWatch final : public Observer {
 public:
  explicit IncidentWatch(Cluster& cluster);

  const IncidentList& list() const noexcept { return list_; }
  const ClusterNames& names() const noexcept { return names_; }

  void on_intervention(const events::Intervention& intervention) override;
  void on_call_refused(const events::CallRefused& refused) override;
  void on_call_served(const events::CallServed& served) override;
  void on_fault_hit(const events::FaultHit& hit) override;
  void on_log_damage(const events::LogDamage& damage) override;
  void on_log_loss(const events::LogLoss& lost) override;
  void on_metadata_commit(const events::MetadataCommit& commit) override;
  void on_append_fenced(const events::AppendFenced& fence) override;
  void on_kafka_handled(const events::KafkaHandled& handled) override;
  void on_stale_producer(const events::StaleProducer& stale) override;
  void on_transaction_change(const events::TransactionChange& change) override;
  void on_transaction_decided(const events::TransactionDecided& decided) override;
  void on_pulsar_fence(const events::PulsarFence& fence) override;

 private:
  void add(Incident incident, std::set<std::string> topics = {});
  std::set<std::string> existing_topics(const FaultNames& names) const;
  void remember_topics(std::string_view transactional_id, std::int16_t epoch, std::set<std::string> topics);
  std::int32_t broker_of(ProcessId process) const;
  // Returns a state without a leader and an epoch if there is no such partition.
  controller::PartitionState state_of(std::string_view topic, std::int32_t partition) const;

  Cluster& cluster_;
  IncidentList list_;
  ClusterNames names_;
  // A zombie is fenced after its transaction has ended, so these are the topics of each transactional id's
  // latest transactions, by their epochs.
  std::map<std::string, std::map<std::int16_t, std::set<std::string>>, std::less<>> transaction_topics_;
  // The errors that rules have put into the Produce responses that handlers are making, by connection.
  std::map<std::uint64_t, std::set<std::int32_t>> injected_;
  Observation observation_;
};

}  // namespace wt::cluster
