#include "harness/check/witness/witness.h"

#include <algorithm>
#include <ranges>

#include "absl/strings/str_cat.h"
#include "sim/clients/pulsar_connection.h"
#include "sim/cluster/replication.h"
#include "sim/cluster/share_groups.h"
#include "sim/cluster/storage_services.h"
#include "sim/config/rows.h"
#include "sim/controller/configs.h"
#include "sim/controller/names.h"
#include "sim/formats/http/http.h"
#include "sim/formats/records/pulsar_entry.h"
#include "sim/kafka/faults/request_names.h"
#include "sim/kafka/server/context.h"
#include "sim/kafka/wire/messages/cluster.h"
#include "sim/kafka/wire/messages/share_offsets.h"
#include "sim/kafka/wire/messages/topics.h"
#include "sim/pulsar/compaction/compaction.h"
#include "sim/pulsar/handlers/response_faults.h"
#include "sim/pulsar/topics/topics.h"
#include "sim/pulsar/wire/commands_consume.h"
#include "sim/pulsar/wire/commands_publish.h"

namespace wt::harness::check {

using clients::Gap;
using clients::History;
using clients::kEveryPartition;

std::int64_t wiped_bookies(cluster::Cluster& cluster) {
  return std::ranges::count_if(cluster.storage().bookies(),
                               [](const auto& bookie) { return bookie.lost_data; });
}

Witness::Witness(cluster::Cluster& cluster, History& history)
    : cluster_(cluster),
      history_(history),
      offsets_(history, known_, requests_,
               to_ms(kMinute_ns) *
                   config::Resolver(cluster.broker_file()).get(config::broker::kOffsetsRetentionMinutes)) {
  note_time();
  using LogKind = clients::Audit::LogKind;
  known_.log_kind = cluster.options().replicated ? LogKind::replicated : LogKind::shared;
  known_.follows_kop = true;
  settings_.see(controller::MetadataImage(), *cluster.image(), ++history_.last);
}

std::int64_t Witness::note_time() {
  const std::int64_t now_ms = to_ms(cluster_.kernel().now());
  known_.times.note(history_.last, now_ms);
  return now_ms;
}

void Witness::look() {
  note_time();
  known_.client_starts.resize(history_.clients.size(), std::exchange(looked_at_, history_.last));
  see_losses();
  see_successors();
  std::set<std::string> groups;
  for (const History::Client& client : history_.clients) {
    if (client.share) groups.insert(client.share->group);
  }
  for (const std::string& group : groups) {
    for (const cluster::SharePartitionView& view : cluster::share_partitions(cluster_, group))
      known_.share_groups[group].earlier_starts[{view.topic, view.partition}].try_emplace(
          view.stored.start_offset, history_.last);
  }
  if (cluster_.options().bookies > 0 && wiped_bookies(cluster_) >= cluster_.options().ack_quorum)
    excuses_.see_damage(Gap::waived, "a whole ack quorum of bookies has lost its data", {});
  positions_.look(kSamplesPerLook);
  cursors_.look(kSamplesPerLook);
}

void Witness::look_at_all_positions() {
  note_time();
  see_losses();
  positions_.look(kAllSamples);
  cursors_.look(kAllSamples);
}

clients::Audit Witness::audit() {
  note_time();
  known_.client_starts.resize(history_.clients.size(), looked_at_);
  see_losses();
  appends_.attribute(history_);
  subscriptions_.attribute();
  offsets_.settle_refused_commits();
  restarts_.doubt_refusals();
  clients::Audit audit = known_;
  if (!history_.exchanges.empty()) note_open_transactions(audit);
  if (audit.follows_kop) audit.committed_by_pulsar = appends_.committed_by_pulsar();
  for (const auto& [topic, count] : open_compactions_) {
    if (count > 0) audit.copies_change_until[topic] = clients::kEndOfRun;
  }
  for (const auto& [place, appends] : appends_.all()) {
    for (const Append& append : appends) {
      if (!history_.exchanges.empty() || !positions_.share_starts().samples.empty())
        audit.appended_ends[place].emplace_back(append.at, append.header.next_offset());
      // A broker that has not heard of a deletion acknowledges records for the former topic, as in Kafka.
      const auto deletion = deleted_ids_.find(append.topic_id);
      if (deletion == deleted_ids_.end()) continue;
      for (std::uint32_t send = append.first_send; send < append.first_send + append.sends; ++send) {
        history_.writes[send - 1].is_in_deleted_topic = true;
        History::Moment& first = audit.deleted_sends.try_emplace(send, deletion->second).first->second;
        first = std::min(first, deletion->second);
      }
    }
  }
  return audit;
}

void Witness::note_open_transactions(clients::Audit& audit) const {
  for (const auto& [place, appends] : appends_.all()) {
    std::map<std::int64_t, History::Moment> next_markers;  // By producer id.
    for (const Append& append : appends | std::views::reverse) {
      if (append.header.kind != formats::PayloadKind::kKafkaBatch || !append.header.transactional) continue;
      History::Moment& marker =
          next_markers.try_emplace(append.header.producer_id, clients::kEndOfRun).first->second;
      if (append.header.control) marker = append.at;
      for (std::uint32_t i = 0; i < append.sends; ++i)
        audit.open_until[{append.first_send + i, append.offset_of(i)}] = marker;
    }
  }
}

void Witness::check_removals(const History& history, const clients::Audit& audit,
                             clients::Findings& findings) const {
  retention_.check(history, audit, appends_, findings);
  for (const auto& [scope, what] : unexplained_losses_) findings.add(clients::AnomalyKind::lost, scope, what);
}

// The controller's own word that an election was unclean excuses nothing. This runs before each new
// permission.
void Witness::see_losses() {
  if (cluster_.replication() == nullptr) return;
  const auto& oracle = cluster_.replication()->oracle();
  const History::Moment before = std::exchange(losses_seen_at_, history_.last);
  // A known loss can grow.
  for (const broker::replicated::Loss& loss : oracle.losses()) {
    if (loss.committed_end > loss.begin)
      known_.intact_until.try_emplace({loss.topic, loss.partition}, before);
  }
  seen_losses_ = std::max(seen_losses_, oracle.dropped_losses());
  for (; seen_losses_ < oracle.dropped_losses() + std::ssize(oracle.losses()); ++seen_losses_) {
    const broker::replicated::Loss& loss = oracle.loss_at(seen_losses_);
    if (loss.cause != broker::replicated::LossCause::unclean_election ||
        settings_.permits_unclean_election(loss.topic))
      continue;
    unexplained_losses_.emplace_back(
        clients::Scope{{loss.topic, loss.partition}, ++history_.last},
        absl::StrCat(
            loss.topic, "-", loss.partition,
            " has lost committed records in an unclean election that no config and no step permits."));
  }
}

// --- appends ---

void Witness::on_kafka_send(const events::KafkaSend& event) {
  kafka_sends_[{event.connection, event.correlation_id}] = event.send;
}

void Witness::on_pulsar_send(const events::PulsarSend& event) {
  if (event.send != 0)
    pulsar_sends_[{history_.writes[event.send - 1].place, hash_text(event.entry.text())}] = event.send;
}

History::Origin Witness::origin_of(std::uint64_t connection, std::string_view client_id) const {
  const std::optional<std::uint32_t> client = find_simulated(history_, client_id);
  if (!client || cluster_.streams().is_external(connection)) return History::Origin::real_client;
  return history_.clients[*client].is_admin ? History::Origin::raw_request : History::Origin::simulated;
}

Sender Witness::sender_of(const broker::Partition& leader, const formats::Entry& entry,
                          const broker::AdmissionOptions& options) {
  const bool is_loaded = options.writer == broker::Writer::load;
  if (entry.header.control || options.writer == broker::Writer::broker)
    return {History::Origin::broker, "a broker"};
  if (options.writer == broker::Writer::command) return {History::Origin::command, "write_records"};
  Sender sender{is_loaded ? History::Origin::load : History::Origin::real_client, "load", 0,
                options.all_in_sync};
  if (entry.header.kind == formats::PayloadKind::kPulsarEntry) {
    const auto known = pulsar_sends_.find(
        {{leader.identity().topic, leader.identity().index}, hash_text(entry.payload.text())});
    sender.remembered_ms = settings_.deduplication_ms(leader);
    if (!is_loaded && known != pulsar_sends_.end()) {
      sender.send = known->second;
    } else if (const auto message = formats::read_pulsar_payload(entry.payload); message.ok()) {
      sender.name = message->metadata.producer_name;
    }
  } else if (!is_loaded) {
    const auto known = kafka_sends_.find({options.connection, options.correlation_id});
    sender.remembered_ms = leader.settings().producer_id_expiration_ms;
    sender.is_forgotten = restarts_.see_append(leader, entry.header);
    sender.name = options.client_id;
    if (known != kafka_sends_.end()) {
      sender.send = known->second;
    } else if (origin_of(options.connection, options.client_id) == History::Origin::raw_request) {
      sender.origin = History::Origin::raw_request;
    }
  }
  if (sender.send != 0) sender.origin = History::Origin::simulated;
  return sender;
}

void Witness::on_append(const events::Append& event) {
  const broker::Partition& leader = event.leader;
  const formats::Entry& entry = event.entry;
  if (!entry.header.control && controller::is_internal_topic(leader.identity().topic)) {
    if (event.sender.writer != broker::Writer::broker)
      excuses_.see_damage(Gap::intervention, "somebody has written into " + leader.identity().topic, {});
    return;
  }
  note_time();
  const Place place(leader.identity().topic, leader.identity().index);
  // A non-persistent topic has no id and keeps nothing.
  if (leader.identity().topic_id == Uuid()) {
    known_.deleted.insert(place.first);
    deleted_ids_.try_emplace(Uuid());
  }
  const broker::Broker* const broker =
      entry.header.transactional ? cluster_.broker(leader.identity().broker) : nullptr;
  const bool verifies =
      broker == nullptr || controller::broker_configs(broker->image(), broker->id())
                               .get(config::broker::kTransactionPartitionVerificationEnable);
  excuses_.see_append(place, appends_.add(leader, entry, sender_of(leader, entry, event.sender)), verifies);
}

void Witness::on_append_stored(const events::AppendStored& event) {
  if (controller::is_internal_topic(event.leader.identity().topic)) return;
  appends_.note_stored(event.leader, event.offset, event.entries);
  cursors_.see_stored(event.leader, event.offset);
}

// --- removals ---

// Pulsar's retention may take only what all durable subscriptions have acknowledged.
void Witness::on_retention(const events::Retention& event) {
  const broker::PartitionIdentity& identity = event.leader.identity();
  const pulsar::Topics* const topics = cluster_.pulsar_topics(event.leader.leader());
  const pulsar::TopicPtr topic =
      topics == nullptr ? nullptr : topics->loaded(identity.topic_id, identity.index);
  if (topic == nullptr || topic->open_epoch() < 0) return;
  std::int64_t first_held = event.leader.ordinals().end;
  for (const auto& [name, subscription] : topic->subscriptions()) {
    if (subscription->cursor().is_durable())
      first_held = std::min(first_held, subscription->cursor().acks().mark());
  }
  retention_.see_release(identity, first_held);
}

void Witness::on_trim(const events::Trim& event) {
  const broker::Partition& leader = event.leader;
  const broker::PartitionIdentity& identity = leader.identity();
  if (controller::is_internal_topic(identity.topic) || deleted_ids_.contains(identity.topic_id)) return;
  retention_.see_trim(leader, ++history_.last);
  auto& starts = known_.trims[{identity.topic, identity.index}];
  if (starts.empty() || starts.rbegin()->second < leader.log_start_offset())
    starts[history_.last] = leader.log_start_offset();
  known_.trimmed_from.try_emplace(identity.topic, history_.last);
}

void Witness::on_topic_deletion(const events::TopicDeletion& event) {
  for (const controller::DeleteTopics::Topic& topic : event.request.topics) {
    if (topic.name) doomed_names_.insert(controller::kafka_topic_name(*topic.name));
    doomed_ids_.insert(topic.topic_id);
  }
}

void Witness::on_metadata_commit(const events::MetadataCommit& event) {
  see_losses();
  controller::MetadataImage::for_each_changed_topic(event.before, event.now,
                                                    [&](const auto* old, const auto* topic) {
                                                      if (topic == nullptr)
                                                        see_deleted(*old, event.now.end_offset());
                                                    });
  settings_.see(event.before, event.now, ++history_.last);
  positions_.see_metadata_commit(event.now.end_offset());
}

void Witness::see_deleted(const controller::TopicState& topic, controller::MetadataOffset metadata_end) {
  if (on_deletion_) on_deletion_(topic);
  known_.deleted.insert(topic.name);
  ++history_.last;
  if (!controller::is_internal_topic(topic.name)) {
    known_.deletions[topic.name].push_back(history_.last);
    known_.successors.erase(topic.name);
    lingering_[topic.name] = metadata_end;
  }
  for (auto& [place, starts] : known_.trims) {
    if (place.first == topic.name) starts[history_.last] = 0;
  }
  known_.schemas_replaced_from.try_emplace(topic.name, history_.last);
  deleted_ids_.try_emplace(topic.topic_id, history_.last);
  retention_.forget(topic.name);
  if (!doomed_names_.contains(topic.name) && !doomed_ids_.contains(topic.topic_id))
    unexplained_losses_.emplace_back(
        clients::Scope{{topic.name, kEveryPartition}, history_.last},
        "The topic " + topic.name + " was deleted, although no request and no policy asked for that.");
  if (controller::is_internal_topic(topic.name))
    excuses_.see_damage(Gap::waived, topic.name + " was deleted", {});
}

// A broker that is behind may not even have heard of the creation yet, so it must have reached the deletion.
void Witness::see_successors() {
  std::erase_if(lingering_, [this](const auto& deletion) {
    for (const std::int32_t id : cluster_.broker_ids()) {
      const broker::Broker* const broker = cluster_.broker(id);
      if (broker != nullptr && broker->image().end_offset() < deletion.second) return false;
    }
    known_.successors[deletion.first] = {history_.last, static_cast<std::uint32_t>(history_.clients.size())};
    return true;
  });
}

// --- requests ---

void Witness::permit_trim(const kafka::RequestContext& request, const Place& place, std::int64_t offset) {
  on_intervention({Intervention::Kind::delete_records, place.first, place.second, offset});
  requests_.follow(request, "", place, [this, place, offset](clients::Fate fate) {
    if (fate == clients::Fate::refused) retention_.withdraw_deletion(place, offset);
  });
}

// A broker repeats a request to the controller that gets no response, so a stalled attempt may still take
// effect.
void Witness::permit_election(const kafka::RequestContext& request, const std::string& topic) {
  on_intervention({Intervention::Kind::elect_uncleanly, topic});
  requests_.follow(request, "", {topic, kEveryPartition}, [this, topic](clients::Fate fate) {
    see_losses();
    if (fate == clients::Fate::refused && !excuses_.has_stalled() && cluster_.options().controllers <= 1)
      settings_.withdraw_unclean_election(topic);
  });
}

// A request for a topic that does not exist must not doom a later one. The handler reports no unauthorized
// request.
void Witness::follow_deletion(const kafka::RequestContext& request, const std::string& topic) {
  requests_.follow(request, "", {topic, kEveryPartition}, [this, topic](clients::Fate fate) {
    const controller::ImagePtr image = cluster_.image();
    if (fate == clients::Fate::refused && !excuses_.has_stalled() && image != nullptr &&
        image->topic(topic) == nullptr)
      static_cast<void>(doomed_names_.extract(topic));
  });
}

void Witness::see_permissions(const kafka::RequestContext& request) {
  if (const auto* const deletion = request.request.body.get<kafka::DeleteRecordsRequest>()) {
    for (const auto& topic : deletion->topics) {
      for (const auto& one : topic.partitions)
        permit_trim(request, {controller::kafka_topic_name(topic.name), one.partition_index}, one.offset);
    }
  }
  if (request.request.body.get<kafka::DeleteTopicsRequest>() != nullptr) {
    for (const auto& one : kafka::names_in(request).partitions) follow_deletion(request, one.topic);
  }
  const auto* const election = request.request.body.get<kafka::ElectLeadersRequest>();
  if (election == nullptr ||
      election->election_type != static_cast<std::int8_t>(controller::ElectionType::unclean))
    return;
  if (!election->topic_partitions) return permit_election(request, "");
  for (const auto& one : *election->topic_partitions) permit_election(request, one.topic);
}

void Witness::on_kafka_request(const events::KafkaRequest& event) {
  const kafka::RequestContext& request = event.request;
  offsets_.see_request(request, note_time());
  see_permissions(request);
  const auto [known, is_new] = interfering_apis_.try_emplace(request.request.api->key);
  if (is_new) known->second = ExcuseWatch::can_interfere(known->first);
  if (!known->second) return;
  const History::Origin origin = origin_of(request.connection.id, request.client_id);
  if (origin == History::Origin::simulated) return;
  const FaultNames names = kafka::names_in(request);
  const bool is_raw = origin == History::Origin::raw_request;
  const bool knows_offsets =
      is_raw && offsets_.note_raw_commit(request, find_simulated(history_, request.client_id).value_or(0));
  excuses_.see_request(request, names, is_raw, knows_offsets);
  if (request.request.body.get<kafka::AlterShareGroupOffsetsRequest>() == nullptr) return;
  for (const std::string& group : names.groups) {
    known_.moved_share_groups.try_emplace(group);
    if (is_raw) positions_.watch_share_group(group);
  }
}

void Witness::on_cursor_move(const events::CursorMove& move) {
  using Cause = events::CursorMove::Cause;
  const bool is_permitted = subscriptions_.see_move(move);
  if (!is_permitted || move.cause == Cause::seek || move.cause == Cause::admin_reset) return;
  const broker::PartitionIdentity& identity = move.leader.identity();
  move.cause == Cause::inactivity
      ? cursors_.permit_deletion({identity.topic, identity.index}, move.subscription.name())
      : cursors_.permit_skip(move.leader, move.subscription.name(), move.to);
}

void Witness::on_offset_expiry(const events::OffsetExpiry& event) {
  offsets_.see_expiry(std::string(event.group), {std::string(event.topic), event.partition}, note_time());
}

void Witness::on_pulsar_setup(const events::PulsarSetup& event) {
  const pulsar::CommandSubject& subject = event.subject;
  const auto producer = clients::command_in<pulsar::CommandProducer>(event.frame);
  const auto consumer = clients::command_in<pulsar::CommandSubscribe>(event.frame);
  if ((producer && producer->schema) || (consumer && consumer->schema) ||
      subject.command.type == pulsar::CommandType::get_or_create_schema)
    known_.schemas_unknown_from.try_emplace(subject.topic, ++history_.last);
  if (consumer)
    excuses_.see_moved_subscription(Gap::real_clients,
                                    "a real client has used the subscription '" + subject.subscription + "'",
                                    {subject.topic, subject.partition}, subject.subscription);
}

void Witness::begin_call(std::uint64_t number, std::vector<clients::Audit::RegistryCall>& calls,
                         std::string_view subject) {
  calls_[number] = {&calls, calls.size()};
  calls.emplace_back().subject = subject;
  calls.back().begun = ++history_.last;
}

void Witness::on_registry_request(const events::RegistryRequest& event) {
  begin_call(event.call, known_.registry_calls, event.subject);
  clients::Audit::RegistryCall& call = known_.registry_calls.back();
  call.method = event.request.method;
  call.path = event.request.target;
  call.body = event.request.body;
}

void Witness::on_schema_deletion(const events::SchemaDeletion& event) {
  begin_call(event.call, known_.schema_deletions, event.topic);
}

void Witness::on_schema_response(const events::SchemaResponse& event) {
  const auto begun = calls_.extract(event.call);
  if (begun.empty()) return;
  clients::Audit::RegistryCall& call = begun.mapped().first->at(begun.mapped().second);
  call.status = event.response.status;
  call.response = event.response.body;
  call.ended = ++history_.last;
}

// --- faults and interventions ---

void Witness::on_fault_hit(const events::FaultHit& event) {
  const FaultSite& site = event.site;
  const FaultDecision& fault = event.fault;
  constexpr std::int32_t kShareFetchKey = 78;
  const FaultPoint& point = *site.point;
  if (point.protocol == FaultProtocol::kafka &&
      (fault.is(FaultAction::answer) || fault.is(FaultAction::answer_after))) {
    requests_.see_forgery(site.connection);
    if (site.api_key == kShareFetchKey) known_.hidden_share_fetches.insert(++history_.last);
  }
  if (point.protocol == FaultProtocol::pulsar && point.phase == FaultPhase::received &&
      fault.is(FaultAction::drop_request))
    known_.commands_lost = true;
  // The history has what a real client's leader did, and not what that client was told.
  if (!cluster_.streams().is_external(site.connection) || fault.is(FaultAction::pause))
    excuses_.see_fault(site, fault);
}

void Witness::on_intervention(const Intervention& intervention) {
  using What = Intervention::Kind;
  const std::string topic(intervention.topic);
  const std::string name(intervention.name);
  const Place place(topic, intervention.partition);
  const History::Moment now = ++history_.last;
  switch (intervention.kind) {
    case What::delete_records:
      known_.trimmed_from.try_emplace(topic, now);
      return retention_.see_deletion(place, intervention.number);
    case What::resolve_end:
      return retention_.see_resolved_end(place, intervention.number);
    case What::elect_uncleanly:
      see_losses();
      return settings_.permit_unclean_election(topic);
    case What::damage:
      damaged_.insert(topic);
      return excuses_.see_damage(Gap::waived, "the test has damaged " + topic, place);
    case What::stall:
      return excuses_.see_stall();
    case What::set_offset:
      return excuses_.see_loaded_offset(place, name);
    case What::move_subscription:
      if (!name.empty()) cursors_.permit_deletion(place, name);
      return excuses_.see_moved_subscription(
          Gap::intervention, "Pulsar's admin API or a loaded file has moved a subscription of " + topic,
          place, name == pulsar::kCompactionSubscription ? "" : name);
    case What::replace_copy:
      ++open_compactions_[topic];
      return;
    case What::copy_replaced:
      --open_compactions_[topic];
      known_.copies_change_until[topic] = now;
      return;
    case What::change_schemas:
      known_.schemas_replaced_from.try_emplace(topic, now);
      return;
    case What::load_registry:
      known_.registry_loads.try_emplace(name, now);
      return;
    case What::reset:
      known_.first_reset = std::min(known_.first_reset, now);
      open_resets_.try_emplace(intervention.number, now);
      return;
    case What::reset_done:
      return known_.resets.push_back({open_resets_[intervention.number], now});
  }
}

}  // namespace wt::harness::check
