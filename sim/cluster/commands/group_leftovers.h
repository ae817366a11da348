// Removes what a test has left in Kafka's groups and would hold up the next one: members without a
// connection, and committed offsets below the start of their log.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "sim/cluster/cluster.h"

namespace wt::cluster::commands {

// A member whose heartbeats a fault has kept away would otherwise expire during the next test.
void renew_member_sessions(Cluster& cluster);

// The leftovers of one instant. Later ones stay, so that a running client cannot delay the end for ever.
class GroupLeftovers {
 public:
  struct OfGroup {
    std::string group;
    std::vector<std::string> members;
    bool has_old_offsets = false;
    ProcessId writer = 0;  // The coordinator's process, while it works on the group.
  };

  // The coordinators must be ready.
  explicit GroupLeftovers(Cluster& cluster);

  // Starts the removals that are not under way, and returns whether all have ended.
  bool remove();
  // Returns a group that still has leftovers, or an empty text.
  std::string first_left() const { return left_.empty() ? "" : left_.front()->group; }

 private:
  bool remove_from(const std::shared_ptr<OfGroup>& left);

  Cluster& cluster_;
  std::vector<std::shared_ptr<OfGroup>> left_;
};

}  // namespace wt::cluster::commands
