// The findings of an earlier search, which no longer make a search fail.
#pragma once

#include "harness/search/summary.h"

namespace wt::harness::search {

class KnownFindings {
 public:
  explicit KnownFindings(Summary earlier);

  // Whether the earlier search has had this failure. docs/reference/explore.md gives the rules.
  bool has(const Outcome& failure) const;
  // Marks the known runs, turns the known findings into lines, and names those that have gone. `is_whole`
  // says that no option has left out a fault.
  void apply_to(Summary& summary, bool is_whole) const;

 private:
  bool fails_at_new_place_as(const Outcome& failure, const Outcome& earlier) const;
  bool is_no_worse(const Outcome& failure) const;
  bool is_earlier_step(const std::string& name) const;

  Summary earlier_;
  std::vector<Outcome> failures_;
  std::set<std::string> survived_;  // the names of the other runs, each with and without its number
};

}  // namespace wt::harness::search
