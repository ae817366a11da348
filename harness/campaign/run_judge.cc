#include "harness/campaign/run_judge.h"

#include <algorithm>
#include <array>
#include <iterator>
#include <utility>

#include "harness/campaign/run_tally.h"
#include "harness/check/judge/damage_watch.h"
#include "harness/core/journal/json_access.h"
#include "harness/core/simulation/campaign_notes.h"
#include "harness/core/timeline/text.h"
#include "sim/cluster/topic_names.h"
#include "sim/controller/names.h"

namespace wavetank {
inline namespace v1 {
namespace sim {
namespace {

namespace fields = wt::harness::json_access;
namespace scenario = wt::harness::scenario;

// It outlasts the sessions and transactions of simulated clients, and the default ones of real clients.
constexpr wt::DurationNs kJudgePatience_ns = 2 * wt::kMinute_ns;
// With these, a broker forgets producers early or takes records outside their transaction.
constexpr std::array kUnsafeConfigs = {"producer.id.expiration.ms",
                                       "transaction.partition.verification.enable"};

// The command stores any other JSON value in a spelling of its own.
bool has_plain_records(const wt::cluster::json::object& call) {
  const auto is_plain = [](const wt::cluster::json::value& part) {
    return part.is_string() || part.is_null();
  };
  const wt::cluster::json::value& records = fields::member(call, "records");
  return records.is_array() && std::ranges::all_of(records.get_array(), [&](const auto& record) {
           return record.is_object() &&
                  std::ranges::all_of(
                      std::array{"key", "value", "key_json", "value_json"},
                      [&](const char* name) { return is_plain(fields::member(record, name)); });
         });
}

}  // namespace

RunJudge::RunJudge(wt::harness::Session& session, wt::clients::History& history)
    : session_(session),
      cluster_(session.simulated().cluster()),
      history_(history),
      witness_(cluster_, history),
      deletions_(cluster_, history) {
  session.simulated().on_execute([this](std::string_view request) { see(request); });
  session.simulated().on_executed([this](std::string_view response) { see_response(response); });
  has_unsafe_configs_ = std::ranges::any_of(
      kUnsafeConfigs, [this](const char* name) { return cluster_.options().static_configs.contains(name); });
}

void RunJudge::stop_watching() {
  session_.simulated().on_execute(nullptr);
  session_.simulated().on_executed(nullptr);
}

void RunJudge::see(std::string_view request) {
  take_responses();
  current_.reset();
  wt::StatusOr<wt::cluster::json::object> call = wt::cluster::parse_object(request);
  if (!call.ok() || !call->contains("do")) return;
  *call = wt::cluster::with_resolved_topics(cluster_, *call);
  if (call->at("do") == "write_records" && !has_plain_records(*call)) return note_strangers();
  note_permission(*call);
  witness_.look(cluster_);
  if (call->at("do") == "request") scenario::add_topics_changed_by(*call, raw_topics_);
  if (call->at("do") == "delete_topic") {
    const std::string topic = wt::controller::kafka_topic_name(fields::text_at(*call, "name"));
    if (!raw_topics_.contains(topic)) deletions_.check(topic, witness_.known());
  }
  witness_.see(*call, cluster_);
  // A client writes its results into the history itself.
  if (!call->contains("client") && call->at("do") != "read_records")
    current_ = Call{*std::move(call), ++history_.last};
}

void RunJudge::see_response(std::string_view response) {
  std::optional<Call> call = std::exchange(current_, std::nullopt);
  if (!call) return;
  const wt::cluster::json::object answer = wt::cluster::parse_answer(response);
  if (!answer.contains("pending")) return witness_.see_result(call->request, call->begun, &answer, cluster_);
  call->operation = fields::number_at<std::uint64_t>(answer, "pending");
  pending_.push_back(*std::move(call));
}

void RunJudge::take_responses() {
  std::erase_if(pending_, [this](const Call& call) {
    if (!session_.simulated().answered(call.operation)) return false;
    const wt::cluster::json::object answer = wt::cluster::parse_answer(
        session_.simulated().query(absl::StrCat(R"({"get":"operation","id":)", call.operation, "}")));
    witness_.see_result(call.request, call.begun, &answer, cluster_);
    return true;
  });
}

void RunJudge::note_permission(const wt::cluster::json::object& call) {
  const std::string word = fields::text_at(call, "do");
  const std::string method = fields::text_at(call, "method");
  // Except for those about schemas, such requests can remove messages or move subscriptions.
  const bool administers = word == "pulsar_admin_request" && !method.empty() && method != "GET" &&
                           !fields::text_at(call, "path").starts_with("/admin/v2/schemas/") &&
                           !fields::text_at(call, "path").ends_with("CompatibilityStrategy");
  if (word == "load" || administers) note_strangers();
  if (administers) is_administered_ = true;
  if (administers && method == "DELETE") has_admin_deletions_ = true;
  if (word == "damage")
    damaged_topics_.insert(wt::controller::kafka_topic_name(fields::text_at(call, "topic")));
  const std::string action = fields::text_at(call, "action");
  if (word == "clog" || word == "set_latency" || word == "pause_broker" || action == "delay" ||
      action == "hold" || action == "pause" || call.contains("steps"))
    has_late_requests_ = true;
  for (const char* const name : kUnsafeConfigs) {
    if (fields::Members(fields::member(call, "configs")).find(name) != nullptr) has_unsafe_configs_ = true;
  }
}

std::vector<scenario::Waiver> RunJudge::waivers() const {
  std::vector<scenario::Waiver> all;
  all.reserve(damaged_topics_.size());
  for (const std::string& topic : damaged_topics_) {
    all.push_back(scenario::waiver_for_destruction("the function has damaged " + topic,
                                                   wt::controller::is_internal_topic(topic) ? "" : topic));
  }
  if (scenario::wiped_bookies(cluster_) >= cluster_.options().ack_quorum)
    all.push_back(scenario::waiver_for_destruction("a whole ack quorum of bookies has lost its data"));
  if (has_admin_deletions_)
    all.push_back(
        scenario::waiver_for_destruction("the function has deleted something through Pulsar's admin API"));
  const std::string of_transactions = "lost torn aborted-read early-read offset";
  if (has_unsafe_configs_)
    all.push_back({"a broker config weakens the checks of producers", of_transactions + " duplicate"});
  if (has_late_requests_ &&
      std::ranges::any_of(history_.epochs, [](const auto& one) { return !one.second.is_version_2; }))
    all.push_back(
        {"before transaction version 2, a late request can join the next transaction", of_transactions});
  return all;
}

bool RunJudge::has_records() const {
  const auto is_done = [](const auto& write) { return write.fate == wt::clients::Fate::done; };
  const auto is_sent = [this](const auto& write) {
    return history_.clients[write.client].name != "write_records";
  };
  // Seeded input must not hide that every send has failed.
  if (!has_strangers_ && std::ranges::any_of(history_.writes, is_sent))
    return std::ranges::any_of(history_.writes,
                               [&](const auto& write) { return is_sent(write) && is_done(write); });
  bool found = std::ranges::any_of(history_.writes, is_done);
  const wt::controller::ImagePtr image = cluster_.image();
  if (found || image == nullptr) return found;
  image->for_each_topic([&](const wt::controller::TopicState& topic) {
    for (std::int32_t i = 0; !wt::controller::is_internal_topic(topic.name) && i < topic.partition_count();
         ++i) {
      const auto view = cluster_.partition(topic.name, i);
      found = found || (view && view->leo > 0);
    }
  });
  return found;
}

scenario::Judgement RunJudge::read_and_judge() {
  if (wt::cluster::uses_sasl(cluster_.options().security.protocol)) {
    scenario::Judgement refusal;
    refusal.check = "liveness.reader";
    refusal.stuck = "the cluster demands SASL, and simulated clients do not log in";
    return refusal;
  }
  scenario::Outsiders outsiders;
  if (has_strangers_) outsiders.done = [] { return true; };
  scenario::SocketStage stage(session_, std::move(outsiders));
  scenario::JudgeOptions options;
  options.patience_ns = kJudgePatience_ns;
  options.allows_zombie = options.ends_run = true;
  options.subscribes = cluster_.options().pulsar && !has_strangers_;
  options.wants_exactly_once = wants_exactly_once_;
  options.waivers = waivers();
  stage.execute(wt::cluster::parse_answer(wt::harness::kHealBeginsNote));
  return scenario::judge(stage, history_, witness_, options);
}

void RunJudge::judge_deleted_topics(scenario::Judgement& judgement) {
  for (const std::string& topic : witness_.known().deleted) {
    const bool is_raw = raw_topics_.contains(topic);
    if (!is_raw) deletions_.check(topic, witness_.known());
    if (!is_raw && !deletions_.unread().contains(topic)) continue;
    judgement.notes.insert(absl::StrCat(std::string(kUnjudgedNote), "expect_exactly_once() does not cover '",
                                        topic,
                                        is_raw ? "', which a raw request has changed."
                                               : "', which was deleted while its log could not be read."));
  }
  std::ranges::copy(deletions_.anomalies(), std::back_inserter(judgement.anomalies));
}

void RunJudge::judge(wt::harness::search::Played& played) {
  take_responses();
  stop_watching();
  for (const Call& call : pending_) witness_.see_result(call.request, call.begun, nullptr, cluster_);
  witness_.look(cluster_);
  scenario::Judgement judgement = read_and_judge();
  if (wants_exactly_once_) judge_deleted_topics(judgement);
  if (is_administered_) played.remarks.notes.emplace(kAdministeredNote);
  if (!has_records()) played.remarks.notes.emplace(kNoRecordNote);
  const auto fail = [&played](const std::string& check, const std::string& what) {
    if (!played.failure.empty()) return;
    played.failure = check;
    played.failure_text = wt::harness::printable_lines(what);
  };
  for (const std::string& note : judgement.notes) played.remarks.notes.insert(wt::harness::printable(note));
  if (const auto& finding = cluster_.kernel().finding()) fail(finding->check, finding->message);
  for (const wt::clients::Anomaly& anomaly : judgement.anomalies)
    fail("history." + anomaly.kind, anomaly.what);
  if (judgement.of_storage) fail("storage." + judgement.of_storage->kind, judgement.of_storage->what);
  if (judgement.stuck.empty()) return;
  // A function may leave its cluster unreadable, for example by ACLs. Run::heal() is what demands a recovery.
  if (wants_exactly_once_) return fail(judgement.check, judgement.stuck);
  played.remarks.notes.insert(absl::StrCat(
      std::string(kUnjudgedNote), judgement.stuck.substr(0, judgement.stuck.find("virtual time") - 2), "."));
}

}  // namespace sim
}  // namespace v1
}  // namespace wavetank
