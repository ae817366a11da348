#include "harness/explore/known_defects.h"

#include <absl/strings/match.h>

#include <algorithm>

namespace wt::harness::explore {

// Each defect needs its own evidence on the wire, so that it cannot hide a bug of the service.
std::string known_defect(const Baseline& baseline, const Trial& trial, const History& history) {
  const auto hit = std::find_if(history.requests.rbegin(), history.requests.rend(),
                                [](const ClientRequest& request) { return request.hit; });
  const auto software =
      hit == history.requests.rend() ? history.software.end() : history.software.find(hit->connection);
  if (software == history.software.end()) return "";
  if (!absl::StrContains(software->second, "rdkafka") && !software->second.starts_with("confluent-kafka"))
    return "";
  const auto never_again = [&](const char* api) {
    return std::none_of(hit.base(), history.requests.end(), [&](const ClientRequest& request) {
      return request.pid == hit->pid && request.client_id == hit->client_id && request.api == api &&
             std::any_of(request.topics.begin(), request.topics.end(),
                         [&](const std::string& topic) { return baseline.inputs.contains(topic); });
    });
  };
  const bool disconnected = trial.has(FaultKind::retriable) || trial.has(FaultKind::lost_response);
  if (hit->api == "OffsetFetch" && trial.has(FaultKind::retriable) && never_again("Fetch"))
    return "librdkafka never fetches after NOT_COORDINATOR to its first OffsetFetch (its issue 5586)";
  if (hit->api == "OffsetCommit" && (disconnected || trial.fails_broker()) && never_again("OffsetCommit"))
    return "librdkafka's synchronous commit sometimes does not return after it has lost its coordinator";
  if (!hit->transactional_id.empty() && trial.fails_broker() && never_again("TxnOffsetCommit"))
    return "librdkafka's send_offsets_to_transaction sometimes does not return after the group's "
           "coordinator crashed";
  return "";
}

}  // namespace wt::harness::explore
