// What lists of groups, partitions and share offsets may say. Any broker may respond from old metadata, so a
// list need not be complete.
#include <algorithm>
#include <map>
#include <set>

#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "harness/check/judge/final_logs.h"
#include "harness/check/judge/models.h"
#include "harness/core/journal/json_access.h"

namespace wt::harness::scenario {
namespace {

using clients::History;
using cluster::json::object;
using cluster::json::value;
using json_access::items;
using json_access::member;
using json_access::number_at;
using json_access::text_at;

class ListingModel {
 public:
  ListingModel(const History& history, const clients::Audit& audit)
      : history_(history), audit_(audit), effects_(clients::effects_of_losses(history, audit)) {}

  void check(const History::Exchange& exchange, clients::Findings& findings) {
    if (exchange.api == "ListGroups") check_groups(parsed(exchange.request), parsed(exchange.response));
    if (exchange.api == "DescribeLogDirs") check_folders(parsed(exchange.response));
    if (exchange.api == "DescribeTopicPartitions") check_replicas(parsed(exchange.response));
    if (exchange.api == "DescribeShareGroupOffsets") check_starts(parsed(exchange.response), exchange.ended);
    report_response(exchange, std::exchange(scope_, {}), std::exchange(problem_, ""), findings);
  }

 private:
  static object parsed(const std::string& text) { return cluster::parse_object(text).value_or(object()); }

  template <class Visit>
  static void each_partition(json_access::Members parent, const Visit& visit) {
    for (const value& topic : items(member(parent, "topics"))) {
      for (const value& one : items(member(topic, "partitions")))
        visit(History::Place(text_at(topic, "name") + text_at(topic, "topicName"),
                             number_at<std::int32_t>(one, "partitionIndex")),
              one);
    }
  }

  void check_groups(const object& request, const object& response) {
    std::set<std::string> ids;
    for (const value& group : items(member(response, "groups"))) {
      const std::string id = text_at(group, "groupId");
      if (!ids.insert(id).second) problem_ = "'" + id + "' is listed twice";
      const auto passes = [&](const char* filter, const char* field) {
        const std::vector<std::string> wanted = json_access::texts_at(request, filter);
        return wanted.empty() || std::ranges::any_of(wanted, [&](const std::string& one) {
                 return absl::EqualsIgnoreCase(absl::StripAsciiWhitespace(one), text_at(group, field));
               });
      };
      if (!passes("statesFilter", "groupState") || !passes("typesFilter", "groupType"))
        problem_ = "a filter excludes '" + id + "'";
    }
  }

  void check_folders(const object& response) {
    std::set<std::pair<History::Place, bool>> logs;
    for (const value& folder : items(member(response, "results"))) {
      each_partition(folder, [&](const History::Place& place, const value& log) {
        if (!logs.emplace(place, json_access::flag_at(log, "isFutureKey")).second)
          problem_ = partition_text(place) + " is listed twice";
        if (number_at(log, "partitionSize") < 0) problem_ = partition_text(place) + " has a negative size";
      });
    }
  }

  void check_replicas(const object& response) {
    each_partition(response, [&](const History::Place& place, const value& told) {
      const auto has = [&told](const char* list, const value& broker) {
        return std::ranges::count(items(member(told, list)), broker) > 0;
      };
      for (const value& broker : items(member(told, "isrNodes"))) {
        if (!has("replicaNodes", broker) || has("eligibleLeaderReplicas", broker))
          problem_ = "the ISR of " + partition_text(place) + " must consist of replicas outside the ELR";
      }
      const std::int64_t leader = number_at(told, "leaderId");
      if (leader < 0 || text_at(told, "errorCode") != "NONE") return;
      if (!has("isrNodes", leader))
        problem_ = "the leader of " + partition_text(place) + " is not in its ISR";
      const std::int64_t first =
          leaders_.try_emplace({place, number_at(told, "leaderEpoch")}, leader).first->second;
      if (first != leader && !audit_.deleted.contains(place.first))
        problem_ = absl::StrCat("broker ", first, " has led ", partition_text(place), " in that epoch");
    });
  }

  void check_starts(const object& response, History::Moment ended) {
    for (const value& group : items(member(response, "groups"))) {
      const std::string id = text_at(group, "groupId");
      each_partition(group, [&](const History::Place& place, const value& told) {
        const std::int64_t start = number_at(told, "startOffset");
        if (start < 0 || text_at(told, "errorCode") != "NONE" || audit_.first_reset < ended ||
            audit_.deleted.contains(place.first) || !effects_.is_intact(place) ||
            effects_.share_groups.contains(id))
          return;
        if (may_start_at(id, place, start, ended)) return;
        scope_ = {.place = place, .group = id};
        problem_ =
            absl::StrCat("nothing has moved '", id, "' to offset ", start, " of ", partition_text(place));
      });
    }
  }

  // Only a request moves a group without members, and only a request moves a group back.
  bool may_start_at(const std::string& id, const History::Place& place, std::int64_t start,
                    History::Moment ended) const {
    bool is_changed = false;
    bool is_requested = false;
    for (const History::Exchange& other : history_.exchanges) {
      if (absl::StrContains(other.api, "Describe") ||
          (other.api != "DeleteGroups" && !absl::StrContains(other.api, "Share")))
        continue;
      // A raw request can play a member or a coordinator.
      if (other.api != "DeleteGroups" && !other.api.ends_with("Offsets")) return true;
      is_changed = true;
      const object request = parsed(other.request);
      if (other.begun > ended || text_at(request, "groupId") != id) continue;
      each_partition(request, [&](const History::Place& at, const value& wanted) {
        is_requested = is_requested || (at == place && number_at(wanted, "startOffset") == start);
      });
    }
    const auto is_member = [&id](const History::Client& one) { return one.share && one.share->group == id; };
    if (std::ranges::none_of(history_.clients, is_member)) return is_requested || !is_changed;
    const auto group = audit_.share_groups.find(id);
    if (is_changed || audit_.first_reset != clients::kEndOfRun || group == audit_.share_groups.end())
      return true;
    const auto last = group->second.start_offsets.find(place);
    return last == group->second.start_offsets.end() || start <= last->second;
  }

  const History& history_;
  const clients::Audit& audit_;
  const clients::LossEffects effects_;
  std::map<std::pair<History::Place, std::int64_t>, std::int64_t> leaders_;  // By partition and leader epoch.
  std::string problem_;
  clients::Scope scope_;
};

}  // namespace

void check_listings(const History& history, const clients::Audit& audit, clients::Findings& findings) {
  ListingModel model(history, audit);
  for (const History::Exchange& exchange : history.exchanges) model.check(exchange, findings);
}

}  // namespace wt::harness::scenario
