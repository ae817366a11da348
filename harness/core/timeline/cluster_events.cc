#include "harness/core/timeline/cluster_events.h"

#include <algorithm>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "harness/core/diagnosis/log_facts.h"
#include "harness/core/text/text.h"
#include "sim/controller/events.h"
#include "sim/faults/events.h"
#include "sim/formats/text/utf8.h"
#include "sim/kafka/wire/api.h"
#include "sim/pulsar/wire/command_types.h"

namespace wt::harness::timeline {
namespace {

using Kind = TimelineEvent::Kind;

// " (Produce of shop)"
std::string struck_text(const FaultSite& site) {
  std::string request;
  if (site.point->protocol == FaultProtocol::kafka) {
    if (const kafka::ApiSpec* const api = kafka::find_api(static_cast<std::int16_t>(site.api_key)))
      request = api->name;
  } else if (const pulsar::CommandInfo* const command = pulsar::find_command(site.api_key)) {
    request = command->name;
  }
  return " (" + request + (site.client_id.empty() ? "" : " of " + std::string(site.client_id)) + ")";
}

std::string leader_text(std::int32_t leader) {
  return leader < 0 ? "none" : std::to_string(leader);
}

// What changed between two images, as one sentence each for topics and leaders.
struct Changes {
  std::vector<std::string> topics;
  std::vector<std::string> leaders;
  std::vector<std::string> internal_leaders;
  std::string topics_gist;
  std::string topic_names;

  void add(const controller::TopicState* before, const controller::TopicState* now) {
    if (before == nullptr || now == nullptr) {
      absl::StrAppend(&topics_gist, now == nullptr ? 0 : now->partition_count(), " ");
      absl::StrAppend(&topic_names, (now == nullptr ? before : now)->name, " ");
    }
    if (now == nullptr) return topics.push_back(before->name + " is deleted");
    if (before == nullptr) {
      return topics.push_back(now->name + " is created, " + counted(now->partition_count(), "partition"));
    }
    for (std::int32_t number = 0; number < std::min(before->partition_count(), now->partition_count());
         ++number) {
      const controller::PartitionState& was = *before->partition(number);
      const controller::PartitionState& is = *now->partition(number);
      if (was.leader == is.leader && was.leader_epoch == is.leader_epoch) continue;
      (now->name.starts_with("__") ? internal_leaders : leaders)
          .push_back(now->name + "-" + std::to_string(number) + ": leader " + leader_text(was.leader) +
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

TimelineEvent& add_log_event(EventList& events, const broker::Partition& log, const std::string& what) {
  const broker::PartitionIdentity& place = log.identity();
  TimelineEvent& event =
      events.add(Kind::topic, absl::StrCat("broker ", place.broker), place.name() + " " + what);
  event.key.is_by_server = true;
  return event.concerns(place.topic, place.index).means(what);
}

void ClusterEvents::add_process(ProcessId process, std::string_view what, bool failed) {
  const std::string name = diagnosis::server_name(cluster_.kernel(), process);
  if (name.empty()) return;
  TimelineEvent& event = events_.add(Kind::broker, name, what);
  event.failed = failed;
  event.broker = diagnosis::broker_of(cluster_.kernel(), process);
}

void ClusterEvents::on_process_change(const events::ProcessChange& change) {
  switch (change.kind) {
    case events::ProcessChange::Kind::started:
      return add_process(change.process, "starts");
    case events::ProcessChange::Kind::killed:
      return add_process(change.process, "is down", true);
    case events::ProcessChange::Kind::paused:
      return add_process(change.process, "is paused");
    case events::ProcessChange::Kind::resumed:
      return add_process(change.process, "resumes");
  }
}

void ClusterEvents::on_disk_failure(const events::DiskFailure& failure) {
  add_process(failure.server, "cannot write to its disk and halts");
}

void ClusterEvents::on_quorum_change(const events::QuorumChange& change) {
  if (!change.is_active) return add_process(change.server, "stops leading the quorum");
  add_process(change.server, absl::StrCat("leads the quorum in epoch ", change.epoch));
  // It may have committed changes that its predecessor left unfinished.
  compare_metadata();
}

void ClusterEvents::on_link_change(const events::LinkChange& change) {
  using Change = events::LinkChange::Kind;
  Cut& cut = cuts_[{change.from, change.to}];
  const bool is_of_block = change.kind == Change::blocked || change.kind == Change::unblocked;
  (is_of_block ? cut.is_blocked : cut.is_clogged) =
      change.kind == Change::blocked || change.kind == Change::clogged;
  if (!cut.is_blocked && !cut.is_clogged) cuts_.erase({change.from, change.to});
}

cluster::json::array ClusterEvents::cut_links() const {
  const auto name_of = [this](NodeId node) { return as_utf8(std::string(cluster_.links().node_name(node))); };
  cluster::json::array out;
  for (const auto& [ends, cut] : cuts_)
    out.push_back(cluster::json::object{{"sender", name_of(ends.first)},
                                        {"receiver", name_of(ends.second)},
                                        {"blocked", cut.is_blocked},
                                        {"clogged", cut.is_clogged}});
  return out;
}

void ClusterEvents::on_truncation(const events::Truncation& truncation) {
  if (!faults_only_)
    add_log_event(events_, truncation.replica, absl::StrCat("is truncated to offset ", truncation.log_end));
}

void ClusterEvents::on_duplicate_batch(const events::DuplicateBatch& duplicate) {
  if (faults_only_) return;
  const std::string what = absl::StrCat("receives a duplicate of the batch at offset ", duplicate.offset,
                                        " and does not store it again");
  add_log_event(events_, duplicate.leader, what).rare = true;
}

void ClusterEvents::on_retention(const events::Retention& retention) {
  if (!faults_only_)
    add_log_event(events_, retention.leader,
                  absl::StrCat("begins at offset ", retention.log_start, ": retention"));
}

void ClusterEvents::on_append_fenced(const events::AppendFenced& fence) {
  const broker::PartitionIdentity& place = fence.leader.identity();
  const std::string what = absl::StrCat("is fenced by the storage, which takes no append to ", place.name(),
                                        " from leader epoch ", fence.leader_epoch);
  events_.add(Kind::broker, absl::StrCat("broker ", place.broker), what)
      .concerns(place.topic, place.index)
      .means(absl::StrCat("fenced ", fence.leader_epoch))
      .failed = true;
}

void ClusterEvents::on_fault_hit(const events::FaultHit& hit) {
  const FaultAction action = hit.fault.action;
  if (faults_only_ && action == FaultAction::observe) return;
  const auto name = rule_names_.find(hit.fault.rule);
  const std::string who =
      "rule " + (name == rule_names_.end() ? std::to_string(hit.fault.rule) : name->second);
  const bool names_request = names_requests_ && hit.fault && hit.site.api_key >= 0;
  const std::string what =
      printable(std::string(hit.site.point->name) + ": " + std::string(fault_action_name(action)) +
                (names_request ? struck_text(hit.site) : ""));
  // Rules that keep firing, alone or in turns, get one line each until something else happens.
  constexpr std::size_t kMostRulesInTurn = 16;
  const std::deque<TimelineEvent>& all = events_.all();
  for (std::size_t back = 1; back <= std::min(all.size(), kMostRulesInTurn); ++back) {
    const TimelineEvent& earlier = all[all.size() - back];
    if (earlier.kind != Kind::rule) break;
    if (earlier.who != who || earlier.what != what) continue;
    TimelineEvent* const same = events_.change(earlier.id);
    ++same->times;
    same->last_ns = cluster_.kernel().now();
    return;
  }
  events_.add(Kind::rule, who, what).failed = action != FaultAction::observe;
}

void ClusterEvents::name_rule(RuleId rule, std::string_view name) {
  rule_names_[rule] = printable(name);
}

void ClusterEvents::on_log_loss(const events::LogLoss& lost) {
  const std::string who = diagnosis::server_name(cluster_.kernel(), lost.server);
  const std::string what =
      (lost.has_grown ? "still acts as the leader, so " : "") + diagnosis::loss_text(lost.loss);
  const auto describe = [&](TimelineEvent& event) {
    event.what = printable(what);
    event.concerns(lost.loss.topic, lost.loss.partition).failed = true;
    event.lost_first = lost.loss.begin;
    event.lost_end = lost.loss.end;
    event.means(absl::StrCat("lost ", lost.loss.begin, " ", lost.loss.end));
  };
  // A run of appends is one event, unless somebody may have printed that event already.
  if (lost.has_grown && lost.number == last_loss_ && events_.all().back().id == last_loss_event_) {
    const TimelineEvent& last = events_.all().back();
    if (last.who == who && (faults_only_ || last.time_ns == cluster_.kernel().now()))
      return describe(*events_.change(last_loss_event_));
  }
  TimelineEvent& event = events_.add(Kind::broker, who, what);
  describe(event);
  last_loss_ = lost.number;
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
        });
  }
  image_ = std::move(now);
  if (!changes.topics.empty() && !faults_only_)
    events_.add(Kind::topic, "controller", joined_sentences(changes.topics))
        .means(changes.topics_gist, changes.topic_names);
  // Only the first few are named, and those should be the user's partitions.
  std::ranges::move(changes.internal_leaders, std::back_inserter(changes.leaders));
  if (changes.leaders.empty()) return;
  // The seed decides which partitions a broker has led.
  events_.add(Kind::leader, "controller", joined_sentences(changes.leaders)).means("");
}

}  // namespace wt::harness::timeline
