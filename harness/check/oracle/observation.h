// All that the oracle is told about one run.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "harness/check/oracle/verdict.h"
#include "harness/check/traffic/history.h"

namespace wt::harness::oracle {

struct CheckOutput {
  int exit_code = 0;
  std::string text{};
  std::string errors{};  // They are not compared.
  bool stopped = false;  // The check was ended, because it took too long or printed too much.
};
// Returns the lines that `other` lacks, sorted.
std::vector<std::string> lines_only_in(const CheckOutput& one, const CheckOutput& other);
// Returns "- LINE" for the first lines that only `expected` has, and "+ LINE" for those of `actual`. The
// order of lines does not count, because a query without ORDER BY has none. An exit code other than 0 is a
// line.
std::vector<std::string> differing_lines(const CheckOutput& expected, const CheckOutput& actual);
// Returns `none` if the outputs have the same lines.
Symptom check_symptom(const CheckOutput& expected, const CheckOutput& actual);

// A run without a test has the default.
struct TestResult {
  bool failed = false;
  bool has_known_calls = false;  // The runs without faults had calls with the same results.
};

// Why a run has ended before its time.
struct Abort {
  enum class Kind : std::uint8_t {
    crash,       // A process has died of its own signal, or has passed a limit.
    spin,        // A thread computes without end.
    never_idle,  // The services keep working, restarting or waiting.
    no_start,
    assertion,   // of a campaign's function, or of Wavetank itself
    time_limit,  // of the run, in real time
  };
  Kind kind = Kind::assertion;
  std::string text{};
  std::string check{};          // "process.crashed"
  bool fails_campaign = false;  // A campaign reports every abort under the name of its check.
};

// Unless it was aborted, the run has gone on until nothing more could come.
struct Observation {
  traffic::History history;
  TestResult test{};
  std::optional<CheckOutput> check{};
  std::optional<Abort> abort{};
  bool has_history = true;
  // What the services have left undone when they got more input after the run: "billing receives no record".
  std::string unhandled{};
};

// What the faults of a run do. A flag is set if it holds for any of them.
struct FaultFacts {
  std::size_t count = 0;
  std::size_t at_requests = 0;  // So many of them mark a request of the history as hit when they strike.
  // When the first of the others struck, such as a fault of a process or of a point in the cluster.
  std::optional<TimeNs> struck_ns{};
  bool kills = false;        // It kills the service at a request, or some time after one.
  bool kills_later = false;  // The kill does not come at once: `stall and kill`, `kill while processing`.
  bool makes_zombie = false;
  bool rebalances = false;  // Records on their way to a member must be delivered again.
  bool evicts = false;      // It evicts a member or fences a transaction, which voids a commit.
  bool refuses = false;
  bool gives_retriable_error = false;
  DurationNs error_delay_ns = 0;  // The connection's next request waits so long for that error.
  bool loses_request = false;
  bool loses_response = false;
  bool fails_broker = false;  // This includes the faults of replication.
  bool of_replication = false;
  bool is_restartable = false;                   // The service that it is aimed at can be started again.
  std::vector<std::string> unclean_elections{};  // It elects a stale replica of these topics.
  bool fails_peer = false;                       // A peer, or the way to it, fails.
  bool crashes_peer = false;                     // The peer's other clients notice that too.
  DurationNs longest_delay_ns = 0;
  bool delays_response = false;  // of a broker, so that a timeout of the service itself may expire
  bool lasts = false;            // More requests fail than the one that it strikes.
  bool hands_over = false;       // An instance gets SIGTERM, or a second one joins.
  bool breaks = false;           // A fault is neither such a handover nor a short delay.
  bool has_unstruck = false;
  std::string unobserved_target{};  // All are aimed at this service, whose effects nothing shows.
  bool repeats_input = false;
  bool adds_partition = false;
  bool moves_offsets = false;  // The input has other offsets than without faults.
  std::vector<traffic::WrittenRecord> unreadable_inputs{};  // as they are without faults
};

}  // namespace wt::harness::oracle
