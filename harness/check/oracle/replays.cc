#include "harness/check/oracle/replays.h"

#include <algorithm>
#include <functional>

namespace wt::harness::oracle {
namespace {

// A changelog can hold a checkpoint too.
bool reads_own_topic(const History& usual, const std::string& service) {
  std::map<std::string, std::set<bool>> uses;
  for (const ClientRequest& one : usual.requests) {
    if ((!one.writes() && !one.reads() && one.api != "ListOffsets") || service_of(usual, one.pid) != service)
      continue;
    for (const std::string& topic : one.topics) uses[topic].insert(one.writes());
  }
  return std::ranges::any_of(uses, [](const auto& use) { return use.second.size() > 1; });
}

// How a consumer has come to the position of a delivery.
struct Start {
  std::set<std::string> groups;
  std::optional<std::size_t> request;  // Commits before this one were there to be seen.
  bool has_reset = false;
};

Start start_of(const Delivery& delivery, const History& history) {
  const ClientRequest& fetch = history.requests[delivery.request];
  const std::pair partition(delivery.at.topic, delivery.at.partition);
  Start start;
  for (std::size_t index = 0; index < delivery.request; ++index) {
    const ClientRequest& request = history.requests[index];
    if (request.pid != fetch.pid || request.client_id != fetch.client_id) continue;
    const bool joins = request.api == "JoinGroup" || request.api == "ConsumerGroupHeartbeat";
    if (joins && start.groups.insert(request.group).second && !start.request) start.request = index;
    if (std::ranges::count(request.topics, partition.first) == 0) continue;
    if (request.api == "SEEK" && request.wants_earliest && !fetch.is_reader)
      start = {{fetch.group}, index, true};
    if (request.api == "SyncGroup") start.has_reset = false;
    if (request.api == "SyncGroup" || (request.api == "OffsetFetch" && !start.has_reset))
      start.request = index;
    start.has_reset |= request.wants_earliest && std::ranges::count(request.partitions, partition) > 0;
  }
  // A consumer that seeks at once may show no group of its own.
  const auto fits = [&](const std::string& group) {
    return delivery.reader && delivery.reader->may_be_in(group);
  };
  if (std::ranges::any_of(start.groups, fits)) std::erase_if(start.groups, std::not_fn(fits));
  return start;
}

std::optional<Replay> ignored_commit(const Delivery& delivery, const Start& start, const History& history) {
  const RecordPosition& at = delivery.at;
  std::optional<Replay> replay;
  for (std::size_t index = 0; index < *start.request; ++index) {
    const ClientRequest& one = history.requests[index];
    if (one.api == "ACK" && one.handled && start.groups.contains(one.group) &&
        one.topics == std::vector{at.topic})
      replay = {{at.topic, at.partition}, one.time_ns, delivery.time_ns};
  }
  // All groups that fit the reader must have committed.
  std::map<std::string, const OffsetCommit*> last_commits;
  for (const OffsetCommit& commit : history.commits) {
    const std::string& group = history.requests[commit.request].group;
    if (commit.at.topic != at.topic || commit.at.partition != at.partition || !start.groups.contains(group))
      continue;
    const OffsetCommit*& last = last_commits[group];
    if (commit.request < *start.request && commit.state == WriteState::committed) last = &commit;
  }
  for (const auto& [group, last] : last_commits) {
    if (last == nullptr || last->at.offset <= at.offset) return std::nullopt;
    replay = {last->at, history.requests[last->request].time_ns, delivery.time_ns};
  }
  return replay;
}

// Whether the service looks for what it writes there. A step of an unknown protocol has no form.
bool is_read_back(const History& usual, const std::string& service, const std::string& write) {
  const std::vector<RunEvent>& events = *usual.events;
  std::set<std::string> asked_peers;
  for (const RunEvent& one : events) {
    if (one.service != service) continue;
    const bool precedes_input = !usual.deliveries.empty() && one.time_ns < usual.deliveries.front().time_ns;
    if (one.kind == RunEvent::Kind::step && (!one.writes || one.form == 0 || precedes_input))
      asked_peers.insert(one.peer);
    if (one.name == write &&
        (one.kind == RunEvent::Kind::file ? one.is_sought : asked_peers.contains(one.peer)))
      return true;
  }
  return false;
}

// A group or a subscription whose name is new at each start forgets the commits of the earlier instances.
void inherit_groups(const Delivery& delivery, const History& history, Start& start) {
  const ClientRequest& fetch = history.requests[delivery.request];
  const std::set<std::string> own = fetch.pulsar && !fetch.is_reader ? std::set{fetch.group} : start.groups;
  std::set<std::string> earlier;
  for (const ClientRequest& one : std::span(history.requests).first(delivery.request)) {
    if (one.pid == fetch.pid) continue;
    if (own.contains(one.group)) return;
    if (one.commits() && service_of(history, one.pid) == service_of(history, fetch.pid))
      earlier.insert(one.group);
  }
  if (own.empty() || earlier.empty() || !history.events) return;
  start = {earlier, start.request.value_or(delivery.request), start.has_reset};
}

// Takes a second delivery of the first record of a partition.
std::optional<Replay> replay_at(const Delivery& delivery, const History& history, const History& usual) {
  Start start = start_of(delivery, history);
  inherit_groups(delivery, history, start);
  std::optional<Replay> replay = start.request ? ignored_commit(delivery, start, history) : std::nullopt;
  if (!replay) return replay;
  const std::string service = service_of(history, history.requests[delivery.request].pid);
  const std::set<std::string> all = state_writes(usual, service);
  const std::set<std::string> written =
      state_writes(history, service, history.requests[*start.request].time_ns);
  for (const std::string& write : all) {
    if (written.contains(write)) continue;
    // The first checkpoint may still have been ahead.
    if (is_read_back(usual, service, write)) return std::nullopt;
    replay->is_proved = false;
  }
  if (start.has_reset) return replay;
  if (!usual.events || reads_own_topic(usual, service)) return std::nullopt;
  replay->is_proved = all.empty();
  return replay;
}

}  // namespace

std::set<std::string> state_writes(const History& history, const std::string& service, TimeNs until_ns) {
  if (!history.events) return {};
  using EventKind = RunEvent::Kind;
  const TimeNs from_ns = history.deliveries.empty() ? 0 : history.deliveries.front().time_ns;
  std::set<std::string> names;
  for (const RunEvent& event : *history.events) {
    if (event.service != service || event.time_ns < from_ns || event.time_ns > until_ns || event.failed)
      continue;
    if (!event.fault.empty()) continue;
    // A step of an unknown protocol has no form.
    if ((event.kind == EventKind::file && event.writes) ||
        (event.kind == EventKind::step && (event.writes || event.commits || event.form == 0)))
      names.insert(event.name);
  }
  return names;
}

std::vector<Replay> find_replays(const History& history, const History& usual) {
  std::vector<Replay> replays;
  std::map<std::pair<std::string, std::int32_t>, std::int64_t> starts;
  for (const Delivery& delivery : history.deliveries) {
    const auto [start, is_new] =
        starts.try_emplace({delivery.at.topic, delivery.at.partition}, delivery.at.offset);
    if (is_new || delivery.at.offset > start->second) continue;
    if (const std::optional<Replay> replay = replay_at(delivery, history, usual)) replays.push_back(*replay);
  }
  return replays;
}

}  // namespace wt::harness::oracle
