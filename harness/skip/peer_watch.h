// Watches the connections of the descendants for a peer that is not on their clock.
//
// Listing sockets is slow, so it happens only after a new connection or while such a peer is connected.
#pragma once

#include "harness/skip/descendants.h"
#include "harness/skip/peers.h"

namespace wt::harness::skip {

class PeerWatch {
 public:
  explicit PeerWatch(Exemptions exemptions);

  // Whether the last look found no outsider, and was made at this value of ClockPage::connections.
  bool is_clear(std::uint64_t connections) const { return cleared_connections_ == connections; }
  // `connections` must have been read before the probe that found the tree idle.
  std::optional<Obstacle> look(const Descendants& tree, std::uint64_t connections);

 private:
  const Exemptions exemptions_;
  // Node, for example, gives its children sockets as standard streams. They count as the pipes that they
  // replace.
  const std::vector<std::uint64_t> inherited_;
  std::set<std::uint64_t> settled_;
  std::optional<std::uint64_t> cleared_connections_;
};

}  // namespace wt::harness::skip
