// The faults and the seed of one run.
#pragma once

#include <algorithm>
#include <optional>
#include <string>
#include <vector>

#include "harness/process/faults/fault.h"

namespace wt::harness::search {

using faults::Fault;
using faults::Kind;

// The name of a trial with flowing input begins with these words.
inline constexpr std::string_view kFlowingPrefix = "flowing input: ";
// This pattern leaves out the whole outage stage.
inline constexpr std::string_view kOutageStagePattern = "outages";

struct Trial {
  std::vector<Fault> faults{};
  std::uint64_t seed = 0;
  bool has_flowing_input = false;  // The loaded records arrive one by one while the services work.
  // The stage comes after all other classes, and a time limit may cut it short without making the result
  // inconclusive. It has the outages, flowing input, and deploys, and the faults of the registry, of the disk
  // and during a recovery.
  bool is_in_outage_stage = false;
  std::string test{};  // See Verdict::test. The name of each fault begins with it.

  // The names of its faults, joined by " + ".
  std::string name() const {
    std::string text;
    for (const Fault& fault : faults) text += (text.empty() ? "" : " + ") + fault.name();
    return has_flowing_input ? std::string(kFlowingPrefix) + text : text;
  }
  // A connection then closes only once further requests have had the time to follow.
  Trial with_flowing_input() && {
    has_flowing_input = true;
    for (Fault& fault : faults) {
      if (fault.kind == Kind::lost_response || fault.kind == Kind::lost_request)
        fault.delay_ms = faults::kQueueing_ms;
    }
    return std::move(*this);
  }
  // It strikes the clients of a campaign's own function, and no service.
  bool is_outage_of_function() const {
    return is_in_outage_stage && std::ranges::all_of(faults, [](const Fault& fault) {
             return fault.subject() == faults::Subject::call ||
                    (fault.subject() == faults::Subject::request && !fault.target.is_service);
           });
  }
  bool has_deploy() const { return std::ranges::any_of(faults, &Fault::is_deploy); }
  // A handover needs time, so it comes once more input is waiting. A kill comes after an automatic commit.
  std::optional<DurationNs> deploy_delay_ns() const {
    const auto deploy = std::ranges::find_if(faults, &Fault::is_deploy);
    if (deploy == faults.end()) return std::nullopt;
    return (deploy->kind == Kind::crash ? faults::kPastAutomaticCommit_ms - faults::kQueueing_ms
                                        : faults::kQueueing_ms) *
           kMillisecond_ns;
  }
  bool has(faults::KindSet kinds) const {
    return std::ranges::any_of(faults, [kinds](const Fault& fault) { return kinds.has(fault.kind); });
  }
  bool has(faults::Subject subject) const {
    return std::ranges::find(faults, subject, &Fault::subject) != faults.end();
  }
};

}  // namespace wt::harness::search
