#include "harness/core/runner/core_backend.h"

#include <deque>
#include <memory>
#include <optional>
#include <utility>

#include "absl/strings/str_cat.h"
#include "harness/core/control/routes.h"
#include "harness/core/runner/addresses.h"
#include "harness/core/runner/asked_options.h"
#include "harness/core/timeline/cluster_state.h"
#include "sim/cluster/json_fields.h"
#include "sim/formats/text/utf8.h"

namespace wt::harness {
namespace {

namespace json = cluster::json;

std::string clock_response(SessionCore& core, const Status& moved) {
  if (!moved.ok()) return error_answer_of(moved);
  json::object fields;
  fields["now_ms"] = to_ms(core.simulated().kernel().now());
  return cluster::ok_answer(fields);
}

bool has_gone(const ClientGone& client) {
  return client != nullptr && client->load();
}

bool fulfils(const FaultRules::RuleState& state, const RuleWait& wait) {
  return state.hits >= wait.hits && state.holding >= wait.holding;
}

std::string rule_response(SessionCore& core, const RuleWait& wait) {
  const std::optional<FaultRules::RuleState> state = core.simulated().cluster().rules().state(wait.rule);
  if (!state) return cluster::error_answer("not_found", absl::StrCat("There is no rule ", wait.rule, "."));
  core.simulated().cluster().rules().note_read(wait.rule);
  json::object fields;
  fields["hit"] = fulfils(*state, wait);
  fields["hits"] = state->hits;
  fields["holding"] = state->holding;
  if (!fulfils(*state, wait)) fields["report"] = core.waiting_report();
  return cluster::ok_answer(fields);
}

// The latest look of a wait for a state.
struct StateLook {
  json::object expected;
  json::object state;  // It is an error while the target does not exist.
  bool reached = false;
};

std::string awaited_state_text(SessionCore& core, const StateWait& wait, const json::object& state) {
  if (const json::value* const error = state.if_contains("error"))
    return std::string(cluster::view(error->at("message").as_string()));
  const json::object query = json::parse(wait.query).as_object();
  if (query.at("get") == "brokers") return "the brokers are " + json::serialize(state.at("brokers"));
  if (!query.contains("share_group")) return queried_state_text(core.simulated().cluster(), query);
  std::string text = "the share group has";
  for (const char* const name : {"members", "lag", "acquired", "available"}) {
    const json::value* const value = state.if_contains(name);
    absl::StrAppend(&text, " ", name, "=", value != nullptr ? json::serialize(*value) : "?");
  }
  return text;
}

std::string state_response(SessionCore& core, const StateWait& wait, const StateLook& look) {
  json::object fields = look.state.contains("error") ? json::object() : look.state;
  fields["reached"] = look.reached;
  if (!look.reached)
    fields["report"] =
        core.diagnosis() + as_utf8(awaited_state_text(core, wait, look.state) + "\n") + core.pending_work();
  return cluster::ok_answer(fields);
}

}  // namespace

CoreBackend::CoreBackend(SessionCore& core) : core_(core), timeline_(core.simulated()) {
  core_.set_diagnosis([this] { return timeline_.failure_summary(); });
}

CoreBackend::~CoreBackend() {
  core_.set_diagnosis(nullptr);
}

void CoreBackend::execute(std::string request, Callback<std::string> done) {
  core_.execute(std::move(request), kCallWait_ns, std::move(done));
}

void CoreBackend::query(std::string request, Callback<std::string> done) {
  core_.await_cluster(
      request, [&core = core_, request, done = std::move(done)] { done(core.simulated().query(request)); });
}

void CoreBackend::advance(DurationNs by_ns, bool silence_counts, Callback<std::string> done) {
  advance_listed(by_ns, silence_counts, [&core = core_, done = std::move(done)](const Status& moved) {
    done(clock_response(core, moved));
  });
}

void CoreBackend::advance_listed(DurationNs by_ns, bool silence_counts, Callback<Status> done) {
  const bool is_valid = by_ns >= 0 && by_ns <= kLongestJump_ns;
  const Timeline::Advance advance = is_valid ? timeline_.add_advance(by_ns) : Timeline::Advance();
  const std::weak_ptr<Timeline*> timeline = living_timeline_;
  core_.advance(by_ns, silence_counts, [timeline, advance, done = std::move(done)](const Status& moved) {
    if (const std::shared_ptr<Timeline*> living = timeline.lock()) (*living)->end_advance(advance);
    done(moved);
  });
}

std::string CoreBackend::end_advance() {
  return clock_response(core_, core_.end_advance());
}

void CoreBackend::wait_rule(const RuleWait& wait, Callback<std::string> done) {
  auto is_over = [&core = core_, wait] {
    const std::optional<FaultRules::RuleState> state = core.simulated().cluster().rules().state(wait.rule);
    return !state || fulfils(*state, wait) || has_gone(wait.client_gone);
  };
  core_.runner().watch(
      std::move(is_over), wait.timeout_ns,
      [&core = core_, wait, done = std::move(done)](const StatusOr<bool>& over) {
        done(over.ok() ? rule_response(core, wait) : error_answer_of(over.status()));
      },
      Failover::is_added);
}

void CoreBackend::wait_state(const StateWait& wait, Callback<std::string> done) {
  const auto look = std::make_shared<StateLook>();
  look->expected = json::parse(wait.expected).as_object();
  // Unlike a group or a topic, a broker cannot appear later.
  if (const json::value* const broker = look->expected.if_contains("brokers")) {
    const auto id = json::value_to<std::int32_t>(broker->at("id"));
    if (!core_.simulated().cluster().has_broker(id))
      return done(cluster::error_answer("not_found", cluster::commands::no_broker(id).message));
  }
  auto is_over = [&core = core_, wait, look] {
    look->state = json::parse(core.simulated().query(wait.query)).as_object();
    look->reached = !look->state.contains("error") && looks_like(look->state, look->expected);
    return look->reached || has_gone(wait.client_gone);
  };
  core_.runner().watch(
      std::move(is_over), wait.timeout_ns,
      [&core = core_, &timeline = timeline_, wait, look, done = std::move(done)](const StatusOr<bool>& over) {
        if (over.ok() && !look->reached) timeline.note_failed_wait(json::parse(wait.query).as_object());
        done(over.ok() ? state_response(core, wait, *look) : error_answer_of(over.status()));
      },
      Failover::is_added);
}

std::string CoreBackend::addresses() {
  return json::serialize(
      describe_addresses(core_.simulated(), core_.options().cluster, core_.runner().addresses()));
}

std::string CoreBackend::check_options(const std::vector<std::string>& arguments) {
  const Status fits = check_asked_options(core_.options(), core_.simulated().cluster(), arguments);
  return fits.ok() ? cluster::ok_answer(json::object()) : error_answer_of(fits);
}

std::string CoreBackend::flush_recording() {
  const RecordingOptions& recording = core_.options().recording;
  if (recording.where == RecordingOptions::Where::off)
    return cluster::error_answer("not_found", "This cluster is not recorded.");
  if (Status flushed = core_.flush_recording(); !flushed.ok()) return error_answer_of(flushed);
  json::object fields;
  fields["path"] = nullptr;
  if (recording.where == RecordingOptions::Where::file) fields["path"] = recording.path;
  return cluster::ok_answer(fields);
}

// --- the timeline ---

void CoreBackend::refresh_timeline() {
  if (!timeline_.follows_requests()) timeline_.follow_requests();
  timeline_.give_up_lost();
}

std::string CoreBackend::story() {
  std::string text = timeline_.failure_text();
  return text += core_.pending_work();
}

std::string CoreBackend::overview(std::uint64_t after) {
  constexpr std::size_t kMostEvents = 2000;
  json::object out = json::parse(core_.simulated().query(R"({"get":"overview"})")).as_object();
  refresh_timeline();
  out["clock"] = std::string(clock_mode_name(core_.options().clock));
  out["links"] = timeline_.cut_links();
  out["diagnosis"] = timeline_.live_diagnosis();
  const std::vector<std::string>& deliveries = timeline_.live_deliveries();
  out["deliveries"] = json::array(deliveries.begin(), deliveries.end());
  out["change"] = timeline_.events().last_change();
  out["events"] = describe_events(timeline_.events(), core_.simulated().kernel().epoch(), after, kMostEvents);
  return json::serialize(out);
}

std::string CoreBackend::new_lines(bool is_last) {
  constexpr DurationNs kResponseWait_ns = kSecond_ns;
  refresh_timeline();
  const Kernel& kernel = core_.simulated().kernel();
  const std::deque<TimelineEvent>& events = timeline_.events().all();
  const std::uint64_t dropped = timeline_.events().dropped();
  std::string lines;
  // The ids of events are consecutive.
  for (std::size_t i = last_returned_ <= dropped ? 0 : last_returned_ - dropped; i < events.size(); ++i) {
    const TimelineEvent& event = events[i];
    const bool is_open =
        event.kind == TimelineEvent::Kind::request && event.took_ns < 0 && event.result.empty();
    if (is_open && !is_last && kernel.now() - event.time_ns < kResponseWait_ns) break;
    if (!is_last && timeline_.is_growing(event)) break;
    last_returned_ = event.id;
    if (!event.routine) lines += to_text(event, kernel.epoch()) + "\n";
  }
  return as_utf8(std::move(lines));
}

}  // namespace wt::harness
