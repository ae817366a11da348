// Outside Linux there is no epoll, no shared clock, no `wavetank test` and no control group.
#include <algorithm>
#include <thread>

#include "harness/host/system/poller.h"
#include "harness/host/system/resources.h"
#include "harness/host/system/shared_clock.h"
#include "harness/host/system/test_run.h"

namespace wt::harness {

std::unique_ptr<Poller> make_poller() {
  return make_asio_poller();
}

WallClock& process_wall_clock() {
  return system_wall_clock();
}
void note_cluster_on_clock(const void* /*cluster*/, bool /*is_running*/) {}
RealTimeWaits::RealTimeWaits() = default;
RealTimeWaits::~RealTimeWaits() = default;

bool is_in_test_run() {
  return false;
}
void begin_test_case(const std::string& /*name*/) {}
void mark_cluster_thread() {}
void note_warning_in_test_run(const std::string& /*text*/) {}
void note_for_failed_test_run(const std::string& /*text*/) {}
const PauseLink* pauses_of_test_run() {
  return nullptr;
}
const RunLink* run_link() {
  return nullptr;
}
std::string start_test_run(const std::string& /*program*/, char** /*arguments*/) {
  return "";
}
void count_in_test_run(int /*clusters*/, int /*requests*/) {}

void count_simulated_call_in_test_run() {}

std::size_t usable_cores(const std::string& /*root*/) {
  return std::max(1U, std::thread::hardware_concurrency());
}

// Only `explore` fits its jobs to the memory. These are the results of a Linux without /proc.
std::uint64_t available_memory_bytes(const std::string& /*root*/) {
  return UINT64_MAX;
}
std::uint64_t resident_bytes(const std::vector<int>& /*processes*/) {
  return 0;
}

}  // namespace wt::harness
