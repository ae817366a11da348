// Finds the faults that a service with real clients does not survive, from inside a C++ test. It does what
// `wavetank explore` does in real time (docs/reference/real-time.md), so its runs do not repeat exactly. For
// new tests, prefer wavetank/process.h.
//
//   const wavetank::ExploreResult result = wavetank::explore([](wavetank::Cluster& cluster) {
//     cluster.create_topic("orders");
//     return bills_every_order(cluster.kafka_bootstrap());  // your happy-path test
//   });
//   EXPECT_TRUE(result.ok()) << result.report;
#pragma once

#include <cstddef>
#include <functional>
#include <string>
#include <vector>

#include "wavetank/cluster.h"

namespace wavetank {
inline namespace v1 {

// The members from `only` on are the options of `wavetank explore` with the same names.
struct ExploreOptions {
  Options cluster{};  // Each run gets such a cluster. It needs sockets and Drive::thread.
  bool print_progress = true;
  std::vector<std::string> only{};
  std::vector<std::string> spare{};
  std::vector<std::string> target{};
  std::vector<std::string> allow{};
  std::vector<std::string> exactly_once{};
  bool pairs = false;
  int repeats = 2;
  Duration time{0};  // Zero means no limit.
  std::string out = "found";
  // A shell command that starts the service, which finds the cluster in its environment.
  std::string service{};
  // It returns what the service has done outside topics, such as the rows of a table, as lines of text. It is
  // called after the test, once the input is consumed, and possibly more than once. One more call, on a
  // cluster without the test, shows that it can fail.
  std::function<std::string(Cluster&)> check{};
  std::string promises{};  // This is the text of a file for --promises.
};

// A confirmed failure that no known defect of a client library explains.
struct ExploreFinding {
  std::string verdict{};  // "lost", "duplicate", "stuck" and so on
  std::string topic{};
  std::string message{};
  std::string fault{};      // It is a value for ExploreOptions::only.
  std::string recording{};  // The path is empty when the file could not be written.
};

struct ExploreResult {
  std::size_t faults_planned = 0;
  std::size_t faults_tried = 0;  // It is lower than faults_planned when the time ran out.
  std::vector<ExploreFinding> findings{};
  std::string report{};  // It is the text that `wavetank explore` prints.
  // It is false when the service has survived no fault, a failure did not recur, or the report has another
  // line `inconclusive`.
  bool conclusive = true;

  bool ok() const { return findings.empty() && conclusive; }
};

// ExploreFinding and ExploreResult have an operator<<.

// Calls `test` up to six times without faults and then once for each fault, on the calling thread and with a
// new cluster each time. The test fails by returning false or by throwing. Nothing can interrupt it, so it
// needs a deadline of its own, and it must stop its clients and processes before it returns.
//
// Throws Error when the test, the service or the check fails without faults, when no client is a service
// with work to do, or when an option is wrong.
[[nodiscard]] WAVETANK_API ExploreResult explore(const std::function<bool(Cluster&)>& test,
                                                 const ExploreOptions& options = {});

// The folder of the present run, which starts empty and which the service finds in WAVETANK_RUN_DIR. Call it
// on the thread of the test or the check. Outside an exploration it returns an empty string.
WAVETANK_API std::string explore_run_dir();

}  // namespace v1
}  // namespace wavetank

#include "wavetank/compat/explore.h"
