// Bounds the time of each moment of a history, so that a check can compare a limit with the age of its
// subject.
#pragma once

#include <cstdint>
#include <vector>

#include "sim/clients/history.h"

namespace wt::clients {

class MomentTimes {
 public:
  // The moments up to `last` have passed at this time, and no later one has.
  void note(History::Moment last, std::int64_t now_ms);

  // Whether so much time can lie between the two moments. Without any times, it can.
  bool may_span(History::Moment from, History::Moment until, std::int64_t duration_ms) const;
  // Returns a moment from which on everything has happened after this time.
  History::Moment first_after(std::int64_t time_ms) const;

 private:
  // The values of `last` at the first and the latest note with one time.
  struct Sample {
    std::int64_t time_ms = 0;
    History::Moment first = 0;
    History::Moment latest = 0;
  };

  std::vector<Sample> samples_;
};

}  // namespace wt::clients
