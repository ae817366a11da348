// Observes a cluster for the judge. It knows what has happened only from the events of
// sim/kernel/observer.h, and so treats steps, a campaign's calls, real clients and loaded files alike.
#pragma once

#include <functional>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "harness/check/witness/cursor_watch.h"
#include "harness/check/witness/deposed_watch.h"
#include "harness/check/witness/offset_watch.h"
#include "harness/check/witness/position_samples.h"
#include "harness/check/witness/restart_watch.h"
#include "harness/check/witness/subscription_watch.h"
#include "sim/clients/events.h"
#include "sim/controller/events.h"
#include "sim/faults/events.h"
#include "sim/kafka/events.h"
#include "sim/pulsar/events.h"
#include "sim/registry/events.h"

namespace wt::harness::check {

class Witness final : public Observer {
 public:
  using Place = clients::History::Place;
  using DeletionListener = std::function<void(const controller::TopicState&)>;

  // Both must outlive it, and no record may have been written yet.
  Witness(cluster::Cluster& cluster, clients::History& history);
  Witness(const Witness&) = delete;
  Witness& operator=(const Witness&) = delete;

  // Samples the state for which there is no event. Call it between commands.
  void look();
  // One look samples only some of many readers' positions.
  void look_at_all_positions();
  // Brings the history up to date, and returns all else that the checks need besides the final logs.
  clients::Audit audit();
  // Reports the trims, deletions and unclean elections that no request and no setting explains.
  void check_removals(const clients::History& history, const clients::Audit& audit,
                      clients::Findings& findings) const;
  // It is called when a topic is deleted, while its logs are still stored.
  void set_deletion_listener(DeletionListener listener) { on_deletion_ = std::move(listener); }

  const clients::Audit& known() const noexcept { return known_; }
  std::vector<clients::Excuse> excuses() const { return excuses_.all(); }
  const AppendLog& appends() const noexcept { return appends_; }
  const SettingsWatch& settings() const noexcept { return settings_; }
  const RestartWatch& restarts() const noexcept { return restarts_; }
  const DeposedWatch& deposed() const noexcept { return deposed_; }
  const CursorWatch& cursors() const noexcept { return cursors_; }
  PositionSamples& positions() noexcept { return positions_; }
  bool is_damaged(const std::string& topic) const { return damaged_.contains(topic); }

  void on_kafka_send(const events::KafkaSend& event) override;
  void on_pulsar_send(const events::PulsarSend& event) override;
  void on_kafka_arrival(const events::KafkaArrival& event) override { requests_.see_arrival(event.request); }
  void on_kafka_request(const events::KafkaRequest& event) override;
  void on_kafka_response(const events::KafkaResponse& event) override {
    requests_.see_response(event.request, event.reply);
  }
  void on_pulsar_setup(const events::PulsarSetup& event) override;
  void on_registry_request(const events::RegistryRequest& event) override;
  void on_schema_deletion(const events::SchemaDeletion& event) override;
  void on_schema_response(const events::SchemaResponse& event) override;
  void on_append(const events::Append& event) override;
  void on_append_stored(const events::AppendStored& event) override;
  void on_retention(const events::Retention& event) override;
  void on_trim(const events::Trim& event) override;
  void on_out_of_order_batch(const events::OutOfOrderBatch& event) override {
    restarts_.see_out_of_order(event.leader, event.batch.header);
  }
  void on_replica_restart(const events::ReplicaRestart& event) override {
    restarts_.see_restart(event.replica, event.forgotten);
  }
  void on_offset_expiry(const events::OffsetExpiry& event) override;
  void on_cursor_move(const events::CursorMove& move) override;
  void on_subscription_start(const events::SubscriptionStart& start) override {
    cursors_.see_start(start.leader, start.subscription, start.ordinal);
  }
  void on_subscription_seek(const events::SubscriptionSeek& seek) override {
    cursors_.see_seek(seek.leader, seek.subscription, seek.ordinal);
  }
  // The settings say whether a quota may evict anything.
  void on_backlog_eviction(const events::BacklogEviction& eviction) override {
    cursors_.permit_skip(eviction.leader, eviction.subscription, eviction.leader.ordinals().end);
  }
  void on_process_change(const events::ProcessChange& change) override {
    subscriptions_.see_process(change, cluster_.kernel().now());
  }
  void on_dispatch(const events::Dispatch& event) override {
    subscriptions_.see_delivery(event.leader, event.subscription, event.ordinal);
  }
  void on_topic_deletion(const events::TopicDeletion& event) override;
  void on_metadata_commit(const events::MetadataCommit& event) override;
  void on_fault_hit(const events::FaultHit& event) override;
  void on_intervention(const Intervention& intervention) override;

 private:
  Sender sender_of(const broker::Partition& leader, const formats::Entry& entry,
                   const broker::AdmissionOptions& options);
  // Returns `simulated` for a client that writes its own history.
  clients::History::Origin origin_of(std::uint64_t connection, std::string_view client_id) const;
  // Returns the present time.
  std::int64_t note_time();
  void note_open_transactions(clients::Audit& audit) const;
  void see_permissions(const kafka::RequestContext& request);
  void permit_trim(const kafka::RequestContext& request, const Place& place, std::int64_t offset);
  void permit_election(const kafka::RequestContext& request, const std::string& topic);
  void follow_deletion(const kafka::RequestContext& request, const std::string& topic);
  void see_deleted(const controller::TopicState& topic, controller::MetadataOffset metadata_end);
  void see_successors();
  void see_losses();
  void begin_call(std::uint64_t number, std::vector<clients::Audit::RegistryCall>& calls,
                  std::string_view subject);

  cluster::Cluster& cluster_;
  clients::History& history_;
  clients::Audit known_;
  AppendLog appends_{history_};
  RequestWatch requests_;
  ExcuseWatch excuses_{history_, requests_};
  RestartWatch restarts_{history_, appends_};
  RetentionWatch retention_;
  SettingsWatch settings_{cluster_, known_, retention_, excuses_};
  DeposedWatch deposed_{cluster_, history_};
  SubscriptionWatch subscriptions_{history_, known_, appends_, settings_, excuses_};
  CursorWatch cursors_{cluster_, history_, known_, appends_, settings_};
  PositionSamples positions_{cluster_, history_, known_, settings_, excuses_};
  OffsetWatch offsets_;
  DeletionListener on_deletion_;
  clients::History::Moment looked_at_ = 0;
  std::map<std::pair<std::uint64_t, std::int32_t>, std::uint32_t>
      kafka_sends_;  // By connection and correlation id.
  std::map<std::pair<Place, std::uint64_t>, std::uint32_t> pulsar_sends_;  // By the hash of the entry.
  std::map<std::uint64_t, std::pair<std::vector<clients::Audit::RegistryCall>*, std::size_t>> calls_;
  std::multiset<std::string> doomed_names_;  // Somebody has asked to delete these topics.
  std::set<Uuid> doomed_ids_;
  std::map<Uuid, clients::History::Moment> deleted_ids_;
  // A broker may serve these deleted topics until its metadata has reached this offset.
  std::map<std::string, controller::MetadataOffset> lingering_;
  std::set<std::string> damaged_;
  std::map<std::int16_t, bool> interfering_apis_;
  std::map<std::string, std::int64_t> open_compactions_;
  std::map<std::int64_t, clients::History::Moment> open_resets_;
  std::int64_t seen_losses_ = 0;
  clients::History::Moment losses_seen_at_ = 0;
  std::vector<std::pair<clients::Scope, std::string>> unexplained_losses_;
  wt::Observation observation_{cluster_.kernel().observers(), *this};
};

// Returns how many bookies may lack entries that they have acknowledged.
std::int64_t wiped_bookies(cluster::Cluster& cluster);

}  // namespace wt::harness::check
