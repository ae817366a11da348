#include "harness/http/session_backend.h"

#include "harness/config/listener_ports.h"
#include "harness/control/routes.h"
#include "harness/explore/recording_checks.h"
#include "harness/timeline/cluster_state.h"
#include "sim/cluster/json_fields.h"
#include "sim/formats/text/utf8.h"

namespace wt::harness {
namespace {

std::string error_of(const Status& status) {
  const char* code = "stopped";
  if (status.code() == StatusCode::kInvalidArgument) code = "invalid_argument";
  if (status.code() == StatusCode::kFailedPrecondition) code = "finding";
  if (status.code() == StatusCode::kAborted) code = "interrupted";
  if (status.code() == StatusCode::kNotFound) code = "not_found";
  return cluster::error_answer(code, message_of(status));
}

}  // namespace

SessionBackend::SessionBackend(Session& session) : session_(session) {
  (void)session_.driver().call([this] { timeline_ = std::make_unique<Timeline>(session_.simulated()); });
}

SessionBackend::~SessionBackend() {
  // After the session's end nobody else is there.
  if (!session_.driver().call([this] { timeline_.reset(); }).ok()) timeline_.reset();
}

std::string SessionBackend::overview(std::uint64_t after) {
  constexpr std::size_t kMostEvents = 2000;
  const StatusOr<std::string> told = session_.driver().call([&]() -> std::string {
    cluster::json::object out =
        cluster::json::parse(session_.simulated().query(R"({"get":"overview"})")).as_object();
    if (timeline_ == nullptr) return cluster::json::serialize(out);
    if (!timeline_->follows_requests()) timeline_->follow_requests();
    timeline_->give_up_lost();
    out["clock"] = std::string(clock_mode_name(session_.options().clock));
    out["change"] = timeline_->events().last_change();
    out["events"] =
        describe_events(timeline_->events(), session_.simulated().kernel().epoch(), after, kMostEvents);
    return cluster::json::serialize(out);
  });
  return told.ok() ? *told : error_of(told.status());
}

std::string SessionBackend::addresses() {
  return cluster::json::serialize(describe_addresses(session_));
}

std::string SessionBackend::story() {
  if (timeline_ == nullptr) return "The session has ended.\n";
  const StatusOr<std::string> text = session_.driver().call([this] { return timeline_->failure_text(); });
  return text.ok() ? *text + session_.waiting_report() + explore::warnings_paragraph(session_)
                   : std::string(message_of(text.status())) + "\n";
}

void SessionBackend::follow(const std::function<void(std::string)>& told) {
  if (timeline_ == nullptr) return;
  if (!session_.driver().post([this, told] { told(new_lines(false)); })) told(new_lines(true));
}

std::string SessionBackend::new_lines(bool all) {
  constexpr DurationNs kPatience_ns = kSecond_ns;  // with a request that has no answer yet
  if (!timeline_->follows_requests()) timeline_->follow_requests();
  timeline_->give_up_lost();
  const Kernel& kernel = session_.simulated().kernel();
  const std::deque<TimelineEvent>& events = timeline_->events().all();
  std::string lines;
  // Ids follow one another.
  const std::uint64_t known =
      followed_ <= timeline_->events().dropped() ? 0 : followed_ - timeline_->events().dropped();
  for (std::size_t i = known; i < events.size(); ++i) {
    const TimelineEvent& event = events[i];
    const bool waits =
        event.kind == TimelineEvent::Kind::request && event.took_ns < 0 && event.result.empty();
    if (waits && !all && kernel.now() - event.time_ns < kPatience_ns) break;
    followed_ = event.id;
    if (!event.routine) lines += to_text(event, kernel.epoch()) + "\n";
  }
  return as_utf8(std::move(lines));
}

void SessionBackend::follow_requests() {
  if (timeline_ != nullptr) (void)session_.driver().call([this] { timeline_->follow_requests(); });
}

void SessionBackend::announce_advance(DurationNs by_ns) {
  session_.driver().post([this, by_ns] {
    if (timeline_ != nullptr) timeline_->add_advance(by_ns);
  });
}

std::string SessionBackend::advance(DurationNs by_ns, bool silence_counts) {
  announce_advance(by_ns);
  return moved_clock(session_.advance(by_ns, silence_counts));
}

std::string SessionBackend::end_advance() {
  return moved_clock(session_.end_advance());
}

std::string SessionBackend::moved_clock(const Status& status) {
  if (!status.ok()) return error_of(status);
  cluster::json::object fields;
  fields["now_ms"] = to_ms(session_.now());
  return cluster::ok_answer(fields);
}

namespace {

bool fulfils(const FaultRules::RuleState& state, const RuleWait& wait) {
  return state.hits >= wait.hits && state.holding >= wait.holding;
}

}  // namespace

void SessionBackend::wait_rule(const RuleWait& wait, std::function<void(std::string)> told) {
  const auto state = std::make_shared<std::optional<FaultRules::RuleState>>();
  const auto looked = [this, wait, state] {
    *state = session_.simulated().cluster().rules().state(wait.rule);
    return !*state || fulfils(**state, wait) || (wait.client_gone != nullptr && wait.client_gone->load());
  };
  session_.driver().watch(looked, wait.timeout_ns,
                          [this, wait, state, told = std::move(told)](const StatusOr<bool>& over) {
                            told(over.ok() ? after_wait(wait, *state) : error_of(over.status()));
                          });
}

std::string SessionBackend::after_wait(const RuleWait& wait,
                                       const std::optional<FaultRules::RuleState>& state) {
  if (!state) {
    return cluster::error_answer("not_found", "There is no rule " + std::to_string(wait.rule) + ".");
  }
  cluster::json::object fields;
  fields["hit"] = fulfils(*state, wait);
  fields["hits"] = state->hits;
  fields["holding"] = state->holding;
  if (!fulfils(*state, wait)) fields["report"] = session_.waiting_report();
  return cluster::ok_answer(fields);
}

void SessionBackend::wait_state(const StateWait& wait, std::function<void(std::string)> told) {
  struct Look {
    cluster::json::object expected;
    cluster::json::object state;
    bool reached = false;
  };
  const auto last = std::make_shared<Look>();
  last->expected = cluster::json::parse(wait.expected).as_object();
  const auto looked = [this, wait, last] {
    last->state = cluster::json::parse(session_.simulated().query(wait.query)).as_object();
    last->reached = !last->state.contains("error") && looks_like(last->state, last->expected);
    return last->reached || (wait.client_gone != nullptr && wait.client_gone->load());
  };
  const auto tell = [this, wait, last, told = std::move(told)](const StatusOr<bool>& over) {
    if (!over.ok()) return told(error_of(over.status()));
    // What is not there yet has no state.
    const auto* const error = last->state.if_contains("error");
    cluster::json::object fields = error != nullptr ? cluster::json::object() : last->state;
    fields["reached"] = last->reached;
    if (!last->reached) {
      const cluster::json::object query = cluster::json::parse(wait.query).as_object();
      std::string now = error != nullptr ? std::string(cluster::view(error->at("message").as_string()))
                                         : queried_state_text(session_.simulated().cluster(), query);
      if (error == nullptr && query.contains("share_group")) {
        now = "the share group has";
        for (const char* const name : {"members", "lag", "acquired", "available"}) {
          const cluster::json::value* const value = last->state.if_contains(name);
          now += std::string(" ") + name + "=" + (value != nullptr ? cluster::json::serialize(*value) : "?");
        }
      }
      fields["report"] = as_utf8(now + "\n") + session_.waiting_report();
    }
    told(cluster::ok_answer(fields));
  };
  session_.driver().watch(looked, wait.timeout_ns, tell);
}

std::string SessionBackend::flush_recording() {
  const RecordingOptions& recording = session_.recording();
  if (recording.where == RecordingOptions::Where::off) {
    return cluster::error_answer("not_found", "This cluster is not recorded.");
  }
  if (Status flushed = session_.flush_recording(); !flushed.ok()) return error_of(flushed);
  cluster::json::object fields;
  if (recording.where == RecordingOptions::Where::file) {
    fields["path"] = recording.path;
  } else {
    fields["path"] = nullptr;
  }
  return cluster::ok_answer(fields);
}

}  // namespace wt::harness
