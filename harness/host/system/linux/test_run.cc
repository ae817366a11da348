#include "harness/host/system/test_run.h"

#include <sys/prctl.h>
#include <unistd.h>

#include "harness/host/system/clock_link.h"

namespace wt::harness {

bool is_in_test_run() {
  static const bool is_inside = ::access(WT_TEST_PATH, F_OK) == 0;
  return is_inside;
}

void begin_test_case(const std::string& name) {
  if (is_in_test_run()) (void)!::access((WT_TEST_CASE_PATH + name).c_str(), F_OK);
}

void mark_cluster_thread() {
  if (is_in_test_run()) ::prctl(PR_SET_NAME, WT_CLUSTER_THREAD);
}

}  // namespace wt::harness
