#include "harness/core/timeline/cluster_events.h"

#include <algorithm>
#include <cstdlib>
#include <utility>
#include <vector>

#include "harness/core/timeline/text.h"
#include "sim/cluster/replication.h"
#include "sim/faults/points.h"
#include "sim/kafka/wire/api.h"
#include "sim/pulsar/wire/command_types.h"

namespace wt::harness {
namespace {

using Kind = TimelineEvent::Kind;

std::string_view point_name(std::uint64_t hash) {
  for (const FaultPoint& point : kFaultPoints) {
    if (point.hash == hash) return point.name;
  }
  return "a fault point";
}

std::string leader_text(std::int32_t leader) {
  return leader < 0 ? "none" : std::to_string(leader);
}

// What changed between two images, as one sentence each for topics and leaders.
struct Changes {
  std::vector<std::string> topics;
  std::vector<std::string> leaders;
  std::vector<std::string> leaderless;  // the partitions that have just lost their leader

  void add(const controller::TopicState* before, const controller::TopicState* now) {
    if (now == nullptr) return topics.push_back(before->name + " is deleted");
    if (before == nullptr) {
      return topics.push_back(now->name + " is created, " + counted(now->partition_count(), "partition"));
    }
    for (std::int32_t number = 0; number < std::min(before->partition_count(), now->partition_count());
         ++number) {
      const controller::PartitionState& was = *before->partition(number);
      const controller::PartitionState& is = *now->partition(number);
      if (was.leader == is.leader && was.leader_epoch == is.leader_epoch) continue;
      if (was.leader >= 0 && is.leader < 0) leaderless.push_back(now->name + "-" + std::to_string(number));
      leaders.push_back(now->name + "-" + std::to_string(number) + ": leader " + leader_text(was.leader) +
                        " → " + leader_text(is.leader) + ", epoch " + std::to_string(is.leader_epoch));
    }
  }
};

// The first few, and how many more.
std::string joined_sentences(const std::vector<std::string>& sentences) {
  constexpr std::size_t kMost = 3;
  std::string out;
  for (std::size_t i = 0; i < std::min(kMost, sentences.size()); ++i)
    out += (i == 0 ? "" : "; ") + sentences[i];
  if (sentences.size() > kMost) out += "; and " + std::to_string(sentences.size() - kMost) + " more";
  return out;
}

}  // namespace

std::string loss_text(const broker::replicated::Loss& loss) {
  using broker::replicated::LossCause;
  const char* cause = "the new leader had not fetched them";
  if (loss.cause == LossCause::unclean_election) cause = "an unclean election";
  if (loss.cause == LossCause::last_known_leader) cause = "the last known leader came back without them";
  if (loss.cause == LossCause::lost_disk) cause = "the last in-sync replica came back without them";
  return loss.topic + "-" + std::to_string(loss.partition) + " lost offsets " + std::to_string(loss.begin) +
         " to " + std::to_string(loss.end - 1) + " (" + cause + "); " + std::to_string(loss.acknowledged) +
         " had been acknowledged";
}

std::string server_name(const Kernel& kernel, ProcessId process) {
  const std::string_view name = kernel.process_name(process);
  if (name.starts_with("broker-")) return "broker " + std::string(name.substr(name.find('-') + 1));
  if (name.starts_with("controller-")) return "controller " + std::string(name.substr(name.find('-') + 1));
  return name == "controller" || name == "registry" ? std::string(name) : "";
}

bool ClusterEvents::on_record(const TraceRecord& record) {
  switch (record.label->hash) {
    case ("process.start"_label).hash():
      add_process(record.actor, "starts");
      return true;
    case ("process.kill"_label).hash():
      add_process(record.actor, "is down");
      return true;
    case ("network.block"_label).hash():
      history_.links_hold_back = true;
      return true;
    case ("process.pause"_label).hash():
      add_process(record.actor, "is paused");
      return true;
    case ("process.resume"_label).hash():
      add_process(record.actor, "resumes");
      return true;
    case ("fault.hit"_label).hash():
      add_hit(record);
      return true;
    case ("quorum.active"_label).hash():
      add_process(record.actor, "leads the quorum in epoch " + std::to_string(record.a));
      // It may have committed changes that its predecessor left unfinished.
      compare_metadata();
      return true;
    case ("quorum.resigned"_label).hash():
      add_process(record.actor, "stops leading the quorum");
      return true;
    case ("controller.batch.applied"_label).hash():
      compare_metadata();
      return true;
    case ("replica.loss"_label).hash():
      add_loss(record, false);
      return true;
    case ("replica.loss.grown"_label).hash():
      add_loss(record, true);
      return true;
    case ("replica.truncated"_label).hash():
      add_partition(record, "is truncated to offset " + std::to_string(record.b));
      return true;
    case ("partition.duplicate"_label).hash():
      if (TimelineEvent* const event =
              add_partition(record, "receives a duplicate of the batch at offset " +
                                        std::to_string(record.b) + " and does not store it again"))
        event->rare = true;
      return true;
    case ("disk.failed"_label).hash():
      add_process(record.actor, "cannot write to its disk and halts");
      return true;
    case ("partition.retention"_label).hash():
      add_partition(record, "begins at offset " + std::to_string(record.b) + ": retention");
      return true;
    case ("pulsar.producer.kafka_format"_label).hash():
      add_partition(record, "has the format kafka: no Pulsar producer should write there");
      return true;
    case ("pulsar.entry.unconvertible"_label).hash():
      add_partition(record, "receives a Pulsar message that cannot be decoded: Kafka consumers skip it");
      return true;
    case ("pulsar.entry.chunked"_label).hash():
      add_partition(record, "receives a chunked Pulsar message: Kafka consumers cannot reassemble it");
      return true;
    default:
      return false;
  }
}

void ClusterEvents::add_process(ProcessId process, std::string_view what) {
  const std::string name = server_name(cluster_.kernel(), process);
  if (name.empty()) return;
  TimelineEvent& event = events_.add(Kind::broker, name, what);
  event.failed = what == "is down";
  if (!name.starts_with("broker ")) return;
  event.broker = std::atoi(name.c_str() + name.find(' '));
  if (event.failed) history_.broker_down_ns = event.time_ns;
}

void ClusterEvents::on_intervention(const Intervention& intervention) {
  if (intervention.kind == Intervention::Kind::stall) history_.links_hold_back = true;
}

void ClusterEvents::on_fault(const FaultSite& site, const FaultDecision& fault) {
  if (!names_requests_ || !fault || site.api_key < 0) return;
  std::string request;
  if (site.point->protocol == FaultProtocol::kafka) {
    if (const kafka::ApiSpec* const api = kafka::find_api(static_cast<std::int16_t>(site.api_key)))
      request = api->name;
  } else if (const pulsar::CommandInfo* const command = pulsar::find_command(site.api_key)) {
    request = command->name;
  }
  struck_ = " (" + request + (site.client_id.empty() ? "" : " of " + std::string(site.client_id)) + ")";
}

void ClusterEvents::add_hit(const TraceRecord& record) {
  const auto action = static_cast<FaultAction>(record.c);
  if (faults_only_ && action == FaultAction::observe) return;
  const auto name = rule_names_.find(static_cast<RuleId>(record.a));
  const std::string who = "rule " + (name == rule_names_.end() ? std::to_string(record.a) : name->second);
  const std::string what = printable(std::string(point_name(record.b)) + ": " +
                                     std::string(fault_action_name(action)) + std::exchange(struck_, ""));
  // Rules that keep firing, alone or in turns, get one line each until something else happens.
  constexpr std::size_t kMostRulesInTurn = 16;
  const std::deque<TimelineEvent>& all = events_.all();
  for (std::size_t back = 1; back <= std::min(all.size(), kMostRulesInTurn); ++back) {
    const TimelineEvent& earlier = all[all.size() - back];
    if (earlier.kind != Kind::rule) break;
    if (earlier.who != who || earlier.what != what) continue;
    TimelineEvent* const same = events_.change(earlier.id);
    ++same->times;
    same->last_ns = record.time_ns;
    return;
  }
  events_.add(Kind::rule, who, what).failed = action != FaultAction::observe;
}

void ClusterEvents::name_rule(RuleId rule, std::string_view name) {
  rule_names_[rule] = printable(name);
}

void ClusterEvents::add_loss(const TraceRecord& record, bool has_grown) {
  const auto number = static_cast<std::int64_t>(record.a);
  const std::string who = server_name(cluster_.kernel(), record.actor);
  const std::string what = (has_grown ? "still acts as the leader, so " : "") +
                           loss_text(cluster_.replication()->oracle().loss_at(number));
  // A run of appends is one event, unless somebody may have printed that event already.
  if (has_grown && number == last_loss_ && events_.all().back().id == last_loss_event_) {
    const TimelineEvent& last = events_.all().back();
    if (last.who == who && (faults_only_ || last.time_ns == cluster_.kernel().now())) {
      events_.change(last_loss_event_)->what = printable(what);
      return;
    }
  }
  TimelineEvent& event = events_.add(Kind::broker, who, what);
  event.failed = true;
  last_loss_ = number;
  last_loss_event_ = event.id;
}

void ClusterEvents::compare_metadata() {
  controller::ImagePtr now = cluster_.image();
  if (now == nullptr || now == image_) return;
  Changes changes;
  if (image_ != nullptr) {
    controller::MetadataImage::for_each_changed_topic(
        *image_, *now, [&](const controller::TopicState* before, const controller::TopicState* after) {
          changes.add(before, after);
          if (after != nullptr) history_.deletions.erase(after->name);
          if (after != nullptr) return;
          const TroubleHistory::Deletion deletion{before->name, cluster_.kernel().now()};
          remembered(history_.deletions, before->topic_id.text()) = deletion;
          if (now->topic(before->name) == nullptr) remembered(history_.deletions, before->name) = deletion;
        });
  }
  image_ = std::move(now);
  history_.metadata_changed_ns = cluster_.kernel().now();
  for (const std::string& name : changes.leaderless)
    remembered(history_.leaderless_since_ns, name) = cluster_.kernel().now();
  if (!changes.topics.empty() && !faults_only_)
    events_.add(Kind::topic, "controller", joined_sentences(changes.topics));
  if (changes.leaders.empty()) return;
  // Only the first few are named, and those should be the user's partitions.
  std::stable_partition(changes.leaders.begin(), changes.leaders.end(),
                        [](const std::string& one) { return !one.starts_with("__"); });
  ++leader_changes_;
  events_.add(Kind::leader, "controller", joined_sentences(changes.leaders));
}

// The record has the partition's number and the hash of its topic's name.
TimelineEvent* ClusterEvents::add_partition(const TraceRecord& record, const std::string& what) {
  if (image_ == nullptr || faults_only_) return nullptr;
  // All names are hashed at once, because one clock advance can reach every partition.
  if (!topics_.contains(record.c)) {
    topics_.clear();
    image_->for_each_topic(
        [this](const controller::TopicState& topic) { topics_[hash_text(topic.name)] = topic.name; });
  }
  const auto topic = topics_.find(record.c);
  if (topic == topics_.end()) return nullptr;
  return &events_.add(Kind::topic, server_name(cluster_.kernel(), record.actor),
                      topic->second + "-" + std::to_string(record.a) + " " + what);
}

}  // namespace wt::harness
