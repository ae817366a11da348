// Probes mark rare states, so that a search can report those that none of its runs has reached.
//
//   WT_PROBE(outcome == WriteOutcome::unknown, "coordinator.write.unknown");
//
// A probe registers itself when the program is loaded, so there is no list to keep. It leaves no mark in the
// trace, and nothing in the simulation can read it.
#pragma once

#include <set>
#include <string_view>

#include "sim/kernel/label.h"

namespace wt {

using ProbeNames = std::set<std::string_view>;

class Probe {
 public:
  explicit Probe(std::string_view name) noexcept;
  Probe(const Probe&) = delete;
  Probe& operator=(const Probe&) = delete;

  [[gnu::cold]] void reach() const;
  // Returns the probes of the whole program.
  static ProbeNames all();

 private:
  std::string_view name_;
  const Probe* next_;
};

// Collects the probes that its thread reaches while it is the latest one alive.
class ProbeWatch {
 public:
  ProbeWatch();
  ~ProbeWatch();
  ProbeWatch(const ProbeWatch&) = delete;
  ProbeWatch& operator=(const ProbeWatch&) = delete;

  const ProbeNames& reached() const noexcept { return reached_; }

 private:
  ProbeNames reached_;
  ProbeNames* outer_;
};

template <label_detail::FixedText kName>
inline const Probe kProbe{label_detail::Holder<kName>::info.name};

}  // namespace wt

// The condition must have no effect. It is all that a probe costs until it is reached.
#define WT_PROBE(condition, name)                                                      \
  do {                                                                                 \
    if (__builtin_expect(static_cast<bool>(condition), 0)) ::wt::kProbe<name>.reach(); \
  } while (false)
