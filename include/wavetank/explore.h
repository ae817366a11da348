// Finds the faults that a service with real clients does not survive, from inside a C++ test. It does what
// `wavetank explore` does for a command, which docs/explore.md describes.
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
  Options cluster;  // Each run gets such a cluster. It needs sockets and Drive::thread.
  bool print_progress = true;
  std::vector<std::string> only;
  std::vector<std::string> spare;
  std::vector<std::string> target;
  std::vector<std::string> allow;
  std::vector<std::string> exactly_once;
  bool pairs = false;
  int repeats = 2;
  Duration time{0};  // Zero means no limit.
  std::string out = "found";
};

// A confirmed failure that no known defect of a client library explains.
struct ExploreFinding {
  std::string verdict;  // "lost", "duplicate", "stuck" and so on
  std::string topic;
  std::string message;
  std::string fault;      // It is a value for ExploreOptions::only.
  std::string recording;  // The path is empty when the file could not be written.
};

struct ExploreResult {
  std::size_t faults_planned = 0;
  std::size_t faults_tried = 0;  // It is lower than faults_planned when the time ran out.
  std::vector<ExploreFinding> findings;
  std::string report;  // It is the text that `wavetank explore` prints.

  bool ok() const { return findings.empty(); }
};

// Calls `test` twice without faults and then once for each fault, on the calling thread and with a new
// cluster each time. The test fails by returning false or by throwing. Nothing can interrupt it, so it needs
// a deadline of its own, and it must stop its clients and processes before it returns.
//
// Throws Error when the test fails without faults, when none of its clients is a service, or when an option
// is wrong.
WAVETANK_API ExploreResult explore(const std::function<bool(Cluster&)>& test,
                                   const ExploreOptions& options = {});

}  // namespace v1
}  // namespace wavetank
