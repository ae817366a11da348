#include "harness/check/judge/minority.h"

#include <vector>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "harness/core/journal/json_access.h"
#include "sim/controller/requests.h"

namespace wt::harness::scenario {

StatusOr<Minority> read_minority(const cluster::json::value& fields, const cluster::ClusterOptions& options) {
  std::string problem;
  const auto read = [&](const char* kind, std::int32_t first, std::int32_t count) {
    std::set<std::int32_t> ids;
    for (const cluster::json::value& item : json_access::items(json_access::member(fields, kind))) {
      const auto id = item.to_number<std::int32_t>();
      if (id < first || id - first >= count)
        problem = absl::StrCat("The cluster has no ", kind, " ", id, ".");
      ids.insert(id);
    }
    if (problem.empty() && !ids.empty() && 2 * std::ssize(ids) >= count)
      problem =
          absl::StrCat("Only a minority can stay down, and not ", ids.size(), " of ", count, " ", kind, "s.");
    return ids;
  };
  Minority minority;
  minority.brokers = read("broker", options.first_broker_id, options.brokers);
  minority.controllers = read("controller", controller::kFirstControllerId, options.controllers);
  minority.bookies = read("bookie", 1, options.bookies);
  minority.is_silent = json_access::flag_at(fields, "silent");
  if (!problem.empty()) return make_status(StatusCode::kInvalidArgument, problem);
  return minority;
}

void take_down(const Minority& minority, Stage& stage) {
  for (const std::int32_t id : minority.controllers)
    stage.execute({{"do", minority.is_silent ? "pause_controller" : "crash_controller"}, {"controller", id}});
  for (const std::int32_t id : minority.brokers)
    stage.execute({{"do", minority.is_silent ? "pause_broker" : "crash_broker"}, {"broker", id}});
  for (const std::int32_t id : minority.bookies) {
    if (!minority.is_silent) {
      stage.execute({{"do", "crash_bookie"}, {"bookie", id}});
      continue;
    }
    for (const std::int32_t broker : stage.cluster().broker_ids())
      stage.execute(
          {{"do", "block"}, {"from", absl::StrCat("broker-", broker)}, {"to", absl::StrCat("bookie-", id)}});
  }
}

std::string minority_phrase(const Minority& minority) {
  std::vector<std::string> names;
  const auto add = [&names](const char* kind, const std::set<std::int32_t>& ids) {
    for (const std::int32_t id : ids) names.push_back(absl::StrCat(kind, " ", id));
  };
  add("broker", minority.brokers);
  add("controller", minority.controllers);
  add("bookie", minority.bookies);
  if (names.empty()) return "with all servers up";
  return absl::StrCat("with ", absl::StrJoin(names, ", "), minority.is_silent ? " silent" : " down");
}

}  // namespace wt::harness::scenario
