// Remembers whom the descendants have contacted, because a test that polls a service has no socket between
// calls.
#pragma once

#include <map>

#include "harness/frozen/skip/clock_page.h"
#include "harness/frozen/skip/descendants.h"
#include "harness/frozen/skip/peers.h"

namespace wt::harness::skip {

class ContactLog {
 public:
  // The real time for which nothing is skipped after a contact with the outside.
  static constexpr DurationNs kHold_ns = 10 * kSecond_ns;

  explicit ContactLog(ClockPage& page) : page_(page) {}

  // Takes the new contacts from the page.
  void collect();
  bool is_empty() const { return entries_.empty(); }
  // A connection to the peer with this exemption is still open, so its hold has not begun.
  void prolong(const std::string& exemption);
  // Forgets the contacts that stayed inside or whose hold is over, and returns one of the others.
  std::optional<Obstacle> find_recent(const Descendants& tree, std::span<const Socket> sockets,
                                      const std::set<std::uint64_t>& own, const Exemptions& exemptions,
                                      TimeNs real_ns);

 private:
  struct Entry {
    Contact contact;
    int pid = 0;
    std::uint32_t address_index = 0;
    std::optional<TimeNs> held_until_ns;  // The hold begins when the tree is next idle.
  };

  ClockPage& page_;
  std::map<std::pair<std::string, std::string>, Entry> entries_;  // The key is the address and the program.
};

}  // namespace wt::harness::skip
