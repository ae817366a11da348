// Classic, consumer and streams groups must read and commit everything.
#include <algorithm>

#include "harness/check/judge/workload_checks.h"
#include "sim/config/resolver.h"
#include "sim/config/rows.h"

namespace wt::harness::scenario {
namespace {

// Notes whether a group without members may have forgotten what it had committed.
void note_offset_expiry(Ending& ending) {
  const std::int64_t minutes =
      config::Resolver(ending.cluster().broker_file()).get(config::broker::kOffsetsRetentionMinutes);
  ending.audit().offsets_expire = ending.audit().duration_ms / 60'000 >= minutes;
}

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
      drained = ending.history().reads.size() == seen && ending.has_read_all(id, group, effects);
      if (!drained) ending.look_away(limit_ns);
    }
    if (!drained) continue;
    for (const auto& [place, end] : ending.ends()) {
      if (group.topics.count(place.first) == 0) continue;
      ending.audit().drained[id][place] = end;
      ending.audit().progress.push_back({id, place, end, ending.history().last + 1});
    }
  }
  return true;
}

}  // namespace

WorkloadCheck consumer_group_check() {
  return {.drain = &drain_groups,
          .subject = "group",
          .stuck = "a group does not get on",
          .complete_audit = &note_offset_expiry};
}

}  // namespace wt::harness::scenario
