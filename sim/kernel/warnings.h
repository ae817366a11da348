// Warnings tell the user that something was accepted although it has no effect, or is not implemented.
//
//   warn(kernel, WarningKind::ignored_setting, name, "The broker config 'num.io.threads' has no effect.");
//
// A warning reaches standard error, the timeline, the query `warnings` and the output of a failed test. It
// leaves no mark in the trace, so the harness may raise one as well, on the thread that drives the
// simulation.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "sim/kernel/status.h"
#include "sim/kernel/time.h"

namespace wt {

class Kernel;

enum class WarningSeverity : std::uint8_t {
  note,     // It never fails a run.
  warning,  // It is an error in strict mode.
  error,    // What raises it is refused, or else the run fails at its end.
};

enum class WarningKind : std::uint8_t {
#define WT_WARNING(kind, severity) kind,
#include "sim/kernel/warnings.inc"
};

struct Warning {
  std::string name;     // Warnings with the same name are counted in one entry.
  std::string message;  // It is the sentence of the first occurrence.
  TimeNs time_ns = 0;
  std::uint64_t count = 0;
  bool has_spared_client = false;  // A real broker would have lost, refused or repeated something.
};

class Warnings {
 public:
  // This is more than Kafka and Pulsar have settings. Further names are counted under kOverflowName.
  static constexpr std::size_t kMaxNames = 2000;
  static constexpr std::size_t kMaxText_bytes = 1000;
  static constexpr std::string_view kOverflowName = "too.many.warnings";

  void set_strict(bool strict) noexcept { strict_ = strict; }

  // `name` is the setting, route or API, and `message` is a sentence that names it and contains no secret.
  void add(WarningKind kind, std::string_view name, std::string_view message, TimeNs now_ns);
  // Returns InvalidArgument instead of failing the run. The caller must then refuse the request.
  [[nodiscard]] Status add_or_refuse(WarningKind kind, std::string_view name, std::string_view message,
                                     TimeNs now_ns);

  // They are in the order of their first occurrence.
  const std::vector<Warning>& all() const noexcept { return all_; }
  // Counts the occurrences that fail the run, and returns the error of the latest.
  std::uint64_t failures() const noexcept { return failures_; }
  const std::string& last_failure() const noexcept { return last_failure_; }

  // The observer is called for each earlier warning at once, and then for the first occurrence of each new
  // name, until forget() is called with the returned number. It must not change the simulation.
  std::uint64_t observe(std::function<void(const Warning&)> observer);
  void forget(std::uint64_t observer) { observers_.erase(observer); }

 private:
  // Returns the sentence of the error, or an empty one if the warning is none.
  std::string error_of(WarningKind kind, std::string_view message) const;
  void count(WarningKind kind, std::string_view name, std::string_view message, TimeNs now_ns);

  std::vector<Warning> all_;
  std::map<std::string, std::size_t, std::less<>> index_by_name_;
  std::map<std::uint64_t, std::function<void(const Warning&)>> observers_;
  std::uint64_t next_observer_ = 1;
  std::uint64_t failures_ = 0;
  std::string last_failure_;
  bool strict_ = false;
};

// These call Warnings::add() and Warnings::add_or_refuse() at the kernel's time.
void warn(Kernel& kernel, WarningKind kind, std::string_view name, std::string_view message);
[[nodiscard]] Status warn_or_refuse(Kernel& kernel, WarningKind kind, std::string_view name,
                                    std::string_view message);
void warn_of_difference(Kernel& kernel, const std::string& name, std::string_view message);

// Returns the sentence with which strict mode refuses something that would have raised `message`.
std::string strict_refusal(std::string_view message);

}  // namespace wt
