// Examines the present state of the cluster, in the light of its history.
#include <algorithm>
#include <array>
#include <optional>
#include <set>

#include "absl/strings/ascii.h"
#include "absl/strings/str_cat.h"
#include "harness/core/diagnosis/diagnosis.h"
#include "harness/core/diagnosis/log_facts.h"
#include "harness/core/diagnosis/lso_holders.h"
#include "harness/core/diagnosis/membership.h"
#include "harness/core/text/text.h"
#include "sim/cluster/member_connections.h"
#include "sim/cluster/replication.h"
#include "sim/controller/names.h"
#include "sim/kafka/groups/classic/classic_group.h"
#include "sim/kafka/server/outcomes.h"
#include "sim/kernel/refusals.h"
#include "sim/pulsar/topics/topics.h"

namespace wt::harness::diagnosis {

class Diagnosis::Examination : Context {
 public:
  Examination(Diagnosis& parts, const Patience& patience, Findings found)
      : Context(parts.context_),
        parts_(parts),
        patience_(patience),
        image_(cluster_.image()),
        now_ns_(now()),
        earlier_(std::exchange(history_.standstills, {})),
        found_(std::move(found)) {}

  std::vector<Trouble> run() {
    if (image_ == nullptr) return {};
    add_losses();
    add_mishaps();
    std::int64_t served = 0;
    for (const std::int32_t id : cluster_.broker_ids()) served += examine_broker(id);
    examine_leaders(served);
    examine_transactions();
    examine_groups();
    examine_newcomers();
    parts_.examine_clients(patience_, found_);
    return found_.take();
  }

 private:
  // " for 70 s", or nothing for a moment.
  std::string lasting(TimeNs since_ns) const {
    return now_ns_ - since_ns < 100 * kMillisecond_ns ? "" : " for " + rough_duration(now_ns_ - since_ns);
  }

  // Returns since when the subject has had this value: `known_ns`, unless an earlier diagnosis has seen it.
  TimeNs unchanged_since(const std::string& subject, std::int64_t value, TimeNs known_ns) {
    const auto before = earlier_.find(subject);
    if (before != earlier_.end() && before->second.value == value) known_ns = before->second.since_ns;
    history_.standstills[subject] = {value, known_ns};
    return known_ns;
  }

  // --- the past, newest first ---

  void add_losses() {
    if (cluster_.replication() == nullptr) return;
    const auto& oracle = cluster_.replication()->oracle();
    const std::int64_t first = std::max(history_.first_loss, oracle.dropped_losses());
    for (std::int64_t number = oracle.dropped_losses() + std::ssize(oracle.losses()); number-- > first;) {
      const broker::replicated::Loss& loss = oracle.loss_at(number);
      const std::string careless = parts_.retries_.writer_without_acks(loss);
      if (loss.acknowledged == 0 && loss.committed_end == loss.begin && careless.empty()) continue;
      found_.add(std::to_string(loss.end - loss.begin),
                 {Trouble::Kind::lost,
                  loss_text(loss) + "." + (careless.empty() ? "" : " " + careless + " writes with acks=0."),
                  {TroubledPartition(loss.topic, loss.partition)}});
    }
  }

  void add_mishaps() {
    std::multimap<TimeNs, std::pair<std::string, const Trouble*>, std::greater<>> by_time;
    for (const auto& [subject, mishap] : history_.mishaps)
      by_time.emplace(
          mishap.time_ns,
          std::pair(absl::StrCat(subject, "\n", mishap.cause, "\n", mishap.records), &mishap.trouble));
    for (const auto& [time_ns, one] : by_time) {
      const auto& [subject, trouble] = one;
      found_.add(subject, {trouble->kind, trouble->text, trouble->partitions, time_ns, trouble->error});
    }
  }

  // --- partitions ---

  // Returns how many partitions the broker serves as their rightful leader.
  std::int64_t examine_broker(std::int32_t id) {
    const broker::Broker* const server = cluster_.broker(id);
    if (server == nullptr || cluster_.status(id) != cluster::BrokerStatus::running) return 0;
    const bool is_informed = server->image().end_offset() == image_->end_offset();
    const pulsar::Topics* const topics = cluster_.pulsar_topics(id);
    std::int64_t served = 0;
    for (const auto& [key, shared] : server->partitions()) {
      const broker::Partition& log = *shared;
      if (log.role() != broker::Role::leader) continue;
      if (!is_informed) {
        const controller::PartitionState* const state = image_->partition(key.first, key.second);
        if (state == nullptr || state->leader != id) continue;
      }
      ++served;
      if (log.log_end_offset() == 0) continue;
      has_records_ = has_records_ || (log.log_start_offset() < log.log_end_offset() &&
                                      !controller::is_internal_topic(log.identity().topic));
      if (log.decided_offset() < log.high_watermark()) held_.push_back(&log);
      if (log.high_watermark() < log.log_end_offset()) examine_replicas(log);
      const pulsar::TopicPtr topic = topics == nullptr ? nullptr : topics->loaded(key.first, key.second);
      if (topic == nullptr || !topic->is_open()) continue;
      for (const auto& [name, subscription] : topic->subscriptions()) {
        examine_subscription(log, *subscription);
        parts_.subscribers_.observe(log, *subscription);
      }
    }
    return served;
  }

  void examine_replicas(const broker::Partition& log) {
    const controller::TopicState* const topic = image_->topic(log.identity().topic);
    const std::string lack =
        topic == nullptr ? "" : kafka::lack_of_replicas(*image_, *topic, log.identity().index);
    if (lack.empty()) return;
    found_.affect(Trouble::Kind::leader, "replicas", log.identity(), [&] {
      return absl::StrCat("Consumers cannot read ",
                          offsets_text(log.high_watermark(), log.log_end_offset() - log.high_watermark()),
                          ", because ", lack, ".");
    });
  }

  void examine_leaders(std::int64_t served) {
    std::int64_t all = 0;
    image_->for_each_topic([&all](const controller::TopicState& topic) { all += topic.partition_count(); });
    if (served == all) return;
    image_->for_each_topic([this](const controller::TopicState& topic) {
      for (std::int32_t number = 0; number < topic.partition_count(); ++number) examine_leader(topic, number);
    });
  }

  std::string condition_of(const controller::PartitionState& state, std::int32_t id) const {
    const cluster::BrokerStatus status =
        cluster_.has_broker(id) ? cluster_.status(id) : cluster::BrokerStatus::down;
    const char* condition = std::ranges::count(state.isr, id) > 0 ? "in sync" : "not in sync";
    if (!image_->is_active(id)) condition = "fenced by the controller";
    if (status != cluster::BrokerStatus::running)
      condition = status == cluster::BrokerStatus::down ? "down" : "paused";
    return absl::StrCat("broker ", id, " is ", condition);
  }

  // A user who sees running brokers expects a failover.
  std::string lone_replica_text(const controller::PartitionState& state) const {
    const auto could_lead = [&](std::int32_t id) {
      return id != state.replicas.front() && cluster_.status(id) == cluster::BrokerStatus::running;
    };
    if (state.replicas.size() != 1 || std::ranges::none_of(cluster_.broker_ids(), could_lead)) return "";
    return " No other broker can take over, because the partition has a single replica.";
  }

  void examine_leader(const controller::TopicState& topic, std::int32_t number) {
    const controller::PartitionState& state = *topic.partition(number);
    const bool runs =
        cluster_.has_broker(state.leader) && cluster_.status(state.leader) == cluster::BrokerStatus::running;
    if (runs && leader_log(cluster_, topic, number) != nullptr) return;
    const std::string name = absl::StrCat(topic.name, "-", number);
    if (state.leader < 0) {
      found_.affect(Trouble::Kind::leader, "", {topic.name, number}, [&] {
        const auto since = history_.leaderless_since_ns.find(name);
        const std::string duration =
            since == history_.leaderless_since_ns.end() ? "" : lasting(since->second);
        std::string text = absl::StrCat(name, duration.empty() ? " has" : " has had", " no leader", duration);
        const char* separator = ": ";
        for (const std::int32_t id : state.replicas)
          absl::StrAppend(&text, std::exchange(separator, ", "), condition_of(state, id));
        return text + "." + lone_replica_text(state);
      });
      return;
    }
    // Even below a failure, the moment that every new leader needs explains nothing.
    const DurationNs opening_ns = std::max(patience_.held_ns, kSecond_ns);
    if (runs &&
        now_ns_ - unchanged_since(name, state.leader_epoch, history_.metadata_changed_ns) < opening_ns)
      return;
    found_.affect(Trouble::Kind::leader, std::to_string(state.leader), {topic.name, number}, [&] {
      return absl::StrCat(name, " has no working leader: ",
                          runs ? absl::StrCat("broker ", state.leader, " has not opened its log")
                               : condition_of(state, state.leader),
                          ".", runs ? "" : lone_replica_text(state));
    });
  }

  // --- transactions ---

  void examine_transactions() {
    if (held_.empty()) return;
    const LsoHolders holders(cluster_);
    for (const broker::Partition* const log : held_) {
      const std::int64_t lso = log->decided_offset();
      const std::string name = log->identity().name();
      const LsoHolder holder = holders.holder_of(*log);
      const auto first = cached_entry(*log, lso, false);
      const TimeNs known_ns =
          first ? from_ms(first->header.append_time_ms) : holder.began_ns.value_or(now_ns_);
      const TimeNs since_ns = unchanged_since("lso " + name, lso, std::min(known_ns, now_ns_));
      if (now_ns_ - since_ns < patience_.held_ns) continue;
      found_.affect(
          Trouble::Kind::lso, holder.words, log->identity(),
          [&] {
            const std::string duration = lasting(since_ns);
            return absl::StrCat("The LSO of ", name, duration.empty() ? " is" : " has been",
                                " held at offset ", lso, duration, " by ", holder.words, ".", holder.overdue);
          },
          since_ns);
    }
  }

  // --- groups ---

  bool is_awaited_group(const std::string& id) const {
    return !patience_.spares_finished || history_.awaited_groups.contains(id);
  }

  void examine_groups() {
    for (const std::int32_t id : cluster_.broker_ids()) {
      const kafka::GroupCoordinator* const coordinator = cluster_.group_coordinator(id);
      if (coordinator == nullptr) continue;
      for (const auto& [number, shard] : coordinator->shards()) {
        if (shard->state() != kafka::GroupShard::State::ready || shard->groups().empty()) continue;
        // A coordinator that has been replaced may not know it yet.
        const controller::PartitionState* const state = image_->partition("__consumer_offsets", number);
        if (state == nullptr || state->leader != id) continue;
        for (const auto& [name, group] : shard->groups()) examine_group(*group, shard->offsets().find(name));
      }
    }
  }

  void examine_newcomers() {
    for (const auto& [group, newcomer] : history_.newcomers) {
      if (!has_records_ || now_ns_ - newcomer.since_ns < patience_.start_ns ||
          history_.groups.contains(group) || cluster::shard_with_group(cluster_, group) != nullptr)
        continue;
      found_.add(group,
                 {Trouble::Kind::silent,
                  absl::StrCat(client_text(newcomer.client), " has looked for the coordinator of the group ",
                               group, " but has not joined it."),
                  {},
                  newcomer.since_ns});
    }
  }

  // A classic member first asks for its id, and most clients send the next request only inside a poll.
  void examine_first_join(const kafka::Group& group) {
    const auto* const classic = dynamic_cast<const kafka::ClassicGroup*>(&group);
    if (classic == nullptr || classic->pending_members().empty() ||
        remembered(history_.groups, group.id()).left_ns != 0)
      return;
    if (now_ns_ - unchanged_since("join " + group.id(), 0, now_ns_) < patience_.held_ns) return;
    found_.add("join " + group.id(),
               {Trouble::Kind::silent,
                absl::StrCat("A consumer has begun to join the group ", group.id(),
                             ": it has been given a member id, and has not joined with it.")});
  }

  void examine_group(const kafka::Group& group, const kafka::OffsetStore::Topics* commits) {
    TroubleHistory::Group& past = remembered(history_.groups, group.id());
    const std::string state(group.state_name());
    const bool is_empty = state == "Empty" || state == "Dead";
    const bool is_awaited = is_awaited_group(group.id());
    if (is_empty) examine_first_join(group);
    if (past.departures_ns.size() == TroubleHistory::Group::kDepartures &&
        now_ns_ - past.departures_ns.front() <= TroubleHistory::Group::kWindow_ns) {
      found_.add("departures " + group.id(),
                 {Trouble::Kind::group,
                  absl::StrCat("The group ", group.id(), " has lost a member ", past.departures_ns.size(),
                               " times in the last ", rough_duration(now_ns_ - past.departures_ns.front()),
                               ", by a timeout or because the same client left and joined again."),
                  {},
                  past.departures_ns.front()});
    } else if (!is_empty && state != "Stable") {
      if (past.rebalance_ns == 0) past.rebalance_ns = now_ns_;
      // Without a barrier, a partition changes hands with two heartbeats, which are 5 s apart.
      const DurationNs usual_ns = group.kind() == kafka::GroupKind::classic ? 0 : 11 * kSecond_ns;
      if (now_ns_ - past.rebalance_ns < std::max(patience_.rebalance_ns, usual_ns)) return;
      const std::optional<Membership> membership = Membership::of(cluster_, group.id());
      const Membership::Member* const awaited = membership ? membership->awaited() : nullptr;
      found_.add(
          "rebalance " + group.id(),
          {Trouble::Kind::group,
           absl::StrCat(
               "The group ", group.id(), " has not settled", lasting(past.rebalance_ns),
               ": it is in the state ", state, " with ", counted(std::ssize(group.member_views()), "member"),
               awaited == nullptr ? "" : ", and waits for " + waited_text(*awaited, past.rebalance_ns),
               ".")});
    } else if (is_awaited || now_ns_ - past.assigned_ns >= patience_.progress_ns) {
      // A group whose members have left in order has finished its work.
      if (is_empty && !is_awaited && past.timed_out_ns == 0 &&
          (past.left_by_choice || !parts_.readers_.is_connected(group.id())))
        return;
      if (const auto view = cluster_.group(group.id())) examine_progress(*view, commits, past.assigned_ns);
    }
  }

  void examine_progress(const cluster::GroupView& group, const kafka::OffsetStore::Topics* commits,
                        TimeNs assigned_ns) {
    const controller::TopicState* topic = nullptr;
    const kafka::OffsetStore::Partitions* of_topic = nullptr;
    const auto examine = [&](const std::string& name, std::int32_t number, Position position) {
      if (topic == nullptr || topic->name != name) {
        topic = image_->topic(name);
        of_topic = commits != nullptr && commits->contains(name) ? &commits->at(name) : nullptr;
      }
      if (of_topic != nullptr) {
        if (const auto commit = of_topic->find(number); commit != of_topic->end())
          position = {commit->second.offset, from_ms(commit->second.commit_ms)};
      }
      if (const broker::Partition* const log =
              topic == nullptr ? nullptr : leader_log(cluster_, *topic, number))
        examine_position(group, *log, position, assigned_ns);
    };
    // A share group keeps no time with its start offset.
    if (group.members.empty() || group.kind == "share") {
      for (const cluster::GroupView::Offset& one : group.offsets)
        examine(one.topic, one.partition, {one.offset, now_ns_});
      if (!group.offsets.empty() || remembered(history_.groups, group.group).left_ns == 0) return;
      for (const auto& [name, number] : parts_.readers_.received_partitions(group.group))
        examine(name, number, {-1, assigned_ns});
      return;
    }
    for (const kafka::MemberView& member : group.members) {
      for (const kafka::MemberView::Partition& one : member.partitions)
        examine(one.topic, one.partition, {-1, assigned_ns == 0 ? now_ns_ : assigned_ns});
    }
  }

  struct Position {
    std::int64_t offset = -1;  // It is -1 without a commit.
    TimeNs committed_ns = 0;
  };

  void examine_position(const cluster::GroupView& group, const broker::Partition& log,
                        const Position& position, TimeNs assigned_ns) {
    std::int64_t from = std::max(position.offset, log.log_start_offset());
    const bool is_awaited = is_awaited_group(group.group);
    if (const std::string_view left = is_awaited ? harmless_lag(log, position.offset) : ""; !left.empty()) {
      found_.affect(Trouble::Kind::group, "marker " + group.group, log.identity(), [&] {
        return absl::StrCat("The group ", group.group, " has a lag of ",
                            log.high_watermark() - position.offset, " in ", log.identity().name(), ", but ",
                            std::string(left), ", which a consumer need not commit.");
      });
      return;
    }
    if (from >= log.last_stable_offset()) return;
    const CutOffCommits::CutOff* const cut_off =
        parts_.cut_offs_.beyond(group.group, subject_key(log.identity().topic, log.identity().index), from);
    // A consumer need not commit at all.
    const bool has_got_all = !is_awaited && group.offsets.empty() && !group.members.empty() &&
                             parts_.readers_.has_fetched_all(group.group, log);
    const bool has_fault = cut_off != nullptr && cut_off->is_by_fault;
    if (has_got_all && !has_fault) return;
    // Only the fault tells since when a share group stands still.
    const bool is_known_by_fault = has_got_all || (has_fault && !is_awaited && group.kind == "share");
    const TimeNs committed_ns = is_known_by_fault && !has_got_all ? cut_off->time_ns : position.committed_ns;
    // Without a commit the group may have begun at the end of the log. Earlier records therefore count only
    // if it has committed nothing anywhere.
    if (position.offset < 0) {
      const auto later = log.entries().find(from, to_ms(assigned_ns));
      if (!later && !group.offsets.empty()) return;
      if (later) from = std::max(from, later->begin);
    }
    const std::optional<TimeNs> unread_ns = unread_since(log, from, false);
    if (!unread_ns) return;
    const TroubleHistory::Group& past = remembered(history_.groups, group.group);
    const bool has_left = group.members.empty() && past.timed_out_ns == 0 && past.left_ns != 0;
    if (has_left && !is_awaited && *unread_ns > past.left_ns) return;
    const std::string name = log.identity().name();
    const TimeNs known_ns =
        std::clamp(std::max(committed_ns, *unread_ns), cluster_.kernel().epoch(), now_ns_);
    // Some clients commit the same offset again and again.
    const TimeNs since_ns = unchanged_since(absl::StrCat("group ", name, " ", group.group), from, known_ns);
    if (!is_awaited && now_ns_ - since_ns < patience_.progress_ns) return;
    const std::string extent =
        absl::StrCat(log.high_watermark() - from, cut_off == nullptr ? "" : " cut off");
    // A scenario's client may repeat the commit, so a trouble that consists of nothing else is advice.
    const std::string subject = is_known_by_fault ? "commit " + group.group : group.group;
    found_.affect(
        {Trouble::Kind::group, subject, is_known_by_fault ? kAdvice : "", log.identity(), extent}, [&] {
          return absl::StrCat("The group ", group.group, " has made no progress in ", name, lasting(since_ns),
                              ": it ", group.members.empty() ? "has no members and " : "",
                              position.offset < 0 ? "has no committed offset"
                                                  : absl::StrCat("is at offset ", position.offset),
                              ", and the HW is ", log.high_watermark(), ".",
                              failed_commit_text(group.group, cut_off),
                              has_left && !is_awaited ? departure_text(past.left_ns)
                                                      : gone_holder_text(group.group, log, since_ns));
        });
  }

  std::string failed_commit_text(const std::string& group, const CutOffCommits::CutOff* cut_off) const {
    std::string hanging = parts_.defects_.hanging_commit(group);
    // Both would name the same error.
    if (cut_off == nullptr || (!cut_off->is_by_fault && !hanging.empty())) return hanging;
    std::string sentence = cut_off->clause;
    sentence.front() = absl::ascii_toupper(static_cast<unsigned char>(sentence.front()));
    return absl::StrCat(" ", sentence, ".", hanging);
  }

  std::string departure_text(TimeNs left_ns) const {
    return absl::StrCat(
        " Its last member left at ", moment(left_ns),
        " but is still connected, as a client is that unsubscribes or exceeds max.poll.interval.ms.");
  }

  TimeNs last_heard(const Membership::Member& member) const {
    const auto heard = history_.heard_ns.find(member.connection);
    return heard == history_.heard_ns.end() ? 0 : heard->second;
  }

  // A lost connection explains a trouble only if the member was silent throughout, or has missed a heartbeat.
  bool is_gone(const Membership::Member& member, TimeNs trouble_ns) const {
    constexpr DurationNs kLongestSilence_ns = 7 * kSecond_ns;
    return !member.is_connected && last_heard(member) <= std::max(trouble_ns, now_ns_ - kLongestSilence_ns);
  }

  std::string waited_text(const Membership::Member& member, TimeNs trouble_ns) const {
    const bool has_gone = is_gone(member, trouble_ns);
    std::string text = awaited_member_text(member, has_gone);
    if (has_gone && last_heard(member) != 0) text += ". It was last heard at " + moment(last_heard(member));
    return text;
  }

  std::string gone_holder_text(const std::string& group, const broker::Partition& log,
                               TimeNs since_ns) const {
    const std::optional<Membership> membership = Membership::of(cluster_, group);
    const Membership::Member* const holder =
        membership ? membership->holder_of({log.identity().topic, log.identity().index}) : nullptr;
    if (holder == nullptr || !is_gone(*holder, since_ns)) return "";
    return " The partition stays with " + waited_text(*holder, since_ns) + ".";
  }

  // --- subscriptions ---

  // Describes what holds at the first unacknowledged entry. Whether a consumer is at fault cannot be seen
  // here.
  std::string state_of_backlog(const broker::Partition& log, const pulsar::Subscription& subscription) const {
    const auto& consumers = subscription.consumers();
    if (consumers.empty())
      return "it has no consumer" + parts_.subscribers_.last_consumer_text(log, subscription);
    const pulsar::Cursor& cursor = *subscription.shared_cursor();
    const std::int64_t mark = cursor.acks().mark();
    if (cursor.pending().of_entry(mark) != nullptr || cursor.pending().cumulative())
      return absl::StrCat("entry ", mark, " has an acknowledgement in a transaction that has not ended");
    const auto cannot_be_served = [active = subscription.active()](const auto& one) {
      return one->permits <= 0 || (active && *active != one->candidate.key);
    };
    return absl::StrCat("the first unacknowledged entry is ", mark,
                        parts_.subscription_flows_.has_delivered(log, subscription.name(), mark)
                            ? ", which has been delivered"
                            : "",
                        std::ranges::all_of(consumers, cannot_be_served)
                            ? ", and the broker has no permits to deliver more"
                            : "");
  }

  void examine_subscription(const broker::Partition& log, pulsar::Subscription& subscription) {
    const std::int64_t backlog = subscription.backlog() - static_cast<std::int64_t>(subscription.delayed());
    // A reader need not acknowledge anything.
    if (backlog <= 0 || !subscription.cursor().is_durable()) return;
    const auto& consumers = subscription.consumers();
    const bool is_awaited = !patience_.spares_finished || history_.awaited_subscriptions.contains(
                                                              {log.identity().topic, subscription.name()});
    if (consumers.empty() && !is_awaited && !parts_.subscribers_.is_abandoned(log, subscription)) return;
    const bool is_blocked =
        !consumers.empty() &&
        (subscription.is_blocked_by_broker() ||
         std::ranges::all_of(consumers, [&](const auto& one) { return subscription.is_blocked(*one); }));
    const std::optional<TimeNs> unread_ns = unread_since(log, subscription.cursor().acks().mark(), true);
    if (!unread_ns && !is_blocked) return;
    const std::string name = log.identity().name();
    TimeNs since_ns = std::max({subscription.last().acked_ns, unread_ns.value_or(0),
                                consumers.empty() ? cluster_.kernel().epoch() : consumers.front()->since_ns});
    // The first unacknowledged message may be one that is not due yet.
    if (subscription.delayed() > 0) since_ns = std::max(since_ns, subscription.last().sent_ns);
    if (!is_awaited && now_ns_ - since_ns < (is_blocked ? patience_.held_ns : patience_.progress_ns)) return;
    const std::string cut_off = parts_.subscription_flows_.cut_off_text(log, subscription.name(),
                                                                        subscription.cursor().acks().mark());
    const Condition condition{Trouble::Kind::subscription,
                              absl::StrCat(log.identity().topic, " ", subscription.name()), "",
                              log.identity(), absl::StrCat(backlog, cut_off.empty() ? "" : " cut off")};
    found_.affect(condition, [&] {
      const std::string subject = absl::StrCat("The subscription ", subscription.name(), " to ", name);
      if (is_blocked)
        return absl::StrCat(subject, " is blocked: its consumers have reached their limit with ",
                            counted(subscription.held_messages(), "unacknowledged message"),
                            cut_off.empty() ? "" : ", after ", cut_off, ".");
      return absl::StrCat(subject, " has made no progress", lasting(since_ns), " with a backlog of ", backlog,
                          ": ", cut_off.empty() ? state_of_backlog(log, subscription) : cut_off, ".");
    });
  }

  Diagnosis& parts_;
  Patience patience_;
  controller::ImagePtr image_;
  TimeNs now_ns_;
  std::map<std::string, TroubleHistory::Standstill> earlier_;
  std::vector<const broker::Partition*> held_;  // Their LSO is behind their high watermark.
  bool has_records_ = false;
  Findings found_;
};

std::vector<Trouble> Diagnosis::examine(const Patience& patience, const Conditions& usual) {
  return Examination(*this, patience, Findings(&usual, nullptr)).run();
}

void Diagnosis::collect_conditions(Conditions& conditions) {
  Examination(*this, {.spares_finished = false}, Findings(nullptr, &conditions)).run();
}

}  // namespace wt::harness::diagnosis
