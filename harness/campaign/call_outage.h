// Makes one call of a simulated client fail, by losing its requests or their responses until it gives up. The
// outage ends with the call, so a function that tries again gets on. Its commands are recorded.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "harness/campaign/call_table.h"
#include "harness/host/session/session.h"

namespace wt::harness::calls {

class CallOutage {
 public:
  // `kind` is one of kOutages. The call must follow at once. It lives on the cluster's thread.
  CallOutage(SessionCore& core, faults::Kind kind, const CallRow& row, const std::string& client);
  CallOutage(const CallOutage&) = delete;
  CallOutage& operator=(const CallOutage&) = delete;
  ~CallOutage();

  // It is false if the call has not made its request.
  bool has_struck() const;

 private:
  void add_rule(cluster::json::object rule, std::string_view action);

  SessionCore& core_;
  std::vector<RuleId> rules_;
};

// Returns the open connections of a simulated client.
std::vector<ConnectionId> connections_of(cluster::Cluster& cluster, const std::string& client);

}  // namespace wt::harness::calls
