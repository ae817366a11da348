// What lists of groups and partitions may say. Any broker may respond from old metadata, so a
// list need not be complete.
#include <algorithm>
#include <map>
#include <set>

#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "harness/check/judge/exchanges.h"
#include "harness/check/judge/final_logs.h"

namespace wt::harness::scenario {
namespace {

class ListingModel {
 public:
  explicit ListingModel(const clients::Audit& audit) : audit_(audit) {}

  void check(const History::Exchange& exchange, clients::Findings& findings) {
    if (exchange.api == "ListGroups")
      check_groups(parsed_body(exchange.request), parsed_body(exchange.response));
    if (exchange.api == "DescribeLogDirs") check_folders(parsed_body(exchange.response));
    if (exchange.api == "DescribeTopicPartitions")
      check_replicas(parsed_body(exchange.response), exchange.ended);
    report_response(exchange, {}, std::exchange(problem_, ""), findings);
  }

 private:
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
      each_listed_partition(folder, [&](const History::Place& place, const value& log) {
        if (!logs.emplace(place, json_access::flag_at(log, "isFutureKey")).second)
          problem_ = partition_text(place) + " is listed twice";
        if (number_at(log, "partitionSize") < 0) problem_ = partition_text(place) + " has a negative size";
      });
    }
  }

  // The successor of a topic counts its epochs anew.
  bool was_deleted(const std::string& topic, History::Moment at) const {
    const auto counts = audit_.metadata.find({clients::Audit::Fact::partitions, topic, ""});
    return counts == audit_.metadata.end() || std::ranges::any_of(counts->second, [at](const auto& count) {
             return count.first < at && count.second.empty();
           });
  }

  void check_replicas(const object& response, History::Moment at) {
    each_listed_partition(response, [&](const History::Place& place, const value& told) {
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
      if (first != leader && !was_deleted(place.first, at))
        problem_ = absl::StrCat("broker ", first, " has led ", partition_text(place), " in that epoch");
    });
  }

  const clients::Audit& audit_;
  std::map<std::pair<History::Place, std::int64_t>, std::int64_t> leaders_;  // By partition and leader epoch.
  std::string problem_;
};

}  // namespace

void check_listings(const History& history, const clients::Audit& audit, clients::Findings& findings) {
  ListingModel model(audit);
  for (const History::Exchange& exchange : history.exchanges) model.check(exchange, findings);
}

}  // namespace wt::harness::scenario
