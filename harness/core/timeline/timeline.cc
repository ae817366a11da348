#include "harness/core/timeline/timeline.h"

#include <array>
#include <deque>
#include <utility>

#include "absl/strings/str_cat.h"
#include "harness/core/journal/json_access.h"
#include "harness/core/simulation/broker_lag.h"
#include "harness/core/timeline/client_troubles.h"
#include "harness/core/timeline/cluster_events.h"
#include "harness/core/timeline/cluster_state.h"
#include "harness/core/timeline/command_phrases.h"
#include "harness/core/timeline/coordinator_events.h"
#include "harness/core/timeline/cut_links.h"
#include "harness/core/timeline/diagnosis.h"
#include "harness/core/timeline/incident_events.h"
#include "harness/core/timeline/pulsar_events.h"
#include "harness/core/timeline/request_events.h"
#include "harness/core/timeline/schema_events.h"
#include "harness/core/timeline/text.h"
#include "sim/cluster/replication.h"
#include "sim/cluster/topic_names.h"
#include "sim/controller/names.h"

namespace wt::harness {

// Hands what the simulation traces to the writers of the different subjects.
class Timeline::Observer final : public TraceObserver {
 public:
  Observer(cluster::Cluster& cluster, EventList& events, const TimelineOptions& options)
      : servers(cluster, events, history, options.faults_only),
        requests(cluster, events, history, options.in_full),
        pulsar(cluster, events, options.in_full),
        incidents(cluster.kernel(), events, history),
        clients(cluster, events, history),
        coordinators_(cluster, events, history),
        kernel_(cluster.kernel()),
        events_(events),
        faults_only_(options.faults_only) {
    history.links_hold_back = !cluster.options().link_latency.is_zero();
    if (options.requests || !faults_only_) {
      observations_.emplace_back(cluster.kernel(), requests);
      observations_.emplace_back(cluster.kernel(), pulsar);
    }
    if (faults_only_) return;
    observations_.emplace_back(cluster.kernel(), servers);
    clients.attach(observations_);
  }

  void on_text(std::uint64_t hash, std::string_view text) override { texts_.add(hash, text); }
  void on_record(const TraceRecord& record) override {
    const LabelInfo*& ignored = ignored_[record.label->hash % ignored_.size()];
    if (ignored != record.label && !write(record)) ignored = record.label;
    texts_.clear();
  }

  TroubleHistory history;
  ClusterEvents servers;
  RequestEvents requests;
  PulsarEvents pulsar;
  IncidentEvents incidents;
  ClientTroubles clients;
  CutLinks links;

 private:
  // Returns whether any writer knows the record's label.
  bool write(const TraceRecord& record) {
    if (record.label->hash == ("kafka.request"_label).hash()) {
      remembered(history.heard_ns, record.a) = record.time_ns;
      return !faults_only_;
    }
    bool is_known = servers.on_record(record);
    if (!faults_only_) is_known |= links.on_record(record);
    if (!faults_only_) is_known |= coordinators_.on_record(record, texts_);
    if (!faults_only_) is_known |= add_pulsar_event(kernel_, record, texts_, events_);
    if (!faults_only_) is_known |= incidents.on_record(record, texts_);
    if (!faults_only_) is_known |= clients.on_record(record, texts_);
    // Successes matter only while a refusal waits for one, so a healthy produce is not slowed down.
    if (record.label->hash == ("refusal"_label).hash()) ignored_ = {};
    is_known |= add_schema_event(kernel_, record, texts_, events_);
    return is_known;
  }

  CoordinatorEvents coordinators_;
  const Kernel& kernel_;
  EventList& events_;
  bool faults_only_;
  TracedTexts texts_;
  // Recent labels that no writer knows, by their hash. A produce traces about ten such records.
  std::array<const LabelInfo*, 256> ignored_{};
  std::deque<Observation> observations_;
};

Timeline::Timeline(cluster::Cluster& cluster, const TimelineOptions& options)
    : cluster_(cluster),
      events_(cluster.kernel(), options.most_events),
      observer_(std::make_unique<Observer>(cluster, events_, options)) {
  cluster_.kernel().trace().observe(observer_.get());
  warning_observer_ = cluster_.kernel().warnings().observe([this](const Warning& warning) {
    events_.add(TimelineEvent::Kind::warning, "warning", warning.message);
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
  cluster_.kernel().trace().unobserve(observer_.get());
  cluster_.kernel().warnings().forget(warning_observer_);
  if (cluster_.controls().watcher == &observer_->requests) cluster_.controls().watcher = nullptr;
  if (cluster_.pulsar_watcher() == &observer_->pulsar) cluster_.pulsar_watcher() = nullptr;
  if (simulated_ == nullptr) return;
  simulated_->on_execute(nullptr);
  simulated_->on_executed(nullptr);
}

void Timeline::follow_requests() {
  follows_requests_ = true;
  observer_->servers.leave_out_requests();
  observer_->incidents.leave_out_requests();
  cluster_.controls().watcher = &observer_->requests;
  cluster_.pulsar_watcher() = &observer_->pulsar;
}

void Timeline::give_up_lost() {
  complete_commands();
  observer_->requests.give_up_lost();
  observer_->pulsar.give_up_lost();
}

void Timeline::name_rule(RuleId rule, std::string_view name) {
  observer_->servers.name_rule(rule, name);
}

std::uint64_t Timeline::leader_changes() const noexcept {
  return observer_->servers.leader_changes();
}

cluster::json::array Timeline::cut_links() const {
  return observer_->links.describe(cluster_.links());
}

std::uint64_t Timeline::add_command(const cluster::json::object& call) {
  const CommandPhrase phrase = describe_command(call);
  return events_.add(TimelineEvent::Kind::call, phrase.who, phrase.what).id;
}

void Timeline::set_outcome(std::uint64_t event, std::string_view outcome, bool failed) {
  TimelineEvent* const listed = events_.change(event);
  if (listed == nullptr) return;
  listed->result = printable(outcome);
  listed->failed = failed;
}

void Timeline::add_advance(DurationNs by_ns) {
  if (is_healing_) return;
  const std::int64_t ms = by_ns / kMillisecond_ns;
  events_.add(TimelineEvent::Kind::time, "clock",
              "skips " + (ms % 1000 == 0 ? std::to_string(ms / 1000) + " s" : std::to_string(ms) + " ms"));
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
  if (client_leaves_) return;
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
  diagnosis_reuses_ = 0;
  command_ = cluster::parse_object(request).value_or(cluster::json::object());
  if (std::exchange(client_leaves_, false) || (is_healing_ && !command_.contains("client"))) command_.clear();
  cluster::Fields fields(command_);
  const std::string name = fields.text("do", "");
  // Some commands change nothing, and of topics the controller's event says more.
  const bool is_quiet = name.empty() || name == "track_requests" || name == "clear_requests" ||
                        name == "read_records" || name == "create_topic" || name == "delete_topic" ||
                        name == "dump" || (name == "load" && fields.flag("more", false));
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
  if (!failed && cluster::Fields(command).text("do", "") == "reset") forget_troubles();
  // A response that is too long to be parsed here has too much in it for a line of the timeline.
  const StatusOr<cluster::json::object> fields = cluster::parse_object(response);
  if (!fields.ok()) return;
  set_outcome(command_event_, describe_outcome(*fields), failed);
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
    if (fields.ok() && json_access::text_at(json_access::member(*fields, "error"), "code") != "not_found")
      set_outcome(pending.second, describe_outcome(*fields), fields->contains("error"));
    return true;
  });
}

void Timeline::forget_troubles() {
  TroubleHistory& history = observer_->history = {};
  history.reset_ns = cluster_.kernel().now();
  history.links_hold_back = !cluster_.options().link_latency.is_zero();
  observer_->clients.forget();
  if (const cluster::Replication* const replication = cluster_.replication())
    history.first_loss = replication->oracle().dropped_losses() + std::ssize(replication->oracle().losses());
}

void Timeline::note_failed_wait(const cluster::json::object& query) {
  constexpr std::size_t kMostAwaited = 1000;
  cluster::Fields fields(query);
  TroubleHistory& history = observer_->history;
  if (history.awaited_groups.size() + history.awaited_subscriptions.size() >= kMostAwaited) return;
  if (query.contains("group")) history.awaited_groups.insert(fields.text("group"));
  if (query.contains("subscription"))
    history.awaited_subscriptions.emplace(
        controller::kafka_topic_name(cluster::resolve_topic(cluster_, fields.text("topic", ""))),
        fields.text("subscription"));
}

std::vector<Trouble> Timeline::diagnose(const Patience& patience) {
  return abridged_troubles(all_troubles(patience));
}

std::vector<Trouble> Timeline::all_troubles(const Patience& patience) {
  return harness::diagnose(cluster_, observer_->history, observer_->clients, patience);
}

// A page asks several times a second. Calls are counted as well as time, because the clock may be frozen.
const cluster::json::array& Timeline::live_diagnosis() {
  constexpr std::int64_t kLargeCluster_partitions = 500;
  constexpr int kMostReuses = 9;
  constexpr DurationNs kLongestReuse_ns = 4 * kSecond_ns;
  if (diagnosis_reuses_-- > 0 && cluster_.kernel().now() - diagnosed_ns_ < kLongestReuse_ns)
    return diagnosis_;
  std::int64_t partitions = 0;
  if (const controller::ImagePtr image = cluster_.image())
    image->for_each_topic(
        [&](const controller::TopicState& topic) { partitions += topic.partition_count(); });
  diagnosis_reuses_ = partitions >= kLargeCluster_partitions ? kMostReuses : 0;
  diagnosed_ns_ = cluster_.kernel().now();
  return diagnosis_ = describe_troubles(diagnose(kWhileRunning));
}

std::string Timeline::failure_text() {
  constexpr std::size_t kMostLines = 300;
  constexpr std::size_t kMostEarlierLines = 30;
  give_up_lost();
  const std::deque<TimelineEvent>& all = events_.all();
  const std::size_t first = all.size() > kMostLines ? all.size() - kMostLines : 0;
  std::string out =
      diagnosis_text(diagnose(kAtTheEnd)) + "what happened, in seconds since the cluster began:\n";
  const std::uint64_t earlier = first + events_.dropped();
  const std::vector<const TimelineEvent*> important =
      events_.important_before(earlier + 1, kMostEarlierLines);
  if (earlier > 0)
    out += "  … " + std::to_string(earlier) +
           (important.empty() ? " earlier lines\n" : " earlier lines, among them:\n");
  for (const TimelineEvent* const event : important) out += to_text(*event, cluster_.kernel().epoch()) + "\n";
  if (!important.empty()) out += "  …\n";
  for (std::size_t i = first; i < all.size(); ++i) out += to_text(all[i], cluster_.kernel().epoch()) + "\n";
  if (!follows_requests_) out += "  requests are not listed; POST /v1/requests turns that on\n";
  return out + state_text(cluster_);
}

}  // namespace wt::harness
