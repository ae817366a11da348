#include "harness/host/system/shared_clock.h"

#include <dlfcn.h>

#include "harness/host/system/clock_link.h"
#include "harness/host/system/test_run.h"

namespace wt::harness {
namespace {

const ClockLink* clock_link() {
  static const ClockLink* const found = []() -> const ClockLink* {
    void* const function = ::dlsym(RTLD_DEFAULT, WT_CLOCK_LINK_FUNCTION);
    return function == nullptr ? nullptr : reinterpret_cast<const ClockLink* (*)()>(function)();
  }();
  return found;
}

// The shim has already shifted what the system's clock returns.
class SharedWallClock final : public WallClock {
 public:
  std::int64_t monotonic_ns() override { return system_wall_clock().monotonic_ns(); }
  TimeNs unix_ns() override { return system_wall_clock().unix_ns(); }
  bool is_shared() override { return true; }
  DurationNs skipped_ns() override { return clock_link()->skipped_ns(); }
  DurationNs move(DurationNs by_ns) override { return clock_link()->move(by_ns); }
  void begin_case() override { begin_test_case(); }
};

}  // namespace

WallClock& process_wall_clock() {
  static SharedWallClock shared;
  return clock_link() != nullptr ? shared : system_wall_clock();
}

void note_cluster_on_clock(const void* cluster, bool is_running) {
  void* const function = clock_link() == nullptr ? nullptr : ::dlsym(RTLD_DEFAULT, WT_CLOCK_CLUSTER_FUNCTION);
  if (function != nullptr) reinterpret_cast<void (*)(const void*, bool)>(function)(cluster, is_running);
}

RealTimeWaits::RealTimeWaits() {
  if (clock_link() != nullptr) clock_link()->set_real_time_waits(true);
}

RealTimeWaits::~RealTimeWaits() {
  if (clock_link() != nullptr) clock_link()->set_real_time_waits(false);
}

}  // namespace wt::harness
