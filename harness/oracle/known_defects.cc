#include "harness/oracle/known_defects.h"

#include <absl/strings/match.h>

#include <algorithm>
#include <set>
#include <span>

#include "harness/oracle/roles.h"

namespace wt::harness::oracle {
namespace {

// One process may have several consumers with one client id. Each has its own connections, and within a group
// its own partitions.
class Stall {
 public:
  Stall(const History& history, const ClientRequest& hit)
      : hit_(hit),
        all_(history.requests),
        later_(all_.subspan(static_cast<std::size_t>(&hit - all_.data()) + 1)) {
    for (const ClientRequest& request : all_) {
      if (request.connection == hit.connection)
        own_.insert(request.partitions.begin(), request.partitions.end());
    }
  }

  // A Fetch names no group, so each group that has asked for the offsets must have a connection that fetches.
  bool never_fetches() const {
    std::set<std::string> groups;
    std::set<std::uint64_t> fetchers;
    for (const ClientRequest& request : all_) {
      if (request.api == "OffsetFetch" && is_alike(request)) groups.insert(request.group);
    }
    for (const ClientRequest& request : later_) {
      if (request.api == "Fetch" && is_alike(request)) fetchers.insert(request.connection);
    }
    return !commits_later() && (fetchers.empty() || fetchers.size() < groups.size());
  }

  bool commits_later() const {
    return std::ranges::any_of(later_, [this](const ClientRequest& request) {
      return request.commits() && request.group == hit_.group && is_alike(request);
    });
  }

  // The call begins with AddOffsetsToTxn, and a transaction ends only after it has returned.
  bool is_sending_offsets() const {
    const ClientRequest* last = nullptr;
    for (const ClientRequest& request : all_) {
      if (request.pid == hit_.pid && request.transactional_id == hit_.transactional_id &&
          (request.api == "AddOffsetsToTxn" || request.api == "TxnOffsetCommit" || request.api == "EndTxn"))
        last = &request;
    }
    return last != nullptr && last->api != "EndTxn" &&
           (last->api == "AddOffsetsToTxn" || last->hit || !last->handled || !last->error.empty());
  }

 private:
  bool is_alike(const ClientRequest& request) const {
    return request.pid == hit_.pid && request.client_id == hit_.client_id &&
           std::ranges::any_of(request.partitions, [this](const auto& one) { return own_.contains(one); });
  }

  const ClientRequest& hit_;
  std::span<const ClientRequest> all_;
  std::span<const ClientRequest> later_;
  std::set<std::pair<std::string, std::int32_t>> own_;
};

std::string defect_after(const ClientRequest& hit, const History& history, const FaultFacts& faults) {
  const auto software = history.software.find(hit.connection);
  if (software == history.software.end()) return "";
  if (!absl::StrContains(software->second, "rdkafka") && !software->second.starts_with("confluent-kafka"))
    return "";
  const Stall stall(history, hit);
  if (hit.api == "OffsetFetch" && faults.gives_retriable_error && stall.never_fetches())
    return "librdkafka never fetches after NOT_COORDINATOR to its first OffsetFetch (its issue 5586)";
  if (hit.api == "OffsetCommit" &&
      (faults.gives_retriable_error || faults.loses_response || faults.fails_broker) &&
      !stall.commits_later())
    return "librdkafka's synchronous commit sometimes does not return after it has lost its coordinator";
  if (!hit.transactional_id.empty() && faults.fails_broker && stall.is_sending_offsets())
    return "librdkafka's send_offsets_to_transaction sometimes does not return after the group's coordinator "
           "crashed";
  return "";
}

}  // namespace

KnownStall known_stall(const History& history, const FaultFacts& faults) {
  for (const ClientRequest& request : history.requests) {
    // The client of a process that has ended cannot be what hangs.
    const auto has_ended = [&request](const ProcessChange& change) {
      return change.pid == request.pid &&
             (change.kind == ProcessChange::Kind::killed || change.kind == ProcessChange::Kind::exited);
    };
    if (!request.hit || std::ranges::any_of(history.changes, has_ended)) continue;
    if (std::string defect = defect_after(request, history, faults); !defect.empty())
      return {std::move(defect), request.pid};
  }
  return {};
}

}  // namespace wt::harness::oracle
