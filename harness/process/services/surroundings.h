// What the processes of a run need from the search that runs them: a cluster, faults and a report.
#pragma once

#include <cstdint>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "harness/process/faults/fault.h"
#include "harness/process/services/run_length.h"
#include "harness/process/services/run_settings.h"
#include "sim/kernel/time.h"

namespace wt::harness::process {

// With a latency, several requests can be in flight and no retry loop stops the clock.
inline constexpr DurationNs kLinkLatency_ns = kMillisecond_ns;

inline constexpr std::int64_t kFirstFreePort = 40000;
inline constexpr std::int64_t kFreePorts = 10000;
// Whether bind() may have chosen the port, so that the next instance gets another one.
inline bool is_ephemeral_port(std::int64_t port) {
  return port >= kFirstFreePort && port < kFirstFreePort + kFreePorts;
}

enum class Wire : std::uint8_t { kafka, pulsar, http };

// What a run has to say besides its verdict.
struct Remarks {
  std::set<std::string> notes;
  std::set<std::string> warnings;
  std::set<std::string> lasting_state;  // The servers outside the run in which its processes can leave state.
  std::set<std::string> spared_writes;  // They get no faults of their own.
  Cut cut = Cut::none;                  // The run then has a failure that says nothing about the services.
  bool may_differ = false;              // One of them says why the run need not repeat.
  bool has_machine_limit = false;       // A limit of the real machine has ended the run, at no fixed step.
  bool has_used_checkpoint = false;
  bool has_missed_checkpoint = false;  // The run has left the course to its checkpoint, and shows nothing.
  std::uint64_t trace = 0;     // It covers the thread switches, and all that the processes have written.
  std::uint64_t commands = 0;  // This hash of the commands is 0 in a run without processes.
};

class Surroundings {
 public:
  virtual ~Surroundings() = default;

  virtual TimeNs now_ns() const = 0;
  // Nothing from the cluster or the test reaches a process before this time, unless a process causes that.
  virtual TimeNs passive_until_ns() const = 0;
  // Takes a listener of SimulatedCluster, and returns 0 if it refuses the connection.
  virtual std::uint64_t connect_listener(std::size_t listener) = 0;
  virtual void write(std::uint64_t connection, std::string_view bytes) = 0;
  virtual void close(std::uint64_t connection) = 0;

  // Counts a pass of a fault, and returns whether it strikes. A run passes its sequels, which
  // come while a thread is slow, only after that.
  virtual bool offer_fault(faults::Kind kind, const faults::Moment& moment, faults::KindSet sequels) = 0;
  virtual void note_event(const std::string& who, const std::string& what) = 0;
  virtual void note_failure(const std::string& check, const std::string& what) = 0;
  virtual bool failed() const = 0;
};

}  // namespace wt::harness::process
