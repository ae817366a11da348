// The faults of one test, as its run without faults has shown them.
#pragma once

#include "harness/search/names.h"
#include "harness/search/trial.h"
#include "harness/test_command/search/suite.h"

namespace wt::harness::launch {

// See search::FaultWindow. The faults of one trial are all in one part.
struct TestPart {
  std::size_t cluster = 0;
  std::size_t window = 0;
  bool is_marked = false;
  std::int64_t legal_copies = 0;  // See ClusterRun.
  DurationNs duration_ns = 0;     // of the whole test
  ExitCodes exit_codes{};
  std::int64_t skipped_subtests = 0;
  std::vector<faults::Fault> faults{};
};

struct TestFaults {
  std::string failure;  // How the test fails without faults.
  bool is_skipped = false;
  std::vector<TestPart> parts;
  std::vector<std::string> obstacles;  // Why some of its requests get no faults.
  std::vector<std::string> warnings;

  static TestFaults of(const SuiteTest& test, const AloneRun& run);
  traffic::json::value to_json() const;
  static TestFaults from_json(const traffic::json::value& value);
};

// Clients ride these out by themselves, so an unchanged test must survive them.
inline constexpr faults::KindSet kMildFaults = {faults::Kind::retriable, faults::Kind::lost_response,
                                                faults::Kind::lost_request, faults::Kind::crash_broker};

}  // namespace wt::harness::launch
