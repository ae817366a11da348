// Watches the connections of the descendants for a peer that is not on their clock.
//
// Listing sockets is slow, so it happens only after a new connection or while such a peer is connected.
#pragma once

#include "harness/frozen/skip/contacts.h"
#include "harness/frozen/skip/descendants.h"
#include "harness/frozen/skip/peers.h"

namespace wt::harness::skip {

class PeerWatch {
 public:
  PeerWatch(ClockPage& page, Exemptions exemptions);

  // Call it in every round, so that the page has room for further contacts.
  void collect_contacts(std::uint64_t connections);

  // Whether the last look found no outsider, and was made at this value of ClockPage::connections.
  bool is_clear(const Descendants& tree, std::uint64_t connections) const {
    return cleared_connections_ == connections && excused_ == tree.excused();
  }
  // `connections` must have been read before the probe that found the tree idle.
  std::optional<Obstacle> look(const Descendants& tree, std::uint64_t connections, TimeNs real_ns);

 private:
  const Exemptions exemptions_;
  // Node, for example, gives its children sockets as standard streams. They count as the pipes that they
  // replace.
  const std::vector<std::uint64_t> inherited_;
  ContactLog contacts_;
  std::uint64_t collected_connections_ = 0;
  std::set<int> excused_;
  std::set<std::uint64_t> settled_;
  std::optional<std::uint64_t> cleared_connections_;
};

}  // namespace wt::harness::skip
