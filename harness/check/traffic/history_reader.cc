#include "harness/check/traffic/history_reader.h"

#include <algorithm>
#include <array>
#include <set>
#include <sstream>

#include "harness/check/traffic/json_access.h"
#include "harness/check/traffic/taps.h"
#include "harness/core/simulation/replay_session.h"

namespace wt::harness::traffic {
namespace {

// They are in the order of ProcessChange::Kind.
constexpr std::array kChangeNames = {"killed",  "paused", "resumed",    "exited",
                                     "started", "spared", "unstartable"};

}  // namespace

StatusOr<History> read_history(const JournalReader& journal, std::size_t planned_rules,
                               const CommandWatcher& on_command) {
  const StatusOr<cluster::ClusterOptions> options = recorded_options(journal.head());
  if (!options.ok()) return options.status();
  SimulatedCluster simulated(*options);
  Taps taps(simulated, planned_rules);
  bool has_overflow = false;
  JournalReader ahead = journal;
  for (Entry entry; !has_overflow && ahead.next(entry);) has_overflow = entry.kind == EntryKind::overflow;
  ReplayOptions watching;
  watching.on_input = [&](const Entry& input) {
    if (on_command && input.kind == EntryKind::execute)
      on_command(text_at(parse_or_null(std::string(input.payload.text())), "do"), taps);
  };
  const ReplayResult result = replay_on(simulated, journal, watching);
  History& history = taps.stop();
  history.frozen_clock = journal.head().clock == ClockMode::frozen;
  if (result.difference && !result.equal)
    history.problem = "the replay differs from the recording: " + result.difference->text;
  if (has_overflow) history.problem = "the recording has reached its size limit";
  return taps.finish();
}

void add_processes(const std::string& log, History& history) {
  std::map<std::uint64_t, int> owners;
  std::set<int> replacements;
  std::set<int> declared;
  std::set<int> checks;
  const auto hit = std::find_if(history.requests.begin(), history.requests.end(),
                                [](const ClientRequest& request) { return request.hit; });
  std::ptrdiff_t steps = 0;
  std::istringstream lines(log);
  for (std::string line; std::getline(lines, line);) {
    const json::value event = parse_or_null(line);
    const std::string what = text_at(event, "event");
    const auto pid = static_cast<int>(number_at(event, "pid"));
    if (what == "connected") {
      owners[static_cast<std::uint64_t>(number_at(event, "connection"))] = pid;
    } else if (what == "process") {
      ClientProcess& process = history.processes[pid];
      process.arguments = texts_at(event, "arguments");
      process.is_host = flag_at(event, "host");
      process.origin = static_cast<int>(number_at(event, "origin"));
      for (const json::value& ancestor : items(member(event, "ancestors"))) {
        if (ancestor.is_int64()) process.ancestors.push_back(static_cast<int>(ancestor.get_int64()));
      }
    } else if (what == "listens") {
      history.processes[pid].listens = true;
    } else if (what == "check") {
      checks.insert(pid);
    } else if (what == "cluster") {
      // A step precedes the loss that it causes, also when both have the same time.
      history.cluster_events.insert(
          history.cluster_events.begin() + steps++,
          {number_at(event, "time_ns"), text_at(event, "text"), flag_at(event, "struck")});
    } else if (const auto index = std::ranges::find(kChangeNames, what) - kChangeNames.begin();
               index < std::ssize(kChangeNames)) {
      const auto kind = static_cast<ProcessChange::Kind>(index);
      if (flag_at(event, "declared")) declared.insert(pid);
      if (declared.contains(pid)) history.service_has_failed = kind == ProcessChange::Kind::exited;
      // A declared service starts before any fault, and may fail until the test has prepared its tables.
      if (hit == history.requests.end() || number_at(event, "time_ns") < hit->time_ns) continue;
      history.changes.push_back({number_at(event, "time_ns"), kind, pid});
      if (kind == ProcessChange::Kind::started) replacements.insert(pid);
    }
  }
  history.service_starts = declared.size();
  for (auto& [pid, process] : history.processes) {
    std::vector<int> lineage = process.ancestors;
    lineage.push_back(pid);
    for (const int relative : lineage) {
      process.replacement = process.replacement || replacements.contains(relative);
      if (declared.contains(relative)) process.declared_main = relative;
      // The clients of --check belong to the test.
      process.is_host = process.is_host || checks.contains(relative);
    }
    // The agent takes every child of the cluster for the command of `serve --`.
    if (process.replacement || process.declared_main != 0) process.is_host = false;
  }
  for (ClientRequest& request : history.requests) request.pid = owners[request.connection];
}

}  // namespace wt::harness::traffic
