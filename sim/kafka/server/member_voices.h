// The members of groups that speak over one connection.
//
// How long a member says nothing does not count while a test skips time, since nobody can speak then. It does
// when its connection has been closed: then the member has the time of a session to be heard over
// another one, whichever way time goes.
#pragma once

#include <map>
#include <optional>
#include <string>

#include "sim/formats/slice.h"

namespace wt::kafka {

class GroupCoordinator;
struct Controls;

class MemberVoices {
 public:
  // `controls` may be null.
  MemberVoices(Controls* controls, std::uint64_t connection) : controls_(controls), connection_(connection) {}

  // A request came over the connection, and was taken.
  void heard(const Slice& frame);
  // The connection has ended, whichever side closed it.
  void client_left(GroupCoordinator& groups) const;

 private:
  static constexpr std::size_t kMostMembers = 10'000;
  using SessionMs = std::optional<std::int32_t>;  // nothing: as the group's settings say

  void add(const std::string& group, const std::string& member);
  void add_transaction(const std::string& id);

  Controls* controls_;
  std::uint64_t connection_;
  std::map<std::string, SessionMs> groups_;
  std::map<std::pair<std::string, std::string>, SessionMs> members_;  // by group and id
};

}  // namespace wt::kafka
