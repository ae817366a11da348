#include "harness/timeline/diagnosis.h"

#include <algorithm>
#include <array>
#include <optional>
#include <set>

#include "absl/strings/str_cat.h"
#include "harness/timeline/cluster_events.h"
#include "harness/timeline/text.h"
#include "sim/cluster/replication.h"
#include "sim/cluster/transactions.h"
#include "sim/kafka/transactions/coordinator.h"
#include "sim/pulsar/topics/topics.h"

namespace wt::harness {
namespace {

constexpr std::size_t kMostSentencesOfKind = 3;

// The partitions that one cause affects. Its sentence describes the first of them.
struct Affected {
  std::string text;
  std::vector<std::string> partitions;
};

// Returns the header of the entry at an offset or ordinal, if the leader has it in memory.
std::optional<formats::EntryHeader> cached_header(const broker::Partition& log, std::int64_t at,
                                                  bool by_ordinal) {
  broker::LogRead read;
  if (!log.read_cached(at, {log.high_watermark(), 1, true, by_ordinal}, read) || read.entries.empty())
    return std::nullopt;
  return read.entries.front().header;
}

// Returns a time by which an entry that has left the leader's memory was in the log: that of the oldest one
// in memory, or else the log's largest timestamp.
TimeNs appended_by(const broker::Partition& log, std::int64_t from, bool by_ordinal) {
  std::int64_t time_ms = std::max<std::int64_t>(0, log.entries().largest_timestamp(log.log_start_offset()));
  for (std::int64_t end = by_ordinal ? log.ordinals().end : log.high_watermark(); end - from > 1;) {
    const std::int64_t middle = from + (end - from) / 2;
    const auto header = cached_header(log, middle, by_ordinal);
    if (header) time_ms = header->append_time_ms;
    (header ? end : from) = middle;
  }
  return from_ms(time_ms);
}

// Decides without reading. Each transactional producer may have left a marker at the end of the log.
bool has_records_from(const broker::Partition& log, std::int64_t from) {
  std::int64_t records = log.last_stable_offset() - from;
  log.producers().for_each([&records](std::int64_t, const broker::ProducerEntry& producer) {
    if (producer.coordinator_epoch >= 0) --records;
  });
  for (const broker::AbortedTransaction& aborted : log.transactions().aborted(from, log.last_stable_offset()))
    records -= aborted.marker_offset + 1 - std::max(from, aborted.first_offset);
  return records > 0;
}

// Returns since when a record has been waiting for a reader at that position, if one is. Markers and aborted
// records do not count, because consumers need not commit them.
std::optional<TimeNs> unread_since(const broker::Partition& log, std::int64_t from, bool by_ordinal) {
  constexpr int kMostSkipped = 64;
  const std::int64_t lso = log.last_stable_offset();
  for (int skipped = 0; from < (by_ordinal ? log.ordinals().end : lso); ++skipped) {
    const auto header = cached_header(log, from, by_ordinal);
    if (!header || skipped == kMostSkipped) {
      const bool has_records = by_ordinal ? lso == log.log_end_offset() : has_records_from(log, from);
      return has_records ? std::optional(appended_by(log, from, by_ordinal)) : std::nullopt;
    }
    if (header->base_offset >= lso) break;
    if (!header->control && !log.transactions().is_aborted(*header)) return from_ms(header->append_time_ms);
    from = by_ordinal ? header->next_ordinal() : header->next_offset();
  }
  return std::nullopt;
}

// Keeps the first sentences of each kind. The one that counts the rest has their partitions.
std::vector<Trouble> abridged_troubles(std::vector<Trouble> all) {
  constexpr std::array kRest = {
      "losses of records", "troubles with leaders", "transactions that hold a partition",
      "fenced producers",  "troubled groups",       "troubled subscriptions"};
  constexpr std::size_t kMostSentence_bytes = 1000;
  std::ranges::stable_sort(all, {}, &Trouble::kind);
  std::vector<Trouble> out;
  for (auto next = all.begin(); next != all.end();) {
    const Trouble::Kind kind = next->kind;
    const auto end = std::find_if(next, all.end(), [kind](const Trouble& one) { return one.kind != kind; });
    const bool fits = static_cast<std::size_t>(end - next) <= kMostSentencesOfKind;
    for (const auto named = fits ? end : next + (kMostSentencesOfKind - 1); next != named; ++next)
      out.push_back(
          {kind, shortened(printable(next->text), kMostSentence_bytes), std::move(next->partitions)});
    if (fits) continue;
    const std::string text =
        absl::StrCat("There are ", end - next, " more ", kRest[static_cast<std::size_t>(kind)], ".");
    std::set<std::string> partitions;
    for (; next != end; ++next) partitions.insert(next->partitions.begin(), next->partitions.end());
    out.push_back({kind, text, {partitions.begin(), partitions.end()}});
  }
  return out;
}

class Examination {
 public:
  Examination(cluster::Cluster& cluster, TroubleHistory& history, const Patience& patience)
      : cluster_(cluster),
        history_(history),
        patience_(patience),
        image_(cluster.image()),
        now_ns_(cluster.kernel().now()),
        earlier_(std::exchange(history.standstills, {})) {}

  std::vector<Trouble> run() {
    if (image_ == nullptr) return {};
    add_losses();
    add_incidents();
    std::int64_t served = 0;
    for (const std::int32_t id : cluster_.broker_ids()) served += examine_broker(id);
    examine_leaders(served);
    examine_transactions();
    examine_groups();
    for (auto& [cause, affected] : causes_) {
      const std::int64_t more = std::ssize(affected.partitions) - 1;
      if (more > 0)
        absl::StrAppend(&affected.text, " This also affects ",
                        more == 1 ? affected.partitions[1] : counted(more, "other partition"), ".");
      troubles_.push_back({cause.first, std::move(affected.text), std::move(affected.partitions)});
    }
    return abridged_troubles(std::move(troubles_));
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

  // A sentence describes a user's partition if it can, and of those the first by name.
  template <class Sentence>
  void affect(Trouble::Kind kind, const std::string& cause, const std::string& partition,
              const Sentence& sentence) {
    const auto rank = [](std::string_view name) { return std::pair(name.starts_with("__"), name); };
    Affected& affected = causes_[{kind, cause}];
    affected.partitions.push_back(partition);
    if (rank(affected.partitions.front()) < rank(partition)) return;
    affected.partitions.front().swap(affected.partitions.back());
    affected.text = sentence();
  }

  // Returns null unless the leader has opened the log.
  const broker::Partition* log_of(const controller::TopicState& topic, std::int32_t number) const {
    const controller::PartitionState* const state = topic.partition(number);
    const broker::Broker* const leader = state == nullptr ? nullptr : cluster_.broker(state->leader);
    if (leader == nullptr) return nullptr;
    const auto found = leader->partitions().find({topic.topic_id, number});
    return found != leader->partitions().end() && found->second->role() == broker::Role::leader
               ? found->second.get()
               : nullptr;
  }

  // --- the past, newest first ---

  void add_losses() {
    if (cluster_.replication() == nullptr) return;
    const auto& oracle = cluster_.replication()->oracle();
    const std::int64_t first = std::max(history_.first_loss, oracle.dropped_losses());
    for (std::int64_t number = oracle.dropped_losses() + std::ssize(oracle.losses()); number-- > first;) {
      const broker::replicated::Loss& loss = oracle.loss_at(number);
      if (loss.acknowledged > 0)
        troubles_.push_back(
            {Trouble::Kind::lost, loss_text(loss) + ".", {absl::StrCat(loss.topic, "-", loss.partition)}});
    }
  }

  void add_incidents() {
    std::multimap<TimeNs, const Trouble*, std::greater<>> by_time;
    for (const auto& [subject, incident] : history_.incidents)
      by_time.emplace(incident.time_ns, &incident.trouble);
    for (const auto& [time_ns, trouble] : by_time) troubles_.push_back(*trouble);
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
      if (log.last_stable_offset() < log.high_watermark()) held_.push_back(&log);
      const pulsar::TopicPtr topic = topics == nullptr ? nullptr : topics->loaded(key.first, key.second);
      if (topic == nullptr || !topic->is_open()) continue;
      for (const auto& [name, subscription] : topic->subscriptions())
        examine_subscription(log, *subscription);
    }
    return served;
  }

  void examine_leaders(std::int64_t served) {
    std::int64_t all = 0;
    image_->for_each_topic([&all](const controller::TopicState& topic) { all += topic.partition_count(); });
    if (served == all) return;
    image_->for_each_topic([this](const controller::TopicState& topic) {
      for (std::int32_t number = 0; number < topic.partition_count(); ++number) examine_leader(topic, number);
    });
  }

  std::string condition_of(std::int32_t id) const {
    const cluster::BrokerStatus status =
        cluster_.has_broker(id) ? cluster_.status(id) : cluster::BrokerStatus::down;
    const char* condition = image_->is_active(id) ? "not in sync" : "fenced by the controller";
    if (status != cluster::BrokerStatus::running)
      condition = status == cluster::BrokerStatus::down ? "down" : "paused";
    return absl::StrCat("broker ", id, " is ", condition);
  }

  void examine_leader(const controller::TopicState& topic, std::int32_t number) {
    const controller::PartitionState& state = *topic.partition(number);
    const bool runs =
        cluster_.has_broker(state.leader) && cluster_.status(state.leader) == cluster::BrokerStatus::running;
    if (runs && log_of(topic, number) != nullptr) return;
    const std::string name = absl::StrCat(topic.name, "-", number);
    if (state.leader < 0) {
      return affect(Trouble::Kind::leader, "", name, [&] {
        const auto since = history_.leaderless_since_ns.find(name);
        const std::string duration =
            since == history_.leaderless_since_ns.end() ? "" : lasting(since->second);
        std::string text = absl::StrCat(name, duration.empty() ? " has" : " has had", " no leader", duration);
        const char* separator = ": ";
        for (const std::int32_t id : state.replicas)
          absl::StrAppend(&text, std::exchange(separator, ", "), condition_of(id));
        return text + ".";
      });
    }
    // Even below a failure, the moment that every new leader needs explains nothing.
    const DurationNs opening_ns = std::max(patience_.held_ns, kSecond_ns);
    if (runs &&
        now_ns_ - unchanged_since(name, state.leader_epoch, history_.metadata_changed_ns) < opening_ns)
      return;
    affect(Trouble::Kind::leader, std::to_string(state.leader), name, [&] {
      return absl::StrCat(name, " has no working leader: ",
                          runs ? absl::StrCat("broker ", state.leader, " has not opened its log")
                               : condition_of(state.leader),
                          ".");
    });
  }

  // --- transactions ---

  struct Holder {
    std::string words;
    std::optional<TimeNs> began_ns{};
  };

  std::map<std::int64_t, Holder> kafka_holders() const {
    std::map<std::int64_t, Holder> by_producer;
    for (const std::int32_t id : cluster_.broker_ids()) {
      kafka::KafkaService* const service = cluster_.kafka_service(id);
      if (service == nullptr) continue;
      for (const auto& [number, shard] : service->transactions().shards()) {
        if (!shard->log().ready()) continue;
        shard->for_each([&by_producer](const std::string& name, const kafka::TransactionEntry& entry) {
          const bool is_decided = kafka::is_preparing(entry.now.state);
          if (!is_decided && entry.now.state != kafka::TransactionState::ongoing) return;
          by_producer[entry.now.producer.id] = {
              absl::StrCat("the transaction ", name,
                           is_decided ? ", which has ended but lacks its marker" : ""),
              from_ms(entry.now.start_ms)};
        });
      }
    }
    return by_producer;
  }

  Holder holder_of(const broker::TransactionOwner& owner,
                   const std::map<std::int64_t, Holder>& of_kafka) const {
    if (owner.kind == broker::TransactionKind::kafka) {
      const auto known = of_kafka.find(static_cast<std::int64_t>(owner.id));
      if (known != of_kafka.end()) return known->second;
      return {absl::StrCat("a transaction of producer ", owner.id, " that no running coordinator has open")};
    }
    const std::string id = pulsar::TxnId{owner.id_high, owner.id}.text();
    Holder holder{"the Pulsar transaction " + id};
    if (const auto view = cluster::find_transaction(cluster_, id); view && view->left_ms)
      holder.began_ns = now_ns_ - from_ms(view->timeout_ms - *view->left_ms);
    return holder;
  }

  void examine_transactions() {
    if (held_.empty()) return;
    const std::map<std::int64_t, Holder> of_kafka = kafka_holders();
    for (const broker::Partition* const log : held_) {
      const std::int64_t lso = log->last_stable_offset();
      const std::string name = log->identity().name();
      const auto& open = log->transactions().open();
      const auto oldest = std::ranges::min_element(open, {}, [](const auto& one) { return one.second; });
      const Holder holder = oldest != open.end() && oldest->second <= lso
                                ? holder_of(oldest->first, of_kafka)
                                : Holder{"a transaction whose marker is not yet replicated"};
      const auto first = cached_header(*log, lso, false);
      const TimeNs known_ns = first ? from_ms(first->append_time_ms) : holder.began_ns.value_or(now_ns_);
      const TimeNs since_ns = unchanged_since("lso " + name, lso, std::min(known_ns, now_ns_));
      if (now_ns_ - since_ns < patience_.held_ns) continue;
      affect(Trouble::Kind::lso, holder.words, name, [&] {
        const std::string duration = lasting(since_ns);
        return absl::StrCat(name, duration.empty() ? " is" : " has been", " held at offset ", lso, duration,
                            " by ", holder.words, ".");
      });
    }
  }

  // --- groups ---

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

  void examine_group(const kafka::Group& group, const kafka::OffsetStore::Topics* commits) {
    TroubleHistory::Group& past = remembered(history_.groups, group.id());
    const std::string state(group.state_name());
    const bool is_empty = state == "Empty" || state == "Dead";
    if (!is_empty && past.departures_ns.size() == TroubleHistory::Group::kDepartures &&
        now_ns_ - past.departures_ns.front() <= TroubleHistory::Group::kWindow_ns) {
      troubles_.push_back({Trouble::Kind::group,
                           absl::StrCat("The group ", group.id(), " does not settle: it has lost a member ",
                                        past.departures_ns.size(), " times in the last ",
                                        rough_duration(now_ns_ - past.departures_ns.front()), ".")});
    } else if (!is_empty && state != "Stable") {
      if (past.rebalance_ns == 0) past.rebalance_ns = now_ns_;
      if (now_ns_ - past.rebalance_ns < patience_.rebalance_ns) return;
      troubles_.push_back({Trouble::Kind::group,
                           absl::StrCat("The group ", group.id(), " has not settled",
                                        lasting(past.rebalance_ns), ": it is in the state ", state, " with ",
                                        counted(std::ssize(group.member_views()), "member"), ".")});
    } else if (now_ns_ - past.assigned_ns >= patience_.progress_ns) {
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
      if (const broker::Partition* const log = topic == nullptr ? nullptr : log_of(*topic, number))
        examine_position(group, *log, position, assigned_ns);
    };
    // A share group keeps no time with its start offset.
    if (group.members.empty() || group.kind == "share") {
      for (const cluster::GroupView::Offset& one : group.offsets)
        examine(one.topic, one.partition, {one.offset, now_ns_});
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
    if (from >= log.last_stable_offset()) return;
    // Without a commit the group may have begun at the end of the log. Earlier records therefore count only
    // if it has committed nothing anywhere.
    if (position.offset < 0) {
      const auto later = log.entries().find(from, to_ms(assigned_ns));
      if (!later && !group.offsets.empty()) return;
      if (later) from = std::max(from, later->begin);
    }
    const std::optional<TimeNs> unread_ns = unread_since(log, from, false);
    if (!unread_ns) return;
    const std::string name = log.identity().name();
    const TimeNs known_ns =
        std::clamp(std::max(position.committed_ns, *unread_ns), cluster_.kernel().epoch(), now_ns_);
    // Some clients commit the same offset again and again.
    const TimeNs since_ns = unchanged_since(absl::StrCat("group ", name, " ", group.group), from, known_ns);
    if (now_ns_ - since_ns < patience_.progress_ns) return;
    affect(Trouble::Kind::group, group.group, name, [&] {
      return absl::StrCat("The group ", group.group, " has made no progress in ", name, lasting(since_ns),
                          ": it ", group.members.empty() ? "has no members and " : "",
                          position.offset < 0
                              ? "has committed nothing"
                              : absl::StrCat("is at offset ", position.offset, " of ", log.high_watermark()),
                          ".");
    });
  }

  // --- subscriptions ---

  void examine_subscription(const broker::Partition& log, pulsar::Subscription& subscription) {
    const std::int64_t backlog = subscription.backlog() - static_cast<std::int64_t>(subscription.delayed());
    // A reader need not acknowledge anything.
    if (backlog <= 0 || !subscription.cursor().is_durable()) return;
    const auto& consumers = subscription.consumers();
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
    if (now_ns_ - since_ns < (is_blocked ? patience_.held_ns : patience_.progress_ns)) return;
    affect(Trouble::Kind::subscription, absl::StrCat(log.identity().topic, " ", subscription.name()), name,
           [&] {
             const std::string subject = absl::StrCat("The subscription ", subscription.name(), " to ", name);
             if (is_blocked)
               return absl::StrCat(subject, " is blocked: its consumers have reached their limit with ",
                                   counted(subscription.held_messages(), "unacknowledged message"), ".");
             const char* why = "its consumers acknowledge nothing";
             if (std::ranges::all_of(consumers, [](const auto& one) { return one->permits <= 0; }))
               why = consumers.empty() ? "it has no consumer" : "its consumers ask for no more messages";
             return absl::StrCat(subject, " has made no progress", lasting(since_ns), " with a backlog of ",
                                 backlog, ": ", why, ".");
           });
  }

  cluster::Cluster& cluster_;
  TroubleHistory& history_;
  Patience patience_;
  controller::ImagePtr image_;
  TimeNs now_ns_;
  std::map<std::string, TroubleHistory::Standstill> earlier_;
  std::vector<const broker::Partition*> held_;  // Their LSO is behind their high watermark.
  std::map<std::pair<Trouble::Kind, std::string>, Affected> causes_;
  std::vector<Trouble> troubles_;
};

}  // namespace

std::vector<Trouble> diagnose(cluster::Cluster& cluster, TroubleHistory& history, const Patience& patience) {
  return Examination(cluster, history, patience).run();
}

}  // namespace wt::harness
