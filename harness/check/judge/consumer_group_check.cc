// Classic, consumer and streams groups must read and commit everything.
#include <algorithm>

#include "absl/strings/numbers.h"
#include "harness/check/judge/final_logs.h"
#include "harness/check/judge/workload_checks.h"
#include "sim/clients/actor.h"

namespace wt::harness::scenario {
namespace {

std::map<std::string, Ending::Group> consumer_groups(Ending& ending) {
  std::map<std::string, Ending::Group> out;
  for (const clients::History::Client& known : ending.living()) {
    if (known.group.empty() || known.left) continue;
    Ending::Group& group = out[known.group];
    group.members.insert(known.name);
    group.topics.insert(known.topics.begin(), known.topics.end());
  }
  // A commit of the judge would skip input.
  for (const clients::History::Client& known : ending.history().clients) {
    if (known.transforms) out.erase(known.group);
  }
  return out;
}

// Without a commit such a member waits for its application to say where to begin (auto_offset_reset none).
bool cannot_begin(const cluster::json::object& answer) {
  const auto* error = answer.if_contains("error");
  return error != nullptr && error->at("code") == "OFFSET_OUT_OF_RANGE";
}

// A static member ends for good when another one has its instance id.
bool is_displaced(const cluster::json::object& answer) {
  const auto* error = answer.if_contains("error");
  return error != nullptr &&
         (error->at("code") == "FENCED_INSTANCE_ID" || error->at("code") == "UNRELEASED_INSTANCE_ID");
}

// A static leader that returns takes the present partitions for the assigned ones. Java's consumer too then
// misses a partition that was added since the last assignment, until the group rebalances.
bool is_missed_by_static_leader(Ending& ending, const Ending::Group& group,
                                const clients::History::Place& place) {
  const auto& counts = ending.audit().metadata[{clients::Audit::Fact::partitions, place.first, ""}];
  std::int32_t first_count = 0;
  if (counts.empty() || !absl::SimpleAtoi(counts.begin()->second, &first_count) || place.second < first_count)
    return false;
  bool is_inherited = false;
  for (const std::string& name : group.members) {
    const clients::GroupMember& member = *ending.simulated_clients().find(name)->actor->consumer()->member();
    if (std::ranges::count(member.partitions(), place) > 0) return false;
    is_inherited = is_inherited || (member.placed() && member.has_inherited(place));
  }
  return is_inherited;
}

std::set<clients::History::Place> missed_partitions(Ending& ending, const Ending::Group& group) {
  std::set<clients::History::Place> missed;
  for (const auto& [place, end] : ending.ends()) {
    if (end > 0 && is_missed_by_static_leader(ending, group, place)) missed.insert(place);
  }
  return missed;
}

void note_drained(Ending& ending, const std::string& id, const Ending::Group& group) {
  const std::set<clients::History::Place> missed = missed_partitions(ending, group);
  for (const auto& [place, end] : ending.ends()) {
    if (!group.topics.contains(place.first) || missed.contains(place)) continue;
    ending.audit().drained[id][place] = end;
    ending.audit().progress.push_back({id, place, end, ending.history().last + 1});
  }
  for (const clients::History::Place& place : missed)
    ending.excused().emplace(clients::Gap::static_leader,
                             "Nobody in '" + id + "' reads " + partition_text(place) +
                                 ", which was added before its static leader was replaced.");
}

// A group that nobody can drain has still passed what lies before its furthest read or commit.
void note_reached(Ending& ending) {
  const clients::History& history = ending.history();
  std::map<std::pair<std::string, clients::History::Place>, std::int64_t> reached;
  const auto note = [&](const auto& one) {
    const clients::History::Client& client = history.clients[one.client];
    if (client.group.empty() || std::ranges::count(client.topics, one.place.first) == 0) return;
    std::int64_t& furthest = reached[{client.group, one.place}];
    furthest = std::max(furthest, one.offset);
  };
  std::ranges::for_each(history.reads, note);
  for (const clients::History::Commit& commit : history.commits) {
    if (commit.fate == clients::Fate::done) note(commit);
  }
  for (const auto& [key, offset] : reached) {
    if (const auto end = ending.ends().find(key.second); end != ending.ends().end())
      ending.audit().drained[key.first].try_emplace(key.second, std::min(offset, end->second));
  }
}

// Members read and commit until nothing is left for their groups.
bool drain_groups(Ending& ending) {
  const clients::LossEffects effects = ending.losses();
  for (const auto& [id, group] : consumer_groups(ending)) {
    if (effects.groups.contains(id)) continue;
    const TimeNs limit_ns = ending.deadline_ns();
    bool drained = false;
    bool stands = false;
    while (!drained && !stands) {
      if (ending.cluster().kernel().now() >= limit_ns) return false;
      const std::size_t seen = ending.history().reads.size();
      const auto polled = ending.tell_all(group, "poll");
      if (!polled || !ending.tell_all(group, "commit")) return false;
      stands = std::any_of(polled->begin(), polled->end(),
                           [](const auto& answer) { return cannot_begin(answer.second); }) ||
               std::ranges::all_of(*polled, [](const auto& answer) { return is_displaced(answer.second); });
      ending.note_awaited("the group '" + id + "' keeps reading records");
      drained = ending.history().reads.size() == seen &&
                ending.has_read_all(id, group, effects, missed_partitions(ending, group));
      if (!drained) ending.look_away(limit_ns);
    }
    if (drained) note_drained(ending, id, group);
  }
  note_reached(ending);
  return true;
}

}  // namespace

WorkloadCheck consumer_group_check() {
  return {.drain = &drain_groups, .subject = "group", .stuck = "a group does not get on"};
}

}  // namespace wt::harness::scenario
