// The one place in which the facts of a run become its verdict.
#pragma once

#include <functional>

#include "harness/check/oracle/oracle.h"

namespace wt::harness::oracle {

// How the calls of a test inside differ from those of the baseline. A call that succeeded must have all its
// effects, and one that failed all or none.
struct CallFacts {
  enum class Kind : std::uint8_t { as_usual, different, not_http, lost_input };
  Kind kind = Kind::as_usual;
  std::vector<std::string> failures{};  // For the report: "POST /orders #1 got no response".
  std::size_t cases = 0;                // Each says which of the failed calls have arrived.
  bool has_all_cases = true;
  bool fails_after_recovery = false;  // The last call began when every backoff was over.
};

// Further baselines that a runner can make on demand. Each returns null if its runs fail.
struct Controls {
  std::function<const Observation*(const std::vector<WrittenRecord>&)> without_input{};
  CallFacts calls{};
  // Few runs show fewer masks, so a run that agrees with them would agree with the thorough baseline too.
  std::function<const Baseline*(std::size_t call_case, bool is_thorough)> with_failed_calls{};
};

// `baseline` is null if only the assertions of a campaign judge the run.
Judgement decide(const Baseline* baseline, const Observation& run, const FaultFacts& faults,
                 const Controls& controls = {});

}  // namespace wt::harness::oracle
