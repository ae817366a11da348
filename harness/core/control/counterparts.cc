#include "harness/core/control/counterparts.h"

#include "absl/strings/str_cat.h"
#include "harness/core/journal/json_access.h"
#include "sim/cluster/json_fields.h"

namespace wt::harness {
namespace {

struct Counterpart {
  const char* command;
  const char* in_library;
  const char* in_scenario;
};

constexpr Counterpart kCounterparts[] = {
    {"advance", "Cluster::advance()", "'advance'"},
    {"end_advance", "Cluster::end_advance()", "a shorter 'advance', because nothing can interrupt a step"},
    {"wait_for_rule", "Rule::wait()", "the query 'rule' with 'expect' and 'within_ms'"},
    {"wait_for_state", "Cluster::wait_until()", "a query with 'expect' and 'within_ms'"},
    {"change_link", "the command of the action, such as 'block'", "the step of the action, such as 'block'"},
    {"get_live_view", "Cluster::diagnosis(), Cluster::page_url() or the query 'overview'",
     "the query 'overview'"},
    {"check_options", "Cluster::options()", "'cluster', which sets the options"},
    {"flush_recording", "Cluster::flush_recording()", "'wavetank run --record'"},
    {"keep_recording", "Cluster::keep_recording()", "'wavetank run --record'"},
};

}  // namespace

std::string with_counterpart(std::string_view request, std::string response) {
  if (!response.starts_with(R"({"error")")) return response;
  const StatusOr<cluster::json::object> call = cluster::parse_object(request);
  if (!call.ok()) return response;
  const std::string name = json_access::text_at(*call, call->contains("do") ? "do" : "get");
  for (const Counterpart& row : kCounterparts) {
    if (name != row.command) continue;
    return cluster::error_answer(
        "invalid_argument",
        absl::StrCat("'", name, "' is a command of the HTTP server. In C++, use ", row.in_library, "."));
  }
  return response;
}

std::string scenario_counterpart(std::string_view complaint) {
  for (const Counterpart& row : kCounterparts) {
    if (complaint.find(absl::StrCat(R"(.Step" has no field named ")", row.command, "\"")) !=
        std::string_view::npos)
      return absl::StrCat(" It is a command of the HTTP server. In a scenario, use ", row.in_scenario, ".");
  }
  return "";
}

}  // namespace wt::harness
