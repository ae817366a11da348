#include "harness/search/timeline_views.h"

#include <absl/strings/str_cat.h>

#include <algorithm>
#include <utility>

#include "harness/core/text/text.h"
#include "harness/search/command_output.h"

namespace wt::harness::search {
namespace {

constexpr std::size_t kExcerptColumns = kReportColumns - 4;
constexpr std::size_t kTimeColumns = 8;

std::string lead_of(const RunEvent& event) {
  const std::string time = seconds_text(event.time_ns + kMillisecond_ns / 2);
  return std::string(kTimeColumns - std::min(kTimeColumns, time.size()), ' ') + time + "  " +
         printable(event.who()) + "  ";
}

std::string mark_of(const RunEvent& event) {
  if (event.kind == RunEvent::Kind::fault && event.instance != 0) return "the fault";
  if (event.fault.empty()) return event.remark;
  return event.kind == RunEvent::Kind::step ? "the fault: " + event.fault : event.fault;
}

std::string behind(const char* separator, const std::string& text) {
  return text.empty() ? "" : separator + text;
}

std::vector<std::string> excerpt_lines(const RunEvent& event) {
  constexpr std::size_t kLongestLead_bytes = 48;
  constexpr std::size_t kShortestAction_bytes = 40;
  const std::string lead = shortened(lead_of(event), kLongestLead_bytes);
  const std::size_t room = kExcerptColumns - lead.size();
  const std::string indent(lead.size(), ' ');
  if (event.kind == RunEvent::Kind::output) {
    std::vector<std::string> lines = wrapped_lines(essence_of_line(event.text), room - 2, 2);
    for (std::string& line : lines) line.insert(0, &line == lines.data() ? lead + "| " : indent + "  ");
    return lines;
  }
  const std::string action = action_text(event, true);
  const std::string result =
      shortened(behind(": ", result_text(event)), room - std::min(action.size(), kShortestAction_bytes) - 8);
  const std::string line = lead + shortened(action, room - result.size() - 4) + result;
  const std::string mark = behind("   <- ", mark_of(event));
  if (mark.empty() || line.size() + mark.size() <= kExcerptColumns) return {line + mark};
  return {line, indent + "^- " + shortened(mark_of(event), room - 5)};
}

// Gives each event a weight, and the excerpt takes the heaviest.
class Weights {
 public:
  explicit Weights(const Deviation& deviation) : of_(deviation), run_(deviation.run), weights_(run_.size()) {
    const std::size_t fault = std::min(of_.fault, run_.size());
    weigh_marked_events(fault);
    weigh_neighbours(fault, false, 74, 4);
    weigh_neighbours(fault, true, 72, of_.usual.empty() ? 4 : 2);
    if (of_.difference != Deviation::kNowhere) weigh_neighbours(of_.difference, true, 66, 2);
    for (int weight = 88; const std::size_t index : of_.unusual_output)
      raise(index, std::exchange(weight, weight - 9));
    for (const std::size_t from : {fault, of_.difference}) weigh_next_commit(from);
    weigh_ends_of_queues();
  }

  std::multimap<int, std::size_t, std::greater<>> heaviest_first() const {
    std::multimap<int, std::size_t, std::greater<>> all;
    for (std::size_t index = 0; index < weights_.size(); ++index) {
      if (weights_[index] > 0) all.emplace(weights_[index], index);
    }
    return all;
  }

 private:
  void raise(std::size_t index, int weight) { weights_[index] = std::max(weights_[index], weight); }
  bool is_work(std::size_t index) const { return is_work_step(run_[index]) && !of_.is_routine[index]; }
  bool is_of_service_at(std::size_t index, std::size_t centre) const {
    return centre >= run_.size() || run_[centre].instance == 0 || run_[index].service == run_[centre].service;
  }

  // What recurs, as in a loop of restarts, weighs less each time.
  void weigh_marked_events(std::size_t fault) {
    std::map<std::string, int> repeats;
    for (std::size_t index = 0; index < run_.size(); ++index) {
      const RunEvent& event = run_[index];
      const bool is_later = index > fault || fault == run_.size();
      int weight = 0;
      if (event.kind == RunEvent::Kind::note && is_later && event.is_of_service) weight = 40;
      if (of_.concerns[index] == Deviation::Concern::affected_record && !of_.is_routine[index] &&
          !of_.usual.empty())
        weight = (event.kind == RunEvent::Kind::delivery ? 80 : (event.writes || event.commits ? 76 : 60)) -
                 (is_of_service_at(index, fault) || is_of_service_at(index, of_.difference) ? 0 : 40);
      if (event.failed && is_later) weight = std::max(weight, event.kind == RunEvent::Kind::call ? 82 : 58);
      if (event.kind == RunEvent::Kind::end && (is_later || event.instance == 0) && event.is_of_service)
        weight = 90;
      if (event.kind == RunEvent::Kind::fault || !mark_of(event).empty()) weight = 100;
      if (weight == 0) continue;
      const std::string what = event.failed ? event.name : event.text;
      raise(index,
            weight - 45 * repeats[absl::StrCat(event.service, what, event.result, is_later, event.remark)]++);
    }
  }

  void weigh_neighbours(std::size_t centre, bool are_later, int weight, int count) {
    std::string last;
    for (std::size_t index = centre; count > 0 && (are_later ? ++index < run_.size() : index-- > 0);) {
      if (!is_work(index) || !is_of_service_at(index, centre)) continue;
      const RunEvent& event = run_[index];
      if (std::exchange(last, event.name) == event.name && event.kind == RunEvent::Kind::file) continue;
      const bool is_other = of_.concerns[index] == Deviation::Concern::other_record && !of_.usual.empty();
      if (is_other && !are_later) return;
      raise(index, is_other ? weight - 25 : weight);
      count = is_other ? 0 : count - 1;
      weight -= 5;
    }
  }

  // Without its EXEC, a queued command of Redis would seem never to have run.
  void weigh_ends_of_queues() {
    std::map<std::string, int> heaviest;  // by instance
    for (std::size_t index = 0; index < run_.size(); ++index) {
      int& weight = heaviest[run_[index].who()];
      if (run_[index].result == "QUEUED") weight = std::max(weight, weights_[index]);
      if (run_[index].name == "EXEC" && weight > 0) raise(index, std::exchange(weight, 0) + 1);
    }
  }

  void weigh_next_commit(std::size_t from) {
    for (std::size_t index = from; index < run_.size(); ++index) {
      const RunEvent& event = run_[index];
      if (index > from && is_work(index) && is_of_service_at(index, from) &&
          event.kind == RunEvent::Kind::request && event.commits && !event.failed)
        return raise(index, 78);
    }
  }

  const Deviation& of_;
  const RunTimeline& run_;
  std::vector<int> weights_;
};

// Returns how many equal polls each event stands for, which is 0 for those that an earlier one stands for.
std::vector<int> fold_polls(const RunTimeline& timeline) {
  std::vector<int> counts(timeline.size());
  std::map<std::string, std::size_t> firsts;
  for (std::size_t index = 0; index < timeline.size(); ++index) {
    const RunEvent& event = timeline[index];
    if (!event.is_poll && event.kind != RunEvent::Kind::output) firsts.clear();
    ++counts[event.is_poll ? firsts.try_emplace(event.who() + event.name + event.result, index).first->second
                           : index];
  }
  return counts;
}

std::string result_with_count(const RunEvent& event, int count) {
  return count > 1 ? absl::StrCat(result_text(event), " (", count, " times)") : result_text(event);
}

json::array rows_of(const RunTimeline& timeline, const Deviation* deviation) {
  const std::vector<int> counts = fold_polls(timeline);
  json::array rows;
  for (std::size_t index = 0; index < timeline.size(); ++index) {
    if (counts[index] == 0) continue;
    const RunEvent& event = timeline[index];
    const bool is_output = event.kind == RunEvent::Kind::output;
    const bool is_delivery = event.kind == RunEvent::Kind::delivery;
    std::vector<std::string> traits;
    for (const auto& [holds, trait] :
         {std::pair(is_output, "output"),
          {is_delivery, "inward"},
          {event.kind == RunEvent::Kind::end, "end"},
          {event.failed, "failed"},
          {event.is_poll, "poll"},
          {!event.remark.empty(), "differs"},
          {event.kind == RunEvent::Kind::fault || !event.fault.empty(), "fault"},
          {deviation != nullptr && deviation->concerns[index] == Deviation::Concern::affected_record,
           "affected"}}) {
      if (holds) traits.emplace_back(trait);
    }
    const bool has_counterpart =
        deviation != nullptr && deviation->counterparts[index] != Deviation::kNowhere;
    rows.emplace_back(json::object{
        {"id", index},
        {"us", event.time_ns / kMicrosecond_ns},
        {"service", printable(event.service)},
        {"instance", event.is_of_service ? event.instance : 0},
        {"peer", is_delivery || event.kind == RunEvent::Kind::request ? "brokers" : printable(event.peer)},
        {"text", is_output ? plain_line(event.text) : action_text(event, false)},
        {"result", result_with_count(event, counts[index])},
        {"brief", is_output ? essence_of_line(event.text) : action_text(event, true)},
        {"mark", mark_of(event)},
        {"traits", to_array(traits)},
        {"counterpart", has_counterpart ? json::value(deviation->counterparts[index]) : json::value()}});
  }
  return rows;
}

}  // namespace

std::vector<std::string> excerpt_of(const Deviation& deviation, std::size_t most_lines) {
  std::map<std::size_t, std::vector<std::string>> chosen;
  for (const auto& [weight, index] : Weights(deviation).heaviest_first()) {
    std::vector<std::string> lines = excerpt_lines(deviation.run[index]);
    if (lines.size() > most_lines) continue;
    most_lines -= lines.size();
    chosen[index] = std::move(lines);
  }
  std::vector<std::string> excerpt;
  for (const auto& [index, lines] : chosen) excerpt.insert(excerpt.end(), lines.begin(), lines.end());
  return excerpt;
}

std::string log_of(const RunTimeline& timeline) {
  const std::vector<int> counts = fold_polls(timeline);
  std::string log;
  for (std::size_t index = 0; index < timeline.size(); ++index) {
    const RunEvent& event = timeline[index];
    if (counts[index] == 0) continue;
    absl::StrAppend(
        &log, lead_of(event),
        event.kind == RunEvent::Kind::output ? "| " + plain_line(event.text) : action_text(event, false),
        behind(": ", result_with_count(event, counts[index])), behind("   <- ", mark_of(event)), "\n");
  }
  return log;
}

json::object page_data_of(const Deviation& deviation) {
  return {{"run", rows_of(deviation.run, &deviation)}, {"usual", rows_of(deviation.usual, nullptr)}};
}

std::vector<std::string> wrapped_lines(std::string text, std::size_t columns, std::size_t most_lines) {
  std::vector<std::string> lines;
  while (text.size() > columns && lines.size() + 1 < most_lines) {
    std::size_t end = text.rfind(' ', columns);
    if (end == std::string::npos || end < columns / 5) end = columns;
    while (end > 1 && (text[end] & 0xC0) == 0x80) --end;
    lines.push_back(text.substr(0, end));
    text.erase(0, text.find_first_not_of(' ', end));
  }
  lines.push_back(text.size() > columns ? shortened(text, columns - 2) : text);
  return lines;
}

}  // namespace wt::harness::search
