#include "harness/search/evidence.h"

#include <absl/strings/str_join.h>

#include <algorithm>
#include <array>
#include <cstdio>

#include "harness/faults/table.h"
#include "harness/search/command_output.h"
#include "harness/timeline/text.h"

namespace wt::harness::search {
namespace {

std::string line_at(TimeNs time_ns, const std::string& who, const std::string& what) {
  std::array<char, 32> time{};
  std::snprintf(time.data(), time.size(), "%8.3f  ",
                static_cast<double>(time_ns) / static_cast<double>(kSecond_ns));
  return time.data() + (who.empty() ? "client" : who) + "  " + what;
}

std::string line_of(const ClientRequest& request) {
  std::string what = request.api;
  if (!request.topics.empty()) what += " " + absl::StrJoin(request.topics, ", ");
  what += request.details;
  if (!request.error.empty()) what += ": " + request.error;
  if (!request.handled) what += ": not handled";
  return line_at(request.time_ns, request.client_id, request.hit ? what + "   <- the fault" : what);
}

// Only clients have a name here, so the shell of --service takes that of a client which it has started.
std::string line_of(const ProcessChange& change, const History& history) {
  constexpr std::array kWhat = {"is killed",
                                "is paused",
                                "is resumed",
                                "has exited",
                                "is started again",
                                "is spared",
                                "cannot be started again"};
  const auto process = std::ranges::find_if(history.processes, [pid = change.pid](const auto& one) {
    return one.first == pid || (pid != 0 && one.second.declared_main == pid);
  });
  const bool follows_end = std::ranges::any_of(history.changes, [&change](const ProcessChange& one) {
    return one.time_ns <= change.time_ns &&
           (one.kind == ProcessChange::Kind::killed || one.kind == ProcessChange::Kind::exited);
  });
  return line_at(
      change.time_ns,
      process == history.processes.end() ? "the service" : oracle::process_name(process->second.arguments),
      change.kind == ProcessChange::Kind::started && !follows_end
          ? "gets a second instance"
          : kWhat.at(static_cast<std::size_t>(change.kind)));
}

}  // namespace

std::vector<std::string> timeline_around_fault(const oracle::Roles& roles, const History& history,
                                               std::optional<TimeNs> struck_ns) {
  constexpr std::ptrdiff_t kBefore = 2;
  constexpr std::ptrdiff_t kAfter = 4;
  constexpr std::size_t kMostChanges = 4;
  constexpr std::size_t kMostEvents = 10;
  std::vector<const ClientRequest*> requests;
  for (const ClientRequest& request : history.requests) {
    const bool by_service =
        request.topics.empty() || roles.resembles_service(history, request, request.topics[0]);
    if (request.hit || (faults::changes_state(request.api) && by_service)) requests.push_back(&request);
  }
  auto centre = std::ranges::find_if(requests, &ClientRequest::hit);
  if (struck_ns)
    centre = std::min(centre, std::ranges::upper_bound(requests, *struck_ns, {}, &ClientRequest::time_ns));
  const auto foreign = std::ranges::find_if(history.commits, &traffic::OffsetCommit::foreign);
  std::multimap<TimeNs, std::string> lines;
  for (auto at = requests.begin(); at != requests.end(); ++at) {
    const bool is_foreign = foreign != history.commits.end() && *at == &history.requests[foreign->request];
    if ((*at)->hit || is_foreign || (at - centre >= -kBefore && at - centre <= kAfter))
      lines.emplace((*at)->time_ns, line_of(**at) + (is_foreign && !(*at)->hit ? "   <- foreign" : ""));
  }
  for (std::size_t i = 0; i < std::min(kMostEvents, history.cluster_events.size()); ++i) {
    const ClusterEvent& event = history.cluster_events[i];
    lines.emplace(event.time_ns, line_at(event.time_ns, event.who, event.text));
  }
  for (std::size_t i = 0; i < std::min(kMostChanges, history.changes.size()); ++i)
    lines.emplace(history.changes[i].time_ns, line_of(history.changes[i], history));
  std::vector<std::string> timeline;
  timeline.reserve(lines.size());
  for (auto& [time_ns, line] : lines) timeline.push_back(std::move(line));
  return timeline;
}

void add_evidence(const oracle::Judgement& judgement, const Baseline& baseline,
                  const oracle::Observation& run, std::optional<TimeNs> struck_ns, Outcome& outcome) {
  outcome.timeline = timeline_around_fault(baseline.roles, run.history, struck_ns);
  for (const Verdict& other : judgement.differences) {
    if (other.sentence != outcome.verdict.sentence)
      outcome.differences.push_back(oracle::verdict_name(other.kind) + ": " + other.sentence);
  }
  if (judgement.more_differences > 0)
    outcome.differences.push_back(
        "… and " + counted(static_cast<std::int64_t>(judgement.more_differences), "more difference"));
  std::ranges::copy(judgement.check_lines, back_inserter(outcome.differences));
  if (!judgement.check_lines.empty() && run.check && run.check->exit_code != 0) {
    for (const std::string& line : failure_excerpt(run.check->errors))
      outcome.differences.push_back("| " + line);
  }
}

}  // namespace wt::harness::search
