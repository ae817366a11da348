// Follows what can take a group's offsets away, and the commits that a coordinator has refused.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string>

#include "harness/check/history/history_check.h"
#include "harness/check/witness/request_watch.h"

namespace wt::harness::check {

class OffsetWatch {
 public:
  // The references must outlive it.
  OffsetWatch(clients::History& history, clients::Audit& audit, RequestWatch& requests,
              std::int64_t retention_ms)
      : history_(history), audit_(audit), requests_(requests), retention_ms_(retention_ms) {}

  void see_request(const kafka::RequestContext& request, std::int64_t now_ms);
  // Adds the offsets of an admin client's OffsetCommit to the history. Returns false for any other request,
  // and for one whose effect the model of offsets does not know.
  bool note_raw_commit(const kafka::RequestContext& request, std::uint32_t client);
  void see_expiry(const std::string& group, const clients::History::Place& place, std::int64_t now_ms);
  // A client cannot know that all attempts of a failed commit were refused.
  void settle_refused_commits();

 private:
  void see_commit(const kafka::RequestContext& request, const std::string& group, bool is_of_member,
                  std::int64_t now_ms);
  void see_deletion(const kafka::RequestContext& request, const std::string& group,
                    const clients::History::Place& place);

  clients::History& history_;
  clients::Audit& audit_;
  RequestWatch& requests_;
  const std::int64_t retention_ms_;
  // A classic group has not been empty for good since before this time.
  std::map<std::string, std::int64_t> joined_ms_;
  // By group: when the OffsetCommit requests arrived that were not refused.
  std::map<std::string, std::set<clients::History::Moment>> commits_;
};

}  // namespace wt::harness::check
