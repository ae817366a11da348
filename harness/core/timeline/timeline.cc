#include "harness/core/timeline/timeline.h"

#include <algorithm>
#include <deque>
#include <utility>

#include "absl/strings/str_cat.h"
#include "harness/core/diagnosis/diagnosis.h"
#include "harness/core/journal/json_access.h"
#include "harness/core/simulation/broker_lag.h"
#include "harness/core/text/text.h"
#include "harness/core/timeline/cluster_events.h"
#include "harness/core/timeline/cluster_state.h"
#include "harness/core/timeline/command_phrases.h"
#include "harness/core/timeline/coordinator_events.h"
#include "harness/core/timeline/delivery_lines.h"
#include "harness/core/timeline/pulsar_events.h"
#include "harness/core/timeline/request_events.h"
#include "harness/core/timeline/schema_events.h"
#include "harness/core/timeline/topic_events.h"
#include "sim/cluster/commands/command.h"
#include "sim/kernel/hash.h"

namespace wt::harness {

using cluster::commands::has_trait;
using cluster::commands::Trait;

namespace {

std::string skipped_text(DurationNs duration_ns) {
  const std::int64_t ms = duration_ns / kMillisecond_ns;
  if (ms % 1000 == 0) return absl::StrCat(ms / 1000, " s");
  return ms < 10'000 ? absl::StrCat(ms, " ms") : seconds_text(duration_ns) + " s";
}

// Its message and its records may have drawn names in them.
void set_key_of_outcome(TimelineEvent* event, const cluster::json::object& response) {
  if (event == nullptr) return;
  event->key.result = hash_text(absl::StrCat(
      json_access::text_at(json_access::member(response, "error"), "code"), " ",
      json_access::number_at(response, "base_offset", -1), " ", json_access::number_at(response, "entry", -1),
      " ", json_access::items(json_access::member(response, "records")).size()));
}

}  // namespace

struct Timeline::Writers {
  Writers(cluster::Cluster& cluster, EventList& events, const TimelineOptions& options)
      : requests(cluster, events, options.in_full),
        commands(cluster, events, options.in_full),
        servers(cluster, events, options.faults_only),
        coordinators(cluster, events),
        topics(cluster.kernel(), events),
        schemas(cluster.kernel(), events),
        faults_only(options.faults_only) {}

  // The requests come first, so that one that a rule strikes is listed before the hit.
  void attach(Observers& all, bool with_requests) {
    const auto add = [&](auto&... writers) { (observations.emplace_back(all, writers), ...); };
    observations.clear();
    if (with_requests) add(requests, commands);
    add(servers, schemas);
    if (!faults_only) add(coordinators, topics);
  }

  timeline::RequestEvents requests;
  timeline::PulsarEvents commands;
  timeline::ClusterEvents servers;
  timeline::CoordinatorEvents coordinators;
  timeline::TopicEvents topics;
  timeline::SchemaEvents schemas;
  bool faults_only;
  std::deque<Observation> observations;
};

Timeline::Timeline(cluster::Cluster& cluster, const TimelineOptions& options)
    : cluster_(cluster),
      events_(cluster.kernel(), options.most_events),
      diagnosis_(options.faults_only ? nullptr : std::make_unique<diagnosis::Diagnosis>(cluster)),
      writers_(std::make_unique<Writers>(cluster, events_, options)) {
  writers_->attach(cluster_.kernel().observers(), false);
  warning_observer_ = cluster_.kernel().warnings().observe([this](const Warning& warning) {
    events_.add(TimelineEvent::Kind::warning, "warning", warning.message).means("", warning.name);
  });
  if (options.requests) follow_requests();
}

Timeline::Timeline(SimulatedCluster& simulated, const TimelineOptions& options)
    : Timeline(simulated.cluster(), options) {
  simulated_ = &simulated;
  simulated.on_execute([this](std::string_view request) { on_execute(request); });
  simulated.on_executed([this](std::string_view response) { on_executed(response); });
}

Timeline::~Timeline() {
  cluster_.kernel().warnings().forget(warning_observer_);
  if (simulated_ == nullptr) return;
  simulated_->on_execute(nullptr);
  simulated_->on_executed(nullptr);
}

void Timeline::follow_requests() {
  follows_requests_ = true;
  writers_->servers.leave_out_requests();
  writers_->coordinators.leave_out_requests();
  writers_->attach(cluster_.kernel().observers(), true);
  if (diagnosis_) diagnosis_->follow_newcomers();
}

void Timeline::give_up_lost() {
  complete_commands();
  writers_->requests.give_up_lost();
  writers_->commands.give_up_lost();
}

void Timeline::name_rule(RuleId rule, std::string_view name) {
  writers_->servers.name_rule(rule, name);
}

cluster::json::array Timeline::cut_links() const {
  return writers_->servers.cut_links();
}

std::uint64_t Timeline::add_command(const cluster::json::object& call) {
  const CommandPhrase phrase = describe_command(call);
  std::string gist = json_access::text_at(call, "do");
  for (const char* const field : {"partition", "offset", "count"})
    absl::StrAppend(&gist, " ", json_access::number_at(call, field));
  return events_.add(TimelineEvent::Kind::call, phrase.who, phrase.what).means(gist, phrase.what).id;
}

void Timeline::set_outcome(std::uint64_t event, std::string_view outcome, bool failed) {
  TimelineEvent* const listed = events_.change(event);
  if (listed == nullptr) return;
  listed->result = printable(outcome);
  listed->failed = failed;
}

Timeline::Advance Timeline::add_advance(DurationNs by_ns) {
  if (is_healing_) return {};
  TimelineEvent& event = events_.add(TimelineEvent::Kind::time, "clock", "skips " + skipped_text(by_ns));
  event.rare = by_ns >= kMinute_ns;
  return {event.id, event.time_ns, by_ns};
}

void Timeline::end_advance(const Advance& advance) {
  if (advance.event == 0) return;
  const TimeNs now_ns = cluster_.kernel().now();
  const TimeNs began_ns = std::max(advance.asked_ns, std::exchange(advance_end_ns_, now_ns));
  if (now_ns - began_ns >= advance.by_ns) return;
  const std::string passed = skipped_text(now_ns - began_ns);
  if (TimelineEvent* const event = events_.change(advance.event)) {
    event->what = "skips " + passed;
    event->means(event->what).rare = true;
  }
  // The first event may have been printed or dropped by now.
  const std::string what = "is stopped after " + passed + " of " + skipped_text(advance.by_ns);
  events_.add(TimelineEvent::Kind::time, "clock", what).rare = true;
}

void Timeline::add_skipped_time(std::int64_t skipped_ms) {
  TimelineEvent* event = skip_event_ == events_.last_notable() ? events_.change(skip_event_) : nullptr;
  if (event == nullptr) {
    event = &events_.add(TimelineEvent::Kind::time, "clock", "");
    skip_event_ = event->id;
    skipped_ns_ = 0;
  }
  skipped_ns_ = saturating_add(skipped_ns_, from_ms(skipped_ms));
  event->what = "skips " + std::to_string(skipped_ns_ / kSecond_ns) + " s of idle time";
}

void Timeline::take_note(std::string_view note) {
  client_leaves_ = note == kClientLeavesNote;
  if (client_leaves_ || note.starts_with(kFaultsNoteStart)) return;
  is_healing_ = note == kHealBeginsNote;
  if (is_healing_) events_.add(TimelineEvent::Kind::call, kTestActor, "heal the cluster");
}

// The event is added first, so that it stands before everything that the command causes.
void Timeline::on_execute(std::string_view request) {
  complete_commands();
  if (const std::optional<std::int64_t> skipped_ms = skipped_ms_in(request))
    return add_skipped_time(*skipped_ms);
  if (is_campaign_note(request)) return take_note(request);
  if (const std::optional<BrokerLag> lag = BrokerLag::in_call(request)) {
    const std::string who = lag->work.broker < 0 ? "brokers" : "broker " + std::to_string(lag->work.broker);
    const std::string effect = lag->work.broker < 0 ? lag->effect() : "gets no metadata";
    events_.add(TimelineEvent::Kind::broker, who, effect + " for " + seconds_text(lag->lag_ns) + " s");
    return;
  }
  diagnosis_reuses_ = delivery_reuses_ = 0;
  command_ = cluster::parse_object(request).value_or(cluster::json::object());
  if (std::exchange(client_leaves_, false) || (is_healing_ && !command_.contains("client"))) command_.clear();
  cluster::Fields fields(command_);
  const std::string name = fields.text("do", "");
  // Some commands change nothing, and of topics the controller's event says more.
  const bool is_quiet = name.empty() || has_trait(name, Trait::only_reads) ||
                        has_trait(name, Trait::changes_topics) ||
                        (name == "load" && fields.flag("more", false));
  if (name == "load") {
    for (const char* const bulk : {"data", "data_base64", "transfer"}) command_.erase(bulk);
  }
  command_event_ = is_quiet ? 0 : add_command(command_);
}

void Timeline::on_executed(std::string_view response) {
  const cluster::json::object command = std::exchange(command_, {});
  const bool failed = response.starts_with(R"({"error")");
  if (cluster_.controls().requests.on() && !follows_requests_) follow_requests();
  if (failed && command_event_ == 0 && command.contains("do")) command_event_ = add_command(command);
  if (command_event_ == 0) return;
  if (!failed && has_trait(cluster::Fields(command).text("do", ""), Trait::resets)) {
    if (diagnosis_) diagnosis_->forget();
    if (TimelineEvent* const event = events_.change(command_event_)) event->resets = true;
  }
  // A response that is too long to be parsed here has too much in it for a line of the timeline.
  const StatusOr<cluster::json::object> fields = cluster::parse_object(response);
  if (!fields.ok()) return;
  set_outcome(command_event_, describe_outcome(*fields), failed);
  set_key_of_outcome(events_.change(command_event_), *fields);
  constexpr std::size_t kMostPending = 1000;
  if (fields->contains("pending"))
    pending_events_[json_access::number_at<std::uint64_t>(*fields, "pending")] = command_event_;
  if (pending_events_.size() > kMostPending) pending_events_.erase(pending_events_.begin());
}

void Timeline::complete_commands() {
  std::erase_if(pending_events_, [this](const auto& pending) {
    if (!simulated_->answered(pending.first)) return false;
    const StatusOr<cluster::json::object> fields = cluster::parse_object(
        simulated_->query(absl::StrCat(R"({"get":"operation","id":)", pending.first, "}")));
    // The cluster keeps only its latest responses.
    if (fields.ok() && json_access::text_at(json_access::member(*fields, "error"), "code") != "not_found") {
      set_outcome(pending.second, describe_outcome(*fields), fields->contains("error"));
      set_key_of_outcome(events_.change(pending.second), *fields);
    }
    return true;
  });
}

void Timeline::note_failed_wait(const cluster::json::object& query) {
  if (diagnosis_) diagnosis_->note_failed_wait(query);
}

std::vector<diagnosis::Trouble> Timeline::diagnose(const diagnosis::Patience& patience,
                                                   const diagnosis::Conditions& usual) {
  return diagnosis_ ? abridged_troubles(diagnosis_->examine(patience, usual))
                    : std::vector<diagnosis::Trouble>();
}

std::vector<diagnosis::Trouble> Timeline::all_troubles(const diagnosis::Patience& patience) {
  return diagnosis_ ? diagnosis_->examine(patience) : std::vector<diagnosis::Trouble>();
}

// A page asks several times a second. Calls are counted as well as time, because the clock may be frozen.
const cluster::json::array& Timeline::live_diagnosis() {
  constexpr std::int64_t kLargeCluster_partitions = 500;
  constexpr int kMostReuses = 9;
  constexpr DurationNs kLongestReuse_ns = 4 * kSecond_ns;
  if (diagnosis_reuses_-- > 0 && cluster_.kernel().now() - diagnosed_ns_ < kLongestReuse_ns)
    return live_diagnosis_;
  std::int64_t partitions = 0;
  if (const controller::ImagePtr image = cluster_.image())
    image->for_each_topic(
        [&](const controller::TopicState& topic) { partitions += topic.partition_count(); });
  diagnosis_reuses_ = partitions >= kLargeCluster_partitions ? kMostReuses : 0;
  diagnosed_ns_ = cluster_.kernel().now();
  return live_diagnosis_ = describe_troubles(diagnose(diagnosis::kWhileRunning));
}

// The search for a split key unpacks records, which not every look of a page should cause.
const std::vector<std::string>& Timeline::live_deliveries() {
  constexpr int kMostReuses = 3;
  if (delivery_reuses_-- > 0) return live_deliveries_;
  delivery_reuses_ = kMostReuses;
  return live_deliveries_ = delivery_lines(cluster_);
}

std::string Timeline::failure_summary() {
  return diagnosis_text(diagnose(diagnosis::kAtTheEnd)) + deliveries_text(delivery_lines(cluster_));
}

std::string Timeline::failure_text() {
  constexpr std::size_t kMostLines = 300;
  constexpr std::size_t kMostEarlierLines = 30;
  give_up_lost();
  const std::deque<TimelineEvent>& all = events_.all();
  FoldedRequests folded;
  std::deque<const TimelineEvent*> listed;
  std::size_t first = all.size();
  for (; first > 0 && listed.size() < kMostLines; --first) {
    if (!folded.take(all[first - 1])) listed.push_front(&all[first - 1]);
  }
  std::string out = failure_summary() + "what happened, in seconds since the cluster began:\n";
  const std::uint64_t earlier = first + events_.dropped();
  const std::vector<const TimelineEvent*> important =
      events_.important_before(earlier + 1, kMostEarlierLines);
  if (earlier > 0)
    out += "  … " + std::to_string(earlier) +
           (important.empty() ? " earlier lines\n" : " earlier lines, among them:\n");
  for (const TimelineEvent* const event : important) out += to_text(*event, cluster_.kernel().epoch()) + "\n";
  if (!important.empty()) out += "  …\n";
  for (const TimelineEvent* const event : listed) out += to_text(*event, cluster_.kernel().epoch()) + "\n";
  out += folded.line();
  if (!follows_requests_) out += "  requests are not listed; POST /v1/requests turns that on\n";
  return out + state_text(cluster_);
}

}  // namespace wt::harness
