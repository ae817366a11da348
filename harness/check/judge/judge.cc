#include "harness/check/judge/judge.h"

#include <algorithm>
#include <array>
#include <optional>
#include <set>
#include <utility>

#include "absl/strings/str_cat.h"
#include "harness/check/history/history_losses.h"
#include "harness/check/judge/damage_watch.h"
#include "harness/check/judge/exactly_once.h"
#include "harness/check/judge/log_model.h"
#include "harness/check/judge/models.h"
#include "harness/check/judge/progress_check.h"
#include "harness/check/judge/replica_checks.h"
#include "harness/check/judge/witness.h"
#include "harness/check/judge/workload_checks.h"
#include "harness/check/judge/zombie_check.h"
#include "harness/core/runner/waiting_report.h"
#include "harness/core/timeline/command_phrases.h"
#include "sim/clients/actor.h"
#include "sim/cluster/controllers.h"
#include "sim/cluster/replication.h"
#include "sim/cluster/storage_services.h"
#include "sim/cluster/transactions.h"
#include "sim/kafka/groups/coordinator.h"
#include "sim/kafka/transactions/settings.h"

namespace wt::harness::scenario {
namespace {

using cluster::json::object;

constexpr std::int64_t kLongestAudit_ms = 3'600'000;  // The judge's patience usually ends first.
constexpr const char* kAllReader = "audit of all records";
constexpr const char* kCommittedReader = "audit of committed records";
constexpr const char* kSubscription = "wavetank-audit";
constexpr const char* kOperator = "operator of the judge";

std::array<WorkloadCheck, 3> workload_checks() {
  return {consumer_group_check(), share_group_check(), subscription_check()};
}

class Judge {
 public:
  Judge(Stage& stage, const clients::History& history, Witness& witness, const JudgeOptions& options)
      : ending_(stage, history, witness.known(), options.patience_ns),
        witness_(witness),
        stage_(stage),
        cluster_(stage.cluster()),
        history_(history),
        audit_(ending_.audit()),
        options_(options) {}

  Judgement run() {
    check();
    for (std::string& sentence : clients::describe_effects(ending_.losses()))
      judgement_.left_out.push_back(std::move(sentence));
    if (!removed_.empty()) {
      judgement_.left_out.push_back("The judge has killed " + clients::name_list(removed_) +
                                    ", which a loss had kept busy for more than a minute.");
    }
    if (!judgement_.notes.empty()) judgement_.gaps.insert(Gap::waived);
    judgement_.notes.insert(unjudged_schemas_.begin(), unjudged_schemas_.end());
    judgement_.left_out.insert(judgement_.left_out.end(), judgement_.notes.begin(), judgement_.notes.end());
    note_gaps();
    judgement_.has_excused = has_excused();
    return std::move(judgement_);
  }

 private:
  void note_gaps() {
    const clients::LossEffects effects = ending_.losses();
    const auto has_client = [this](const auto& is_it) {
      return std::ranges::any_of(history_.clients, is_it);
    };
    const auto is_raw = [](const clients::History::Client& one) {
      return one.share && one.share->group.empty();
    };
    const auto may_start_late = [this](const clients::History::Client& one) {
      return one.share && one.share->from_start &&
             std::ranges::any_of(history_.may_start_at_end,
                                 [&one](const auto& late) { return late.first == one.share->group; });
    };
    for (const auto& [gap, is_there] :
         {std::pair(Gap::lost_records, !effects.truncated.empty()),
          {Gap::undecided_transactions, effects.all_undecided || !effects.undecided.empty()},
          {Gap::lost_group_state, !effects.groups.empty()},
          {Gap::lost_share_state, !effects.share_groups.empty()},
          {Gap::stalled_clients, !removed_.empty()},
          {Gap::changed_topic, !witness_.known().deleted.empty()},
          {Gap::share_start, has_client(may_start_late)},
          {Gap::raw_share_request, has_client(is_raw)},
          {Gap::unknown_schemas, !unjudged_schemas_.empty()},
          {Gap::real_clients, audit_.strangers},
          {Gap::unknown_retention, witness_.retention().has_unjudged_trims()}}) {
      if (is_there) judgement_.gaps.insert(gap);
    }
  }

  bool has_excused() {
    const auto has = [this](Gap gap) { return judgement_.gaps.contains(gap); };
    if (has(Gap::zombie) || has(Gap::stalled_clients) || has(Gap::blocked_id) || has(Gap::waived))
      return true;
    if (audit_.committed.empty() || !(ending_.has_lost_committed_records() || has(Gap::share_start)))
      return false;
    clients::History history = history_;
    history.may_start_at_end.clear();
    clients::Audit audit = audit_;
    audit.losses.clear();
    return !anomalies_in(history, audit).empty();
  }

  bool serves_without(Minority down) {
    // Nothing replicates entries again, so each needs one of the bookies that have acknowledged it.
    // A broker starts only when it reaches a write quorum.
    const auto intact = std::ranges::count_if(down.bookies, [this](std::int32_t id) {
      return !cluster_.storage().bookies()[static_cast<std::size_t>(id - 1)].lost_data;
    });
    const std::int32_t quorum = cluster_.options().ack_quorum;
    if (!down.bookies.empty() &&
        (intact + wiped_bookies(cluster_) >= quorum ||
         cluster_.options().bookies - std::ssize(down.bookies) < cluster_.options().write_quorum)) {
      judgement_.left_out.emplace_back(
          "No bookie stays down, because the others lack a write quorum or may lack an entry.");
      judgement_.gaps.insert(Gap::too_few_bookies);
      down.bookies.clear();
    }
    heal(down);
    take_down(down, stage_);
    ending_.start_brokers(down);
    const ProgressVerdict verdict = check_progress(
        stage_, {down, options_.longest_delay_ns, "canary-" + std::to_string(history_.clients.size()),
                 [&] { return ending_.start_brokers(down); },
                 [this] { return ending_.has_lost_committed_records(); }});
    judgement_.left_out.insert(judgement_.left_out.end(), verdict.left_out.begin(), verdict.left_out.end());
    if (!verdict.left_out.empty()) judgement_.gaps.insert(Gap::too_few_replicas);
    if (!verdict.stage.empty()) stuck(verdict.stage, verdict.problem);
    return verdict.stage.empty();
  }
  void check() {
    if (options_.keep_down && !serves_without(*options_.keep_down)) return;
    heal(Minority());
    const TimeNs healed_ns = cluster_.kernel().now();
    const auto are_done = [this, healed_ns] {
      if (cluster_.kernel().now() - healed_ns > kMinute_ns) remove_stalled_clients();
      free_transactions(healed_ns);
      return busy();
    };
    const auto is_stable = [this, healed_ns] {
      free_transactions(healed_ns);
      return instability();
    };
    if (!ending_.wait(are_done)) return stuck("client", "not every client is done");
    if (!ending_.wait(is_stable)) return stuck("partition", "not every partition is well again");
    ending_.note_ends();
    // The commits with which the groups are drained would hide what they had.
    if (options_.ends_run) fetch_offsets();
    if (options_.subscribes) subscribe();
    for (const WorkloadCheck& workload : workload_checks()) {
      if (!workload.drain(ending_)) return stuck(workload.subject, workload.stuck);
    }
    note_cleaners(cluster_, history_.last, audit_);
    read_all(kAllReader, "read_uncommitted", audit_.all);
    read_all(kCommittedReader, "read_committed", audit_.committed);
    if (!problem_.empty()) return stuck("reader", problem_);
    audit_.duration_ms = to_ms(cluster_.kernel().now() - cluster_.kernel().epoch());
    for (const WorkloadCheck& workload : workload_checks()) {
      if (workload.complete_audit != nullptr) workload.complete_audit(ending_);
    }
    note_losses(cluster_, audit_);
    witness_.look_at_the_end(cluster_);
    audit_.present_since = witness_.known().present_since;
    witness_.settings().complete(cluster_, audit_);
    if (options_.wants_exactly_once) judgement_.anomalies = check_exactly_once(history_, audit_);
    if (!judgement_.anomalies.empty()) return;
    if (!is_sound(history_)) {
      look_for_zombies();
    } else if (hanging_) {
      report_zombie(*hanging_, {});
    }
  }
  // Each replica applies retention by itself, so a share group may have skipped records that the present
  // leader still has. Returns nothing if there are none.
  std::optional<clients::History> without_trimmed_records(const clients::History& history) const {
    if (audit_.share_groups.empty() || !cluster_.options().replicated) return std::nullopt;
    const std::vector<std::int32_t> brokers = cluster_.broker_ids();
    const auto is_trimmed = [&](const clients::History::Read& read) {
      return history.clients[read.client].name == audit_.committed &&
             audit_.may_be_trimmed.contains(read.place.first) &&
             std::ranges::any_of(brokers, [&](std::int32_t id) {
               const broker::Broker* const one = cluster_.broker(id);
               const auto replica =
                   one == nullptr ? nullptr : one->find(read.place.first, read.place.second).partition;
               return replica != nullptr && read.offset < replica->log_start_offset();
             });
    };
    if (std::ranges::none_of(history.reads, is_trimmed)) return std::nullopt;
    clients::History kept = history;
    std::erase_if(kept.reads, is_trimmed);
    return kept;
  }
  std::vector<clients::Anomaly> anomalies_in(const clients::History& history, const clients::Audit& audit) {
    std::vector<clients::Anomaly> found = clients::check_history(history, audit);
    const std::optional<clients::History> kept = without_trimmed_records(history);
    for (const WorkloadCheck& workload : workload_checks()) {
      if (workload.find_anomalies == nullptr) continue;
      for (clients::Anomaly& anomaly : workload.find_anomalies(kept ? *kept : history, audit))
        found.push_back(std::move(anomaly));
    }
    if (audit.strangers) return found;
    for (const auto model :
         {check_records, check_offsets, check_positions, check_responses, check_listings}) {
      if (std::optional<clients::Anomaly> anomaly = model(history, audit))
        found.push_back(*std::move(anomaly));
    }
    if (auto anomaly = check_schemas(history, audit, unjudged_schemas_)) found.push_back(*std::move(anomaly));
    return found;
  }
  Judgement examine(const clients::History& history, const clients::Audit& audit) {
    Judgement found;
    found.anomalies = anomalies_in(history, audit);
    // Real clients may delete records or change configs without a step.
    if (!audit.strangers) {
      for (auto& lost : {witness_.retention().check(history, audit), find_unpermitted_election()}) {
        if (lost) found.anomalies.push_back(*lost);
      }
    }
    found.of_storage = cluster_.options().replicated
                           ? check_disks(cluster_, history, audit, ending_.ends())
                           : check_storage(cluster_, history, audit, ending_.ends());
    return found;
  }
  bool is_sound(const clients::History& history) {
    const Judgement found = examine(history, audit_);
    judgement_.anomalies.clear();
    for (const clients::Anomaly& anomaly : found.anomalies) {
      if (auto left = unwaived(history, anomaly, false)) judgement_.anomalies.push_back(*std::move(left));
    }
    judgement_.of_storage = found.of_storage ? unwaived(history, *found.of_storage, true) : std::nullopt;
    return judgement_.anomalies.empty() && !judgement_.of_storage;
  }
  std::vector<Waiver> waivers_for(const clients::Anomaly& anomaly) const {
    constexpr std::array kOfModels = {"offset",   "reprocessed", "unprocessed",
                                      "position", "response",    "schema"};
    if (!options_.waivers && std::ranges::count(kOfModels, anomaly.kind) == 0) return {};
    if (options_.wants_exactly_once && breaks_exactly_once(anomaly)) return {};
    std::vector<Waiver> all = witness_.forgeries().waivers();
    std::ranges::copy(waivers_for_requests(history_), back_inserter(all));
    if (options_.waivers) std::ranges::copy(*options_.waivers, back_inserter(all));
    std::erase_if(all, [&anomaly](const Waiver& one) { return !one.covers(anomaly.kind); });
    return all;
  }
  // Each check reports only its first anomaly, so the topics without a waiver are examined once more.
  std::optional<clients::Anomaly> unwaived(const clients::History& history, const clients::Anomaly& anomaly,
                                           bool is_of_storage) {
    const std::vector<Waiver> waivers = waivers_for(anomaly);
    if (waivers.empty()) return anomaly;
    if (std::ranges::count(waivers, "", &Waiver::topic) == 0) {
      const Judgement rest = examine(history, audit_without(waivers));
      const auto same = std::ranges::find(rest.anomalies, anomaly.kind, &clients::Anomaly::kind);
      if (same != rest.anomalies.end()) return *same;
      if (is_of_storage && rest.of_storage && rest.of_storage->kind == anomaly.kind) return rest.of_storage;
    }
    judgement_.notes.insert(absl::StrCat("A run has passed despite ", is_of_storage ? "storage." : "history.",
                                         anomaly.kind, ", because ", waivers.front().reason, "."));
    return std::nullopt;
  }
  clients::Audit audit_without(const std::vector<Waiver>& waivers) const {
    clients::Audit audit = audit_;
    for (const auto& end : ending_.ends()) {
      const std::string& topic = end.first.first;
      if (std::ranges::none_of(waivers, [&](const Waiver& one) { return topic_matches(one.topic, topic); }))
        continue;
      audit.deleted.insert(topic);
      audit.present_since.erase(topic);
    }
    return audit;
  }
  // The controller's own word that an election was unclean excuses nothing.
  std::optional<clients::Anomaly> find_unpermitted_election() const {
    if (cluster_.replication() == nullptr) return std::nullopt;
    for (const broker::replicated::Loss& loss : cluster_.replication()->oracle().losses()) {
      if (loss.cause != broker::replicated::LossCause::unclean_election ||
          witness_.permits_unclean_election(loss.topic))
        continue;
      return clients::Anomaly{"lost", loss.topic + "-" + std::to_string(loss.partition) +
                                          " has lost committed records in an unclean election that no config "
                                          "and no step permits."};
    }
    return std::nullopt;
  }
  // What a returned zombie does not explain comes first, so that Kafka's defect hides no other.
  void look_for_zombies() {
    const std::vector<clients::Anomaly> all = judgement_.anomalies;
    const std::string problem = all.empty() ? judgement_.of_storage->what : all.front().what;
    const auto zombie = blame_zombies(history_, witness_.deposed().confirmations(), problem,
                                      [this](const clients::History& rest) { return is_sound(rest); });
    if (zombie) report_zombie(*zombie, all);
  }
  void report_zombie(const clients::Anomaly& zombie, const std::vector<clients::Anomaly>& explained) {
    if (options_.allows_zombie) {
      judgement_.gaps.insert(Gap::zombie);
      return judgement_.left_out.push_back(zombie.what);
    }
    judgement_.anomalies = explained;
    judgement_.anomalies.insert(judgement_.anomalies.begin(), zombie);
  }
  void stuck(const std::string& who, const std::string& what) {
    if (cluster_.kernel().finding()) return;
    judgement_.check = "liveness." + who;
    judgement_.stuck =
        what + ": " + (ending_.awaited().empty() ? "" : ending_.awaited() + "; ") + waiting_report(cluster_);
  }

  void heal(const Minority& except) {
    stage_.execute(object{{"do", "remove_rules"}});
    stage_.execute(object{{"do", "heal"}});
    heal_disks(stage_);
    if (!cluster_.controls().api_caps.all().empty()) stage_.execute(object{{"do", "reset_api_versions"}});
    for (std::size_t i = 0; i < cluster_.storage().bookies().size(); ++i) {
      if (!cluster_.storage().bookies()[i].running &&
          !except.bookies.contains(static_cast<std::int32_t>(i + 1)))
        stage_.execute(object{{"do", "restart_bookie"}, {"bookie", static_cast<std::int64_t>(i + 1)}});
    }
    heal_controllers(except.controllers);
    if (cluster_.options().registry && cluster_.registry_status() != cluster::BrokerStatus::running) {
      const bool is_paused = cluster_.registry_status() == cluster::BrokerStatus::paused;
      stage_.execute(object{{"do", is_paused ? "resume_registry" : "restart_registry"}});
    }
    for (const std::int32_t broker : cluster_.broker_ids()) {
      if (cluster_.status(broker) == cluster::BrokerStatus::paused && !except.brokers.contains(broker))
        stage_.execute(object{{"do", "resume_broker"}, {"broker", broker}});
      // Nothing but a new connection helps a consumer whose permits were dropped.
      if (audit_.commands_lost) stage_.execute(object{{"do", "close_port"}, {"broker", broker}});
      stage_.execute(object{{"do", "open_port"}, {"broker", broker}});
    }
    for (const std::string& name : ending_.client_names())
      stage_.execute(object{{"do", "resume_client"}, {"client", name}});
  }

  void heal_controllers(const std::set<std::int32_t>& except) {
    for (const cluster::Controllers::Slot& one : cluster_.controllers().all()) {
      const cluster::BrokerStatus status = cluster_.controllers().status(one);
      if (status == cluster::BrokerStatus::running || except.contains(one.id)) continue;
      stage_.execute(
          object{{"do", status == cluster::BrokerStatus::paused ? "resume_controller" : "restart_controller"},
                 {"controller", one.id}});
    }
  }

  std::vector<std::string> busy_clients() const {
    std::vector<std::string> names;
    for (const auto& [name, client] : stage_.clients().all()) {
      if (!client.waiting.empty()) names.push_back(name);
    }
    return names;
  }
  // A loss of committed records can take away a client's group or leave a transaction hanging for good.
  void remove_stalled_clients() {
    const clients::LossEffects effects = ending_.losses();
    for (const std::string& name : busy_clients()) {
      if (!effects.stalled_clients.contains(name)) continue;
      stage_.execute(object{{"do", "remove_client"}, {"client", name}});
      removed_.insert(name);
    }
  }
  // Does what an operator of Kafka must do for the transactions that would otherwise wait for ever.
  void free_transactions(TimeNs healed_ns) {
    if (cluster_.kernel().now() - healed_ns <= kMinute_ns) return;
    if (!std::exchange(has_sought_blocked_ids_, true)) unblock_transactional_ids();
    for (const HangingTransaction& hanging : witness_.deposed().find_hanging()) {
      // The marker could otherwise end the producer's next transaction.
      if (!has_busy_producer(hanging.cause.transactional_id)) abort_hanging(hanging);
    }
  }
  // A coordinator that has not heard of an upgrade from transaction.version 0 blocks an id until it moves.
  void unblock_transactional_ids() {
    std::set<std::string> blocked;
    std::set<std::int32_t> partitions;
    for (const std::string& id : cluster::transactional_ids(cluster_)) {
      if (const auto view = cluster::find_transaction(cluster_, id); !view || !view->blocked) continue;
      blocked.insert(id);
      partitions.insert(
          kafka::group_partition(id, cluster_.image()->topic(kafka::kTransactionsTopic)->partition_count()));
    }
    if (blocked.empty()) return;
    for (const std::int32_t partition : partitions) {
      stage_.execute(object{{"do", "move_leader"},
                            {"topic", "__transaction_state"},
                            {"partition", partition},
                            {"reopen", true}});
    }
    judgement_.gaps.insert(Gap::blocked_id);
    judgement_.left_out.push_back("The judge has moved the coordinator of " + clients::name_list(blocked) +
                                  ", which transaction.version 0 had blocked.");
  }
  bool has_busy_producer(const std::string& transactional_id) const {
    const std::vector<std::string> busy = busy_clients();
    return std::ranges::any_of(history_.clients, [&](const clients::History::Client& client) {
      return client.transactional_id == transactional_id && std::ranges::count(busy, client.name) > 0;
    });
  }
  // Sends what `kafka-transactions abort` sends.
  void abort_hanging(const HangingTransaction& hanging) {
    const auto& [topic, partition] = hanging.place;
    const std::string body =
        absl::StrCat(R"({"markers":[{"producerId":)", hanging.cause.producer_id, R"(,"producerEpoch":)",
                     hanging.epoch, R"(,"coordinatorEpoch":)", hanging.coordinator_epoch,
                     R"(,"transactionResult":false,"topics":[{"name":")", topic, R"(","partitionIndexes":[)",
                     partition, "]}]}]}");
    if (!hanging_) {
      hanging_ = {"zombie", absl::StrCat(clients::describe(hanging.cause), " The transaction hung in ", topic,
                                         "-", partition, " until the judge aborted it.")};
      stage_.execute(object{{"do", "add_client"}, {"name", kOperator}, {"kafka_admin", object{}}});
    }
    if (std::ranges::count(busy_clients(), kOperator) > 0) return;
    stage_.execute(object{{"do", "request"},
                          {"client", kOperator},
                          {"api", "WriteTxnMarkers"},
                          {"version", 1},
                          {"topic", topic},
                          {"partition", partition},
                          {"body", body}});
  }
  std::string busy() {
    std::string out = stage_.outsiders_done() ? "" : "a real client is not done";
    for (const std::string& name : busy_clients())
      absl::StrAppend(&out, out.empty() ? "" : ", ", "client ", name, " is not done");
    return out;
  }

  std::string instability() {
    const clients::LossEffects effects = ending_.losses();
    std::string found;
    ending_.each_partition([&](const std::string& topic, std::int32_t number) {
      if (found.empty())
        found = partition_obstacle(cluster_, topic, number, effects.may_hang({topic, number}));
    });
    if (found.empty()) found = find_lagging_replica(cluster_);
    return found.empty() && !cluster_.settled()
               ? "a broker lacks the latest metadata, or an internal log is not open"
               : found;
  }

  // A consumer fetches the group's offset before its first poll of a partition.
  void fetch_offsets() {
    const clients::LossEffects effects = ending_.losses();
    std::map<std::string, std::set<clients::History::Place>> groups;
    for (const clients::History::OffsetWrite& write : history_.offset_writes) {
      if (!effects.groups.contains(write.group) && ending_.ends().contains(write.commit.place))
        groups[write.group].insert(write.commit.place);
    }
    for (const auto& [group, places] : groups) {
      const std::string name = "audit of " + group;
      stage_.execute(
          object{{"do", "add_client"}, {"name", name}, {"kafka_consumer", object{{"group", group}}}});
      for (const auto& [topic, partition] : places)
        stage_.execute(object{
            {"do", "poll"}, {"client", name}, {"topic", topic}, {"partition", partition}, {"wait_ms", 0}});
    }
    if (!groups.empty()) ending_.wait([this] { return busy(); });
  }
  void subscribe() {
    std::set<std::string> topics;
    for (const auto& [place, end] : ending_.ends()) {
      if (end == 0 || !topics.insert(place.first).second) continue;
      stage_.execute(
          object{{"do", "add_client"},
                 {"name", "subscriber of " + place.first},
                 {"pulsar_consumer", object{{"topic", place.first}, {"subscription", kSubscription}}}});
    }
  }

  void read_all(const char* name, const char* isolation, std::string& reader) {
    stage_.execute(object{{"do", "remove_client"}, {"client", name}});
    stage_.execute(
        object{{"do", "add_client"}, {"name", name}, {"kafka_consumer", object{{"isolation", isolation}}}});
    reader = name;
    // A poll fetches every assigned partition, so one poll for each would take quadratic time.
    ending_.each_partition([&](const std::string& topic, std::int32_t number) {
      stage_.execute(
          object{{"do", "seek"}, {"client", name}, {"topic", topic}, {"partition", number}, {"offset", 0}});
    });
    object answer =
        ending_.outcome_of(object{{"do", "poll"}, {"client", name}, {"wait_ms", kLongestAudit_ms}});
    if (const auto* pending = answer.if_contains("pending")) {
      const auto operation = pending->to_number<std::uint64_t>();
      const auto unread = [&] { return stage_.answered(operation) ? "" : unread_by(name); };
      if (!ending_.wait(unread)) problem_ = "the logs cannot be read";
      answer = ending_.outcome_of(object{{"get", "operation"}, {"id", operation}});
    }
    if (answer.contains("error")) problem_ = "the logs cannot be read: " + describe_outcome(answer);
    if (problem_.empty() && !ending_.wait([this] { return note_log_starts(); }))
      problem_ = "not every log is open again";
  }
  std::string unread_by(const char* reader) {
    for (const auto& [place, position] : stage_.clients().find(reader)->actor->consumer()->positions()) {
      const auto end = ending_.ends().find(place);
      if (end != ending_.ends().end() && position < end->second)
        return absl::StrCat("the ", reader, " stands at offset ", position, " of ", place.first, "-",
                            place.second);
    }
    return absl::StrCat("a fetch of the ", reader, " keeps failing");
  }
  // A step in the background may still be moving leaders, and only an open log knows its start.
  std::string note_log_starts() {
    std::string closed;
    ending_.each_partition([&](const std::string& topic, std::int32_t number) {
      const auto view = cluster_.partition(topic, number);
      if (!view->writable) closed = partition_obstacle(cluster_, topic, number);
      if (view->log_start > 0) audit_.log_starts[{topic, number}] = view->log_start;
    });
    return closed;
  }

  Ending ending_;
  Witness& witness_;
  Stage& stage_;
  cluster::Cluster& cluster_;
  const clients::History& history_;
  clients::Audit& audit_;
  const JudgeOptions& options_;
  Judgement judgement_;
  std::string problem_;
  std::set<std::string> removed_;
  std::set<std::string> unjudged_schemas_;
  bool has_sought_blocked_ids_ = false;
  std::optional<clients::Anomaly> hanging_;  // It names the first transaction that the judge had to abort.
};

}  // namespace

std::string partition_obstacle(cluster::Cluster& cluster, const std::string& topic, std::int32_t number,
                               bool may_hang) {
  const auto view = cluster.partition(topic, number);
  const std::string name = absl::StrCat(topic, "-", number);
  if (!view || view->leader < 0) return name + " has no leader";
  if (!view->writable) return absl::StrCat("broker ", view->leader, " has not opened ", name);
  if (view->hw != view->leo)
    return absl::StrCat(name, " has the HW ", view->hw, " below its LEO ", view->leo);
  return view->lso == view->hw || may_hang
             ? ""
             : absl::StrCat(name, " has the LSO ", view->lso, " below its HW ", view->hw);
}

Judgement judge(Stage& stage, const clients::History& history, Witness& witness,
                const JudgeOptions& options) {
  return Judge(stage, history, witness, options).run();
}

}  // namespace wt::harness::scenario
