#include "harness/scenario/judge.h"

#include <algorithm>
#include <map>
#include <optional>
#include <set>

#include "harness/core/waiting_report.h"
#include "harness/scenario/damage_watch.h"
#include "harness/scenario/log_model.h"
#include "harness/scenario/progress_check.h"
#include "harness/scenario/replica_checks.h"
#include "harness/scenario/witness.h"
#include "harness/timeline/command_phrases.h"
#include "sim/clients/history_losses.h"
#include "sim/clients/history_zombies.h"
#include "sim/clients/share_check.h"
#include "sim/cluster/controllers.h"
#include "sim/cluster/share_groups.h"
#include "sim/cluster/storage_services.h"
#include "sim/cluster/subscriptions.h"
#include "sim/config/resolver.h"
#include "sim/config/rows.h"
#include "sim/controller/names.h"
#include "sim/pulsar/policies/limits.h"

namespace wt::harness::scenario {
namespace {

using cluster::json::object;

constexpr DurationNs kLook_ns = 100 * kMillisecond_ns;
constexpr DurationNs kRarestLook_ns = 5 * kSecond_ns;
constexpr DurationNs kPublishersKept_ns = 6 * kHour_ns;  // then a broker forgets a producer that is away
constexpr std::int64_t kLongestAudit_ms = 3'600'000;     // The judge's patience usually ends first.
constexpr const char* kAllReader = "audit of all records";
constexpr const char* kCommittedReader = "audit of committed records";

class Ending {
 public:
  Ending(Stage& stage, const clients::History& history, const clients::Audit& known,
         const JudgeOptions& options)
      : stage_(stage),
        cluster_(stage.cluster()),
        history_(history),
        audit_(known),
        options_(options),
        patience_ns_(options.patience_ns) {
    audit_.strangers = stage.has_outsiders();
    using LogKind = clients::Audit::LogKind;
    audit_.log_kind = cluster_.options().replicated ? LogKind::replicated : LogKind::shared;
  }

  Judgement run() {
    check();
    for (std::string& sentence : clients::describe_effects(losses()))
      judgement_.left_out.push_back(std::move(sentence));
    if (!removed_.empty()) {
      judgement_.left_out.push_back("The judge has killed " + clients::name_list(removed_) +
                                    ", which a loss had kept busy for more than a minute.");
    }
    return std::move(judgement_);
  }

 private:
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
      down.bookies.clear();
    }
    heal(down);
    take_down(down, stage_);
    start_brokers(down);
    const ProgressVerdict verdict = check_progress(
        stage_, {down, options_.longest_delay_ns, "canary-" + std::to_string(history_.clients.size()),
                 [&] { return start_brokers(down); }, [this] { return has_lost_committed_records(); }});
    judgement_.left_out.insert(judgement_.left_out.end(), verdict.left_out.begin(), verdict.left_out.end());
    if (!verdict.stage.empty()) stuck(verdict.stage, verdict.problem);
    return verdict.stage.empty();
  }
  void check() {
    if (options_.keep_down && !serves_without(*options_.keep_down)) return;
    heal(Minority());
    const TimeNs healed_ns = cluster_.kernel().now();
    const auto are_done = [this, healed_ns] {
      if (cluster_.kernel().now() - healed_ns > kMinute_ns) remove_stalled_clients();
      return idle();
    };
    if (!wait(are_done)) return stuck("client", "not every client is done");
    if (!wait([this] { return stable(); })) return stuck("partition", "not every partition is well again");
    note_ends();
    if (!drain_groups()) return stuck("group", "a group does not get on");
    if (!drain_share_groups()) return stuck("group", "a share group does not get on");
    if (!drain_subscriptions()) return stuck("subscription", "a subscription keeps its backlog");
    note_deduplication();
    note_cleaners(cluster_, history_.last, audit_);
    read_all(kAllReader, "read_uncommitted", audit_.all);
    read_all(kCommittedReader, "read_committed", audit_.committed);
    if (!problem_.empty()) return stuck("reader", problem_);
    audit_.duration_ms = to_ms(cluster_.kernel().now() - cluster_.kernel().epoch());
    audit_.offsets_expire = offsets_expire();
    note_losses(cluster_, audit_);
    if (!is_sound(history_)) blame_zombies();
  }
  bool is_sound(const clients::History& history) {
    judgement_.anomalies = clients::check_history(history, audit_);
    for (clients::Anomaly& anomaly : clients::check_share_groups(history, audit_))
      judgement_.anomalies.push_back(std::move(anomaly));
    judgement_.of_storage = cluster_.options().replicated ? check_disks(cluster_, history, audit_, ends_)
                                                          : check_storage(cluster_, history, audit_, ends_);
    return judgement_.anomalies.empty() && !judgement_.of_storage;
  }
  // What a returned zombie does not explain comes first, so that Kafka's defect hides no other.
  void blame_zombies() {
    const std::vector<clients::ReturnedZombie> zombies = clients::find_returned_zombies(history_);
    if (zombies.empty()) return;
    clients::History rest = history_;
    for (const clients::ReturnedZombie& zombie : zombies) clients::excuse_zombie(zombie, rest);
    const std::vector<clients::Anomaly> all = judgement_.anomalies;
    const std::string what =
        zombies.front().what + " " + (all.empty() ? *judgement_.of_storage : all.front()).what;
    if (!is_sound(rest)) return;
    if (options_.allows_zombie) return judgement_.left_out.push_back(what);
    judgement_.anomalies = all;
    judgement_.anomalies.insert(judgement_.anomalies.begin(), {"zombie", what});
  }
  void stuck(const std::string& who, const std::string& what) {
    if (cluster_.kernel().finding()) return;
    judgement_.check = "liveness." + who;
    judgement_.stuck = what + ": " + waiting_report(cluster_) + busy();
  }
  clients::LossEffects losses() {
    note_losses(cluster_, audit_);
    return clients::effects_of_losses(history_, audit_);
  }
  // Returns the response if it is an error or pending. The records of a poll are not read: the history has
  // them.
  object outcome_of(const object& request) {
    const std::string response = request.contains("get") ? stage_.query(request) : stage_.execute(request);
    return cluster::is_result(response) ? object() : cluster::parse_answer(response);
  }
  bool wait(const std::function<bool()>& done) {
    const Kernel& kernel = cluster_.kernel();
    const TimeNs limit_ns = saturating_add(kernel.now(), patience_ns_);
    while (!kernel.finding() && kernel.now() < limit_ns) {
      start_brokers(Minority());
      if (done()) return true;
      look_away(limit_ns);
    }
    return false;
  }
  // What has taken long is looked at less often.
  void look_away(TimeNs limit_ns) {
    const DurationNs waited_ns = patience_ns_ - (limit_ns - cluster_.kernel().now());
    stage_.pass(std::clamp(waited_ns / 8, kLook_ns, kRarestLook_ns));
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
    for (const std::string& name : client_names())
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

  // A broker may also finish its shutdown, or learn that it was unregistered, after everything was healed.
  bool start_brokers(const Minority& except) {
    bool any = false;
    for (const std::int32_t broker : cluster_.broker_ids()) {
      if (except.brokers.contains(broker)) continue;
      if (cluster_.status(broker) == cluster::BrokerStatus::down ||
          cluster_.broker(broker)->follower().unregistered() ||
          (cluster_.storage().runs_with_overrides(broker) && !cluster_.broker(broker)->follower().ready())) {
        stage_.execute(object{{"do", "restart_broker"}, {"broker", broker}});
        any = true;
      }
    }
    return any;
  }

  std::vector<std::string> client_names() const {
    std::vector<std::string> names;
    names.reserve(stage_.clients().all().size());
    for (const auto& [name, client] : stage_.clients().all()) names.push_back(name);
    return names;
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
    const clients::LossEffects effects = losses();
    for (const std::string& name : busy_clients()) {
      if (!effects.stalled_clients.contains(name)) continue;
      stage_.execute(object{{"do", "remove_client"}, {"client", name}});
      removed_.insert(name);
    }
  }
  bool idle() { return busy_clients().empty() && stage_.outsiders_done(); }
  std::string busy() {
    std::string out;
    for (const std::string& name : busy_clients()) out += "  client " + name + " is not done\n";
    return out;
  }

  template <class Visit>
  void each_partition(const Visit& visit) {
    const controller::ImagePtr image = cluster_.image();
    if (image == nullptr) return;
    image->for_each_topic([&](const controller::TopicState& topic) {
      if (controller::is_internal_topic(topic.name)) {
        audit_.deleted.insert(topic.name);  // no client knows what is written there
        return;
      }
      for (std::int32_t number = 0; number < topic.partition_count(); ++number) visit(topic.name, number);
    });
  }
  // Every log has its leader and no open transaction.
  bool stable() {
    if (!cluster_.settled() || !replicas_have_caught_up(cluster_)) return false;
    const clients::LossEffects effects = losses();
    bool all = true;
    each_partition([&](const std::string& topic, std::int32_t number) {
      const auto view = cluster_.partition(topic, number);
      const bool may_hang = effects.may_hang({topic, number});
      all = all && view && view->writable && view->hw == view->leo && (view->lso == view->hw || may_hang);
    });
    return all;
  }

  // A request whose client has given up may still wait in a broker, and add its records at any time.
  void note_ends() {
    each_partition([this](const std::string& topic, std::int32_t number) {
      ends_[{topic, number}] = cluster_.partition(topic, number)->hw;
    });
  }
  // Whether a group without members may have forgotten what it had committed.
  bool offsets_expire() const {
    const std::int64_t minutes =
        config::Resolver(cluster_.broker_file()).get(config::broker::kOffsetsRetentionMinutes);
    return audit_.duration_ms / 60'000 >= minutes;
  }

  // Who reads together: members that are alive and have not left, and the topics that any of them wants.
  struct Group {
    std::set<std::string> members;
    std::set<std::string> topics;
  };
  std::vector<clients::History::Client> living() {
    std::map<std::string, const clients::History::Client*> latest;  // a name may have been used before
    for (const clients::History::Client& known : history_.clients) latest[known.name] = &known;
    std::vector<clients::History::Client> out;
    for (const std::string& name : client_names()) out.push_back(*latest.at(name));
    return out;
  }
  std::map<std::string, Group> groups() {
    std::map<std::string, Group> out;
    for (const clients::History::Client& known : living()) {
      if (known.group.empty() || known.left) continue;
      Group& group = out[known.group];
      group.members.insert(known.name);
      group.topics.insert(known.topics.begin(), known.topics.end());
    }
    return out;
  }

  // There is a commit at the end of every partition that has records. One that nobody has been given yet has
  // none.
  bool has_read_all(const std::string& id, const Group& group, const clients::LossEffects& effects) {
    std::set<clients::History::Place> done;
    const object state = cluster::parse_answer(stage_.query(object{{"get", "group"}, {"group", id}}));
    if (const auto* offsets = state.if_contains("offsets")) {
      for (const auto& offset : offsets->as_array()) {
        const auto* lag = offset.as_object().if_contains("lag");
        if (lag == nullptr || lag->to_number<std::int64_t>() != 0) continue;
        done.emplace(offset.at("topic").as_string().c_str(),
                     offset.at("partition").to_number<std::int32_t>());
      }
    }
    bool all = true;
    each_partition([&](const std::string& topic, std::int32_t number) {
      if (!effects.is_intact({topic, number})) return;
      const auto view = cluster_.partition(topic, number);
      const bool has_records = view && view->log_start < view->hw;
      all = all && (!has_records || group.topics.count(topic) == 0 || done.count({topic, number}) != 0);
    });
    return all;
  }

  // What each member is answered, by its name. Nothing when not all come to an end.
  std::optional<std::map<std::string, object>> tell_all(const Group& group, const char* word) {
    std::map<std::string, object> answers;
    std::map<std::string, std::uint64_t> pending;
    for (const std::string& name : group.members) {
      answers[name] = outcome_of(object{{"do", word}, {"client", name}});
      if (const auto* const operation = answers[name].if_contains("pending"))
        pending[name] = operation->to_number<std::uint64_t>();
    }
    const auto answered = [this](const auto& operation) { return stage_.answered(operation.second); };
    if (!wait([&] { return std::all_of(pending.begin(), pending.end(), answered); })) return std::nullopt;
    for (const auto& [name, operation] : pending)
      answers[name] = outcome_of(object{{"get", "operation"}, {"id", operation}});
    return answers;
  }
  // Without a commit such a member waits for its application to say where to begin (auto_offset_reset none).
  static bool cannot_begin(const object& answer) {
    const auto* error = answer.if_contains("error");
    return error != nullptr && error->at("code") == "OFFSET_OUT_OF_RANGE";
  }

  // Members read and commit until nothing is left for their groups.
  bool drain_groups() {
    const clients::LossEffects effects = losses();
    for (const auto& [id, group] : groups()) {
      if (effects.groups.contains(id)) continue;
      const TimeNs limit_ns = saturating_add(cluster_.kernel().now(), patience_ns_);
      bool drained = false;
      bool stands = false;
      while (!drained && !stands) {
        if (cluster_.kernel().now() >= limit_ns) return false;
        const std::size_t seen = history_.reads.size();
        const auto polled = tell_all(group, "poll");
        if (!polled || !tell_all(group, "commit")) return false;
        stands = std::any_of(polled->begin(), polled->end(),
                             [](const auto& answer) { return cannot_begin(answer.second); });
        drained = history_.reads.size() == seen && has_read_all(id, group, effects);
        if (!drained) look_away(limit_ns);
      }
      if (!drained) continue;
      for (const auto& [place, end] : ends_) {
        if (group.topics.count(place.first) == 0) continue;
        audit_.drained[id][place] = end;
        audit_.progress.push_back({id, place, end, history_.last + 1});
      }
    }
    return true;
  }

  // Pulsar's policies, as they are at the end.
  pulsar::TopicLimits policies_of(const std::string& topic) const {
    const controller::ImagePtr image = cluster_.image();
    const controller::TopicState* const state = image == nullptr ? nullptr : image->topic(topic);
    return state == nullptr ? pulsar::TopicLimits() : pulsar::limits_of(*image, *state);
  }
  void note_deduplication() {
    if (audit_.strangers) return;  // they may have turned it on late
    if (cluster_.kernel().now() - cluster_.kernel().epoch() >= kPublishersKept_ns) return;
    std::set<std::string> topics;
    for (const clients::History::Write& write : history_.writes) {
      if (history_.clients[write.client].publishes) topics.insert(write.place.first);
    }
    for (const std::string& topic : topics) {
      if (policies_of(topic).deduplicates) audit_.deduplicated.insert(topic);
    }
  }
  bool has_no_backlog(const std::string& topic, const std::string& name) {
    const auto views = cluster::subscriptions_of(cluster_, topic);
    const auto is_empty = [&name](const auto& view) { return view.name == name && view.backlog == 0; };
    return views && std::count_if(views->begin(), views->end(), is_empty) ==
                        cluster_.image()->topic(topic)->partition_count();
  }

  // Consumers take and acknowledge until nothing is left. Those that have left or were refused cannot.
  bool drain_subscription(const std::string& topic, const std::string& name, Group consumers) {
    const TimeNs limit_ns = saturating_add(cluster_.kernel().now(), patience_ns_);
    for (;; look_away(limit_ns)) {
      const auto polled = tell_all(consumers, "poll");
      if (!polled) return false;
      for (const auto& [client, answer] : *polled) {
        if (answer.contains("error") && answer.at("error").at("code") != "Timeout")
          consumers.members.erase(client);
      }
      if (consumers.members.empty()) return true;
      const auto told = tell_all(consumers, "acknowledge");
      if (!told || cluster_.kernel().now() >= limit_ns) return false;
      // A broker counts an acknowledgement even when it cannot make it durable.
      const auto is_refused = [](const auto& answer) { return answer.second.contains("error"); };
      if (std::none_of(told->begin(), told->end(), is_refused) && has_no_backlog(topic, name)) break;
    }
    if (policies_of(topic).need_care()) return true;  // then brokers acknowledge, too
    for (const auto& [place, end] : ends_) {
      if (place.first == topic) audit_.acknowledged[{name, place}] = end;
    }
    return true;
  }
  bool has_lost_committed_records() {
    note_losses(cluster_, audit_);
    const auto was_committed = [](const clients::LostRange& range) {
      return range.begin < range.committed_end;
    };
    return std::ranges::any_of(
        audit_.losses, [&](const auto& log) { return std::ranges::any_of(log.second, was_committed); });
  }
  // Members accept records until the start offsets have reached the ends of the logs. A loss of committed
  // records may have taken a group's state, so then nothing is expected.
  bool drain_share_groups() {
    std::map<std::string, Group> all;
    for (const clients::History::Client& known : living()) {
      if (!known.share || known.share->group.empty() || known.left) continue;
      all[known.share->group].members.insert(known.name);
      all[known.share->group].topics.insert(known.topics.begin(), known.topics.end());
    }
    for (const auto& [id, group] : all) {
      const TimeNs limit_ns = saturating_add(cluster_.kernel().now(), patience_ns_);
      for (; !has_lost_committed_records(); look_away(limit_ns)) {
        if (!tell_all(group, "poll") || !tell_all(group, "acknowledge")) return false;
        if (has_read_all(id, group, losses())) break;
        if (cluster_.kernel().now() >= limit_ns) return false;
      }
    }
    for (const clients::History::Client& known : history_.clients) {
      if (!known.share) continue;
      clients::Audit::ShareGroup& group = audit_.share_groups[known.share->group];
      group.delivery_limit = cluster::share_delivery_limit(cluster_, known.share->group);
      for (const cluster::SharePartitionView& view : cluster::share_partitions(cluster_, known.share->group))
        group.start_offsets[{view.topic, view.partition}] = view.stored.start_offset;
    }
    return true;
  }
  bool drain_subscriptions() {
    std::map<std::pair<std::string, std::string>, Group> all;
    Group transactional;
    for (const clients::History::Client& known : living()) {
      if (known.subscription && known.subscription->transactional) transactional.members.insert(known.name);
      if (known.subscription && audit_.deleted.count(known.subscription->topic) == 0)
        all[{known.subscription->topic, known.subscription->name}].members.insert(known.name);
    }
    // What a consumer acknowledged in a transaction that it has left open would never count.
    if (!transactional.members.empty() && !tell_all(transactional, "abort_transaction")) return false;
    return std::all_of(all.begin(), all.end(), [this](const auto& one) {
      return drain_subscription(one.first.first, one.first.second, one.second);
    });
  }

  void read_all(const char* name, const char* isolation, std::string& reader) {
    stage_.execute(object{{"do", "remove_client"}, {"client", name}});
    stage_.execute(
        object{{"do", "add_client"}, {"name", name}, {"kafka_consumer", object{{"isolation", isolation}}}});
    reader = name;
    // A poll fetches every assigned partition, so one poll for each would take quadratic time.
    each_partition([&](const std::string& topic, std::int32_t number) {
      stage_.execute(
          object{{"do", "seek"}, {"client", name}, {"topic", topic}, {"partition", number}, {"offset", 0}});
    });
    object answer = outcome_of(object{{"do", "poll"}, {"client", name}, {"wait_ms", kLongestAudit_ms}});
    if (const auto* pending = answer.if_contains("pending")) {
      const auto operation = pending->to_number<std::uint64_t>();
      if (!wait([&] { return stage_.answered(operation); })) problem_ = "the logs cannot be read";
      answer = outcome_of(object{{"get", "operation"}, {"id", operation}});
    }
    if (answer.contains("error")) problem_ = "the logs cannot be read: " + describe_outcome(answer);
    if (problem_.empty())
      each_partition([this](const std::string& topic, std::int32_t number) { learn(topic, number); });
  }
  void learn(const std::string& topic, std::int32_t number) {
    const std::int64_t log_start = cluster_.partition(topic, number)->log_start;
    if (log_start > 0) audit_.log_starts[{topic, number}] = log_start;
  }

  Stage& stage_;
  cluster::Cluster& cluster_;
  const clients::History& history_;
  clients::Audit audit_;
  const JudgeOptions& options_;
  DurationNs patience_ns_;
  std::map<clients::History::Place, std::int64_t> ends_;  // of all logs, before groups were drained
  Judgement judgement_;
  std::string problem_;
  std::set<std::string> removed_;
};

}  // namespace

Judgement judge(Stage& stage, const clients::History& history, const clients::Audit& known,
                const JudgeOptions& options) {
  return Ending(stage, history, known, options).run();
}

}  // namespace wt::harness::scenario
