// Follows each input through a timeline by the words that no other input has, and by the ids made for it.
#pragma once

#include "harness/search/run_timeline.h"

namespace wt::harness::search {

// The numbers of input records and calls.
using InputSet = std::set<std::size_t>;

class InputTracer {
 public:
  explicit InputTracer(const RunTimeline& usual);

  InputSet inputs_in(const std::string& text) const;
  // Returns the inputs that each event concerns, and learns their ids.
  std::vector<InputSet> trace(const RunTimeline& timeline);

 private:
  static constexpr std::size_t kShared = 0;
  std::map<std::string, std::size_t> inputs_;  // by word
};

}  // namespace wt::harness::search
