#include "harness/host/system/test_run.h"

#include <dlfcn.h>
#include <sys/prctl.h>
#include <unistd.h>

#include <cerrno>
#include <cstring>
#include <filesystem>
#include <fstream>
#include <vector>

namespace wt::harness {

namespace {

TestCounts* shared_counts() {
  static void* const function = is_in_test_run() ? ::dlsym(RTLD_DEFAULT, WT_TEST_COUNTS_FUNCTION) : nullptr;
  return function == nullptr ? nullptr : reinterpret_cast<TestCounts* (*)()>(function)();
}

}  // namespace

bool is_in_test_run() {
  static const bool is_inside = ::access(WT_TEST_PATH, F_OK) == 0;
  return is_inside;
}

void begin_test_case(const std::string& name) {
  if (is_in_test_run()) (void)!::access((WT_TEST_CASE_PATH + name).c_str(), F_OK);
}

void count_in_test_run(int clusters, int requests) {
  TestCounts* const counts = shared_counts();
  if (counts == nullptr) return;
  // Only one thread runs at a time, but ThreadSanitizer does not know that.
  __atomic_fetch_add(&counts->clusters, clusters, __ATOMIC_RELAXED);
  __atomic_fetch_add(&counts->requests, requests, __ATOMIC_RELAXED);
}

void count_simulated_call_in_test_run() {
  if (TestCounts* const counts = shared_counts())
    __atomic_fetch_add(&counts->simulated_calls, 1, __ATOMIC_RELAXED);
}

std::int64_t requests_in_test_run() {
  const TestCounts* const counts = shared_counts();
  return counts == nullptr ? 0 : __atomic_load_n(&counts->requests, __ATOMIC_RELAXED);
}

void note_warning_in_test_run(const std::string& text) {
  if (is_in_test_run()) (void)!::access((WT_TEST_WARNING_PATH + text).c_str(), F_OK);
}

void note_for_failed_test_run(const std::string& text) {
  if (is_in_test_run()) (void)!::access((WT_TEST_NOTE_PATH + text).c_str(), F_OK);
}

const PauseLink* pauses_of_test_run() {
  void* const function = is_in_test_run() ? ::dlsym(RTLD_DEFAULT, WT_TEST_PAUSES_FUNCTION) : nullptr;
  return function == nullptr ? nullptr : reinterpret_cast<const PauseLink* (*)()>(function)();
}

const RunLink* run_link() {
  static void* const function = is_in_test_run() ? ::dlsym(RTLD_DEFAULT, WT_TEST_RUN_FUNCTION) : nullptr;
  return function == nullptr ? nullptr : reinterpret_cast<const RunLink* (*)()>(function)();
}

std::string start_test_run(const std::string& program, char** arguments) {
  const std::string own = std::filesystem::read_symlink("/proc/self/exe");
  std::ifstream status("/proc/self/status");
  for (std::string line; std::getline(status, line);) {
    if (line.starts_with("TracerPid:") && line != "TracerPid:\t0")
      return "a debugger would lose the program. Run: wavetank test --debugger gdb -- " + own;
  }
  // CTest starts the program for each test, also for one that skips.
  std::vector<const char*> words = {program.c_str(), "test", "--allow", "no-test", "--", own.c_str()};
  while (*++arguments != nullptr) words.push_back(*arguments);
  words.push_back(nullptr);
  ::execvp(program.c_str(), const_cast<char* const*>(words.data()));
  return "the program '" + program + "' cannot start: " + std::strerror(errno) +
         ". Install it on PATH, or name it in WAVETANK_PROGRAM.";
}

void mark_cluster_thread() {
  if (is_in_test_run()) ::prctl(PR_SET_NAME, WT_CLUSTER_THREAD);
}

}  // namespace wt::harness
