// What the user has asked of a search, through the command or in C++.
#pragma once

#include <chrono>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "harness/check/oracle/promises.h"
#include "harness/check/oracle/roles.h"
#include "harness/host/system/test_run.h"
#include "sim/kernel/time.h"

namespace wt::harness::search {

class KnownFindings;

enum class FrontEnd : std::uint8_t { command, campaign };

struct Settings {
  FrontEnd front_end = FrontEnd::command;

  std::vector<std::string> only;
  std::optional<std::uint64_t> only_number;  // The planned runs count from 1.
  bool tries_other_classes = false;          // of the faults in `only`, if those pass
  std::vector<std::string> without;
  std::vector<std::string> aimed;  // Only these services get faults, unless there are none.
  bool pairs = false;
  bool every_occurrence = false;
  std::uint64_t random_lists = 0;  // These have a run whatever the time.
  bool has_late_input = false;     // All input arrives once the services are ready.
  bool has_input_faults = false;
  bool lists_only = false;  // No fault is tried.
  std::uint64_t seed = 1;
  std::int64_t shard = 0;
  std::int64_t shards = 1;

  oracle::RoleOverrides overrides;
  oracle::Promises promises;
  std::int64_t repeats = 2;
  std::shared_ptr<const KnownFindings> known;
  std::string debugger;  // This command attaches to the service at each fault.

  std::size_t jobs = 1;
  bool may_lower_jobs = false;  // The user has not chosen their number, so it must fit the services.
  DurationNs time_ns = 0;       // 0: no limit
  DurationNs timeout_ns = 0;    // of one run; 0: it follows from the runs without faults
  std::chrono::steady_clock::time_point began = real_now();
  std::string out;  // The folder for the files of findings. If it is empty, none are kept.
  std::function<bool()> is_interrupted = [] { return false; };
  // It gets whole lines of news, or a line of progress that the next one replaces.
  std::function<void(const std::string& text, bool is_progress)> tell = [](const std::string&, bool) {};

  DurationNs elapsed_ns() const { return std::chrono::nanoseconds(real_now() - began).count(); }
  bool is_time_over() const { return time_ns > 0 && elapsed_ns() >= time_ns; }
  // The runs that are still going then are given up.
  bool is_grace_over() const { return time_ns > 0 && elapsed_ns() >= time_ns + time_ns / 10; }
  // A service may need this long to start, and to receive or write its first record.
  DurationNs start_patience_ns() const { return timeout_ns > 0 ? timeout_ns : 30 * kSecond_ns; }

  // The front end's spelling of an option of the command: "--time" or "Campaign::time".
  std::string option(const std::string& name) const {
    return (front_end == FrontEnd::command ? "--" : "Campaign::") + name;
  }
};

// Why a search cannot begin or go on.
struct SearchError {
  enum class Reason : std::uint8_t {
    unknown_name,
    fails_without_faults,
    never_ends,
    no_service,
    inconclusive,
    internal,
    interrupted,
  };
  Reason reason = Reason::internal;
  std::string message;
};

inline constexpr const char* kNoTimeForFaults = "No fault was tried, because the time was used up.";

}  // namespace wt::harness::search
