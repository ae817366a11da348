// The principals with which a step that `needs` permissions sends its request.
//
// A permission is written "Read Topic:orders" or "Alter Cluster". The first principal has no permission at
// all. Then each needed permission is withheld from one principal, who has the other needed ones and every
// other operation on that resource. The last principal has exactly the needed permissions.
#pragma once

#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "tests/conformance/runner/exchange.h"

namespace wt::conformance {

struct Principal {
  std::string user;
  json::array acls;  // They are the `creations` of CreateAcls.
};

// Returns two principals more than there are permissions. Their names begin with `prefix`.
absl::StatusOr<std::vector<Principal>> principals_for(const json::value& needs, const std::string& prefix);
// Creates the ACLs and waits until broker 1 knows them.
absl::Status grant(Exchange& exchange, const std::vector<Principal>& principals);
// Logs in with an unsigned OAUTHBEARER token, which needs no account on the broker.
absl::Status log_in(Exchange& exchange, const ConnectionId& connection, std::string_view user);

}  // namespace wt::conformance
