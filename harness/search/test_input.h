// What a test has given to its service, as the input for runs in which the test takes no part.
#pragma once

#include <map>
#include <set>
#include <string>

#include "harness/search/real_time_runner.h"

namespace wt::harness::search {

struct TestInput {
  std::string path;                           // It is empty if there was no test.
  std::map<std::string, std::size_t> counts;  // The service's records in the test's run, by topic.
  std::set<std::pair<std::string, bool>> visible_aborts;  // as in History
  bool has_own_cluster = false;
  bool had_services = false;
};

// Writes the data of the last cluster that the runner has recorded to the input's path, without the service's
// work.
std::optional<SearchError> take_test_input(const RealTimeRunner& runner, TestInput& input);

// Says how the runs in virtual time differ from that of the test.
void describe_test_input(const TestInput& input, const Baseline& baseline, Summary& summary);

}  // namespace wt::harness::search
