// Attaches an observer to a kernel, beside any others.
#pragma once

#include <memory>

#include "sim/faults/observer.h"

namespace wt {

// The observer gets the kernel's events for as long as this exists. Both must outlive it.
class Observation {
 public:
  Observation(Kernel& kernel, Observer& observer);
  Observation(const Observation&) = delete;
  Observation& operator=(const Observation&) = delete;
  ~Observation();

 private:
  class Audience;

  std::shared_ptr<Audience> audience_;
  Observer& observer_;
};

}  // namespace wt
