#include "harness/check/judge/judge.h"

#include <algorithm>
#include <array>
#include <optional>
#include <set>
#include <utility>

#include "absl/strings/str_cat.h"
#include "harness/check/history/history_losses.h"
#include "harness/check/history/history_parts.h"
#include "harness/check/history/history_writes.h"
#include "harness/check/history/share_check.h"
#include "harness/check/judge/aftermath.h"
#include "harness/check/judge/exactly_once.h"
#include "harness/check/judge/log_model.h"
#include "harness/check/judge/models.h"
#include "harness/check/judge/progress_check.h"
#include "harness/check/judge/replica_checks.h"
#include "harness/check/judge/workload_checks.h"
#include "harness/check/judge/zombie_check.h"
#include "harness/check/witness/witness.h"
#include "harness/core/runner/waiting_report.h"
#include "harness/core/simulation/judge_clients.h"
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

using clients::AnomalyKind;
using cluster::json::object;

constexpr std::int64_t kLongestAudit_ms = 3'600'000;  // The judge's patience usually ends first.
constexpr const char* kSubscription = "wavetank-audit";
constexpr const char* kOperator = "operator of the judge";

std::array<WorkloadCheck, 3> workload_checks() {
  return {consumer_group_check(), share_group_check(), subscription_check()};
}

bool has_only_failed_sends(const clients::History& history) {
  bool has_sends = false;
  for (const clients::History::Write& write : history.writes) {
    // Seeded input must not hide it.
    const clients::History::Origin origin = history.clients[write.client].origin;
    if (origin == clients::History::Origin::command || origin == clients::History::Origin::load) continue;
    if (write.fate == clients::Fate::done || write.is_opaque) return false;
    has_sends = true;
  }
  return has_sends;
}

class Judge {
 public:
  Judge(Stage& stage, const clients::History& history, check::Witness& witness, const JudgeOptions& options)
      : ending_(stage, history, witness.known(), options.patience_ns),
        witness_(witness),
        stage_(stage),
        cluster_(stage.cluster()),
        history_(history),
        audit_(ending_.audit()),
        options_(options) {}

  Judgement run() {
    const bool has_logs = options_.can_read && read_final_logs();
    if (cluster_.kernel().finding()) return std::move(judgement_);
    ending_.update_audit(witness_.audit());
    // What clients have seen so far must be right even if the run does not come to its end.
    if (!has_logs) audit_.forget_final_logs();
    if (options_.wants_exactly_once && has_logs)
      judgement_.anomalies = check_exactly_once(history_, audit_, witness_.excuses());
    if (!judgement_.anomalies.empty()) return std::move(judgement_);
    const std::optional<clients::History> in_time = has_logs ? without_late_results() : std::nullopt;
    const clients::History& history = in_time ? *in_time : history_;
    if (!is_sound(history)) {
      look_for_zombies(history);
    } else if (hanging_) {
      report_zombie(*hanging_, {});
    }
    note_omissions();
    return std::move(judgement_);
  }

 private:
  void leave_out(Gap gap, std::string sentence) {
    judgement_.left_out.emplace_back(gap, std::move(sentence));
  }
  void excuse(Gap gap, std::string sentence) {
    judgement_.has_excused = true;
    leave_out(gap, std::move(sentence));
  }

  void note_omissions() {
    std::ranges::move(clients::describe_effects(ending_.losses()), std::back_inserter(judgement_.left_out));
    if (!removed_.empty())
      excuse(Gap::stalled_clients, "The judge has killed " + clients::name_list(removed_) +
                                       ", which a loss had kept busy for more than a minute.");
    for (const auto& [gap, sentence] : ending_.excused()) excuse(gap, sentence);
    std::ranges::copy(findings_.omissions(), std::back_inserter(judgement_.left_out));
    note_deletions();
    if (has_only_failed_sends(history_))
      leave_out(Gap::no_send, "Every send has failed, so nothing was shown about writes.");
    judgement_.has_excused =
        judgement_.has_excused || findings_.has_excused() || has_loss_hidden_an_anomaly();
  }

  void note_deletions() {
    std::set<std::string> deleted;
    for (const clients::History::Write& write : history_.writes) {
      if (witness_.known().deleted.contains(write.place.first)) deleted.insert(write.place.first);
    }
    if (deleted.empty()) return;
    leave_out(Gap::changed_topic, "What clients read of " + clients::name_list(deleted) +
                                      " is not compared with a final log, because of a deletion.");
    std::set<std::string> recreated;
    for (const auto& [topic, moments] : audit_.deletions) {
      if (deleted.contains(topic) && (moments.size() > 1 || cluster_.image()->topic(topic) != nullptr))
        recreated.insert(topic);
    }
    if (recreated.empty()) return;
    leave_out(Gap::changed_topic,
              "Fetched offsets, seeks, look-ups and exclusive producers are not judged in " +
                  clients::name_list(recreated) + " after the first deletion.");
    const std::set<std::string> readers = clients::readers_across_deletions(history_, audit_, recreated);
    if (!readers.empty())
      leave_out(Gap::changed_topic,
                "The progress of " + clients::name_list(readers) +
                    " is not judged there, because a member may have known a deleted topic.");
  }

  bool has_loss_hidden_an_anomaly() {
    if (audit_.committed.empty() || !ending_.has_lost_committed_records()) return false;
    clients::Audit audit = audit_;
    audit.losses.clear();
    audit.intact_until.clear();
    return !examine(history_, audit).anomalies().empty();
  }

  bool serves_without(Minority down) {
    // Nothing replicates entries again, so each needs one of the bookies that have acknowledged it.
    // A broker starts only when it reaches a write quorum.
    const auto intact = std::ranges::count_if(down.bookies, [this](std::int32_t id) {
      return !cluster_.storage().bookies()[static_cast<std::size_t>(id - 1)].lost_data;
    });
    const std::int32_t quorum = cluster_.options().ack_quorum;
    if (!down.bookies.empty() &&
        (intact + check::wiped_bookies(cluster_) >= quorum ||
         cluster_.options().bookies - std::ssize(down.bookies) < cluster_.options().write_quorum)) {
      leave_out(Gap::too_few_bookies,
                "No bookie stays down, because the others lack a write quorum or may lack an entry.");
      down.bookies.clear();
    }
    heal(down);
    take_down(down, stage_);
    ending_.start_brokers(down);
    const ProgressVerdict verdict = check_progress(
        stage_, {down, options_.longest_delay_ns, "canary-" + std::to_string(history_.clients.size()),
                 [&] { return ending_.start_brokers(down); },
                 [this] { return ending_.has_lost_committed_records(); }});
    for (const std::string& sentence : verdict.left_out) leave_out(Gap::too_few_replicas, sentence);
    if (!verdict.stage.empty()) stuck(verdict.stage, verdict.problem);
    return verdict.stage.empty();
  }
  // Lets everybody finish first. Returns false if something is stuck.
  bool read_final_logs() {
    if (options_.keep_down && !serves_without(*options_.keep_down)) return false;
    heal(Minority());
    if (options_.takes_over) start_ineligible_brokers(ending_, stage_, witness_.settings());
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
    const auto comes_to_rest = [&] {
      if (!ending_.wait(are_done)) return stuck("client", "not every client is done");
      return ending_.wait(is_stable) || stuck("partition", "not every partition is well again");
    };
    if (!comes_to_rest() || (options_.takes_over && write_behind_losses(ending_) && !comes_to_rest()))
      return false;
    if (!hanging_ && !let_transactions_complete(ending_, witness_.excuses()))
      return stuck("transaction", "not every transaction is complete");
    witness_.look_at_all_positions();
    ending_.note_ends();
    audit_.deleted.insert(witness_.known().deleted.begin(), witness_.known().deleted.end());
    audit_.successors = witness_.known().successors;
    audit_.metadata = witness_.known().metadata;
    audit_.moved_share_groups = witness_.known().moved_share_groups;
    // The commits with which the groups are drained would hide what they had.
    if (options_.ends_run) fetch_offsets();
    if (options_.takes_over) take_over_subscriptions();
    if (options_.subscribes) subscribe();
    for (const WorkloadCheck& workload : workload_checks()) {
      if (!workload.drain(ending_)) return stuck(workload.subject, workload.stuck);
    }
    if (witness_.positions().misses_share_starts() && let_coordinators_load(ending_))
      witness_.positions().note_missing_share_starts();
    witness_.look_at_all_positions();
    reads_begun_ = history_.last;
    read_all(kAllReader, "read_uncommitted", audit_.all);
    read_all(kCommittedReader, "read_committed", audit_.committed);
    return problem_.empty() || stuck("reader", problem_);
  }

  // The judge waits only for clients, so a command in the background can store a record behind the final
  // readers. Returns nothing if none has.
  std::optional<clients::History> without_late_results() {
    const auto is_late = [this](const clients::History::Write& write) {
      return write.fate == clients::Fate::done && write.ended > reads_begun_;
    };
    if (std::ranges::none_of(history_.writes, is_late)) return std::nullopt;
    clients::History in_time = history_;
    std::set<std::string> topics;
    for (clients::History::Write& write : in_time.writes) {
      if (!is_late(write)) continue;
      clients::forget_result(write);
      topics.insert(write.place.first);
    }
    leave_out(Gap::unfinished, "The records that were stored in " + clients::name_list(topics) +
                                   " after the judge had begun its final reads are not judged.");
    return in_time;
  }

  // Each replica applies retention by itself, so a share group may have skipped records that the present
  // leader still has. Returns nothing if there are none.
  std::optional<clients::History> without_trimmed_records(const clients::History& history) const {
    if (audit_.share_groups.empty() || !cluster_.options().replicated) return std::nullopt;
    const std::vector<std::int32_t> brokers = cluster_.broker_ids();
    const auto is_trimmed = [&](const clients::History::Read& read) {
      return history.clients[read.client].name == audit_.committed &&
             audit_.trimmed_from.contains(read.place.first) &&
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
  std::vector<clients::Excuse> excuses() const {
    constexpr clients::AnomalyKinds kOfModels(
        AnomalyKind::offset, AnomalyKind::reprocessed, AnomalyKind::unprocessed, AnomalyKind::position,
        AnomalyKind::response, AnomalyKind::schema, AnomalyKind::unfenced, AnomalyKind::unapplied);
    std::vector<clients::Excuse> all = witness_.excuses();
    for (clients::Excuse& one : all) {
      if (one.gap == Gap::waived && !options_.excuses_own_doing) one.kinds = one.kinds & kOfModels;
    }
    return all;
  }

  clients::Findings examine(const clients::History& history, const clients::Audit& audit) const {
    clients::Findings findings(history_, excuses());
    clients::check_history(history, audit, findings);
    const std::optional<clients::History> kept = without_trimmed_records(history);
    clients::check_share_groups(kept ? *kept : history, audit, findings);
    for (const auto model : {check_records, check_offsets, check_positions, check_responses, check_listings,
                             check_schema_ids, check_schemas, check_fencing})
      model(history, audit, findings);
    witness_.check_removals(history, audit, findings);
    witness_.restarts().report(findings);
    check_changes(history, audit, findings);
    witness_.appends().check_retries(audit, options_.wants_exactly_once, findings);
    const check::ShareStarts& share_starts = witness_.positions().share_starts();
    check_share_offsets(history, audit, share_starts, clients::kEndOfRun, findings);
    witness_.cursors().report(findings);
    for (const clients::History::Moment moment : clients::moments_before_losses(audit)) {
      const clients::HistoryPart part = clients::part_before_loss(history, audit, moment);
      clients::check_history(part.history, part.audit, findings);
      clients::check_share_groups(part.history, part.audit, findings);
      check_offsets(part.history, part.audit, findings);
      check_responses(part.history, part.audit, findings);
      check_share_offsets(history, part.audit, share_starts, moment, findings);
    }
    return findings;
  }

  bool is_sound(const clients::History& history) {
    findings_ = examine(history, audit_);
    if (!audit_.committed.empty()) {
      cluster_.options().replicated ? check_disks(cluster_, history, audit_, ending_.ends(), findings_)
                                    : check_storage(cluster_, history, audit_, ending_.ends(), findings_);
    }
    const std::vector<clients::Anomaly>& all = findings_.anomalies();
    const auto of_storage = std::ranges::find_if(all, clients::is_of_storage, &clients::Anomaly::kind);
    judgement_.anomalies.assign(all.begin(), of_storage);
    judgement_.of_storage = of_storage == all.end() ? std::nullopt : std::optional(*of_storage);
    return all.empty();
  }

  // What a returned zombie does not explain comes first, so that Kafka's defect hides no other.
  void look_for_zombies(const clients::History& history) {
    const std::vector<clients::Anomaly> all = judgement_.anomalies;
    const std::string problem = all.empty() ? judgement_.of_storage->what : all.front().what;
    const auto zombie = blame_zombies(history, witness_.deposed().confirmations(), problem,
                                      [this](const clients::History& rest) { return is_sound(rest); });
    if (zombie) report_zombie(*zombie, all);
  }
  void report_zombie(const clients::Anomaly& zombie, const std::vector<clients::Anomaly>& explained) {
    if (options_.allows_zombie) return excuse(Gap::zombie, zombie.what);
    judgement_.anomalies = explained;
    judgement_.anomalies.insert(judgement_.anomalies.begin(), zombie);
  }
  // Returns false.
  bool stuck(const std::string& who, const std::string& what) {
    if (cluster_.kernel().finding()) return false;
    judgement_.check = "liveness." + who;
    judgement_.obstacle = ending_.awaited().empty() ? what : what + ": " + ending_.awaited();
    judgement_.stuck =
        judgement_.obstacle + (ending_.awaited().empty() ? ": " : "; ") + waiting_report(cluster_);
    return false;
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
    for (const check::HangingTransaction& hanging : witness_.deposed().find_hanging()) {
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
    excuse(Gap::blocked_id, "The judge has moved the coordinator of " + clients::name_list(blocked) +
                                ", which transaction.version 0 had blocked.");
  }
  bool has_busy_producer(const std::string& transactional_id) const {
    const std::vector<std::string> busy = busy_clients();
    return std::ranges::any_of(history_.clients, [&](const clients::History::Client& client) {
      return client.transactional_id == transactional_id && std::ranges::count(busy, client.name) > 0;
    });
  }
  // Sends what `kafka-transactions abort` sends.
  void abort_hanging(const check::HangingTransaction& hanging) {
    const auto& [topic, partition] = hanging.place;
    const std::string body =
        absl::StrCat(R"({"markers":[{"producerId":)", hanging.cause.producer_id, R"(,"producerEpoch":)",
                     hanging.epoch, R"(,"coordinatorEpoch":)", hanging.coordinator_epoch,
                     R"(,"transactionResult":false,"topics":[{"name":")", topic, R"(","partitionIndexes":[)",
                     partition, "]}]}]}");
    if (!hanging_) {
      hanging_ = {AnomalyKind::zombie,
                  absl::StrCat(clients::describe(hanging.cause), " The transaction hung in ", topic, "-",
                               partition, " until the judge aborted it.")};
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
      // A raw request may name a group that no consumer can have. The witness samples its offsets.
      if (history_.clients[write.commit.client].is_admin) continue;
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
  // Returns the topics with records in which neither a policy nor a real client's message can hold a consumer
  // back.
  std::set<std::string> plain_topics() const {
    std::set<std::string> topics;
    for (const auto& [place, end] : ending_.ends()) {
      if (end > 0 && !witness_.settings().has_changed_policies(place.first)) topics.insert(place.first);
    }
    for (const clients::History::Write& write : history_.writes) {
      if (!clients::is_tests_own(history_.clients[write.client])) topics.erase(write.place.first);
    }
    return topics;
  }
  void take_over_subscriptions() {
    const std::set<std::string> names = replace_ended_consumers(ending_, plain_topics());
    if (!names.empty())
      leave_out(Gap::unread_backlog, "The backlog of " + clients::name_list(names) +
                                         " is not judged, because no consumer is left.");
  }
  void subscribe() {
    for (const std::string& topic : plain_topics()) {
      stage_.execute(object{{"do", "add_client"},
                            {"name", "subscriber of " + topic},
                            {"pulsar_consumer", object{{"topic", topic}, {"subscription", kSubscription}}}});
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
  check::Witness& witness_;
  Stage& stage_;
  cluster::Cluster& cluster_;
  const clients::History& history_;
  clients::Audit& audit_;
  const JudgeOptions& options_;
  Judgement judgement_;
  std::string problem_;
  std::set<std::string> removed_;
  clients::History::Moment reads_begun_ = 0;
  clients::Findings findings_{history_};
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
  if (view->decided == view->hw || may_hang) return "";
  return view->lso < view->hw ? absl::StrCat(name, " has the LSO ", view->lso, " below its HW ", view->hw)
                              : absl::StrCat(name, " has an open Pulsar transaction at ", view->decided);
}

Judgement judge(Stage& stage, const clients::History& history, check::Witness& witness,
                const JudgeOptions& options) {
  return Judge(stage, history, witness, options).run();
}

}  // namespace wt::harness::scenario
