#include "harness/process/supervisor/event_log.h"

#include "harness/core/text/text.h"

namespace wt::harness::process {

// The output has a limit of its own, so that it cannot displace the steps.
void EventLog::keep(const std::shared_ptr<RunEvent>& event) {
  constexpr std::size_t kMost_bytes = 32 << 20;
  const bool is_output = event->kind == RunEvent::Kind::output;
  std::size_t& bytes = is_output ? output_bytes_ : other_bytes_;
  if (bytes > kMost_bytes) return;
  bytes += sizeof(RunEvent) + event->text.size() + event->brief.size() + event->data.size();
  events_.push_back(event);
  if (bytes <= kMost_bytes) return;
  const std::string text = std::string("has no room for more ") + (is_output ? "output" : "steps");
  events_.push_back(std::make_shared<RunEvent>(
      RunEvent{.time_ns = event->time_ns, .service = "the timeline", .text = text}));
}

void EventLog::add(RunEvent event) {
  keep(std::make_shared<RunEvent>(std::move(event)));
}

void EventLog::add_call(RunEvent event) {
  keep(calls_.emplace_back(std::make_shared<RunEvent>(std::move(event))));
}

void EventLog::add_steps(TimeNs time_ns, bool do_arrive) {
  for (const PeerStep& step : focus_) {
    if (step->time_ns != 0) continue;
    step->time_ns = time_ns;
    step->result = do_arrive ? "no response" : "never arrives";
    step->awaits_response = do_arrive;
    keep(step);
  }
}

void EventLog::add_sent_steps(TimeNs time_ns) {
  add_steps(time_ns, true);
}

void EventLog::add_fault(RunEvent event, faults::Kind kind, const faults::Moment& moment) {
  using faults::Side;
  const std::string name(faults::row_of(kind).name);
  const bool only_delays = kind == faults::Kind::stall || kind == faults::Kind::slow_thread;
  if (moment.send == 0 || focus_.empty() || only_delays) {
    event.text = name + " " + printable(moment.text());
    return add(std::move(event));
  }
  if (moment.side == Side::before) add_steps(event.time_ns, false);
  for (const PeerStep& step : focus_) {
    if (moment.side == Side::after) {
      step->result = "arrives, but its response does not";
      step->awaits_response = false;
    }
    step->has_arrived = moment.side == Side::after || kind == faults::Kind::peer_late;
  }
  (moment.side == Side::before ? focus_.front() : focus_.back())->fault =
      name +
      (moment.side == Side::during ? "" : (moment.side == Side::before ? " before this" : " after this"));
}

int EventLog::number_of_connection(const std::string& ends, std::int64_t link) {
  std::map<std::int64_t, int>& numbers = connections_[ends];
  return numbers.try_emplace(link, static_cast<int>(numbers.size()) + 1).first->second;
}

std::vector<RunEvent> EventLog::events(const Exchanges& exchanges, const std::vector<Call>& calls,
                                       TimeNs start_ns) const {
  constexpr int kFirstFailure = 400;
  for (std::size_t index = 0; index < std::min(calls.size(), calls_.size()); ++index) {
    const Call& call = calls[index];
    RunEvent& event = *calls_[index];
    event.text = event.name = call.name.empty() ? "a message in another protocol" : printable(call.name);
    event.data = call.data;
    // The data begins with the path, whose id tells a retry from the next call.
    if (!call.name.empty() && !call.data.empty())
      event.text =
          printable(call.name.substr(0, call.name.find(' ') + 1) + call.data.substr(0, call.data.find(' ')));
    event.writes = !call.is_safe();
    event.failed = call.status == 0 || call.status >= kFirstFailure;
    if (!call.name.empty()) event.result = std::to_string(call.status);
    if (call.status == 0) event.result = call.response.empty() ? "no response" : "the response breaks off";
  }
  std::vector<RunEvent> all;
  all.reserve(events_.size());
  for (const std::shared_ptr<RunEvent>& kept : events_) {
    RunEvent& event = all.emplace_back(*kept);
    event.time_ns -= start_ns;
    if (event.exchange == 0) continue;
    event.is_poll =
        exchanges.purpose_of(event.exchange) == faults::Purpose::poll && !event.failed && event.fault.empty();
    event.transaction = exchanges.transaction_of(event.exchange);
  }
  return all;
}

}  // namespace wt::harness::process
