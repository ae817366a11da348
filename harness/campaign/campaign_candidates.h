// The faults that a property draws from, and those that a campaign accepts from its caller.
#pragma once

#include "harness/campaign/campaign_player.h"
#include "harness/search/virtual_runner.h"

namespace wavetank {
inline namespace v1 {
namespace sim {

// Returns the outages of the calls that the run's simulated clients have made. The oracle takes those clients
// for the source of its input, so a function that it judges gets none.
std::vector<faults::Fault> call_faults(const search::Played& played, std::uint64_t passes);

// What real clients have done only after Run::heal(), so that no fault can reach it.
struct UntriedWork {
  std::string sentence;  // It is empty if there is none.
  bool is_all = false;   // No client's work and no point of the function gets a fault.
};
UntriedWork untried_work(const search::Played& baseline_run);

// `probe` plays a run with one fault, because a program passes some points only while it recovers.
std::vector<Fault> candidate_faults(const search::Played& baseline_run, const search::Catalogue& catalogue,
                                    std::uint64_t passes,
                                    const std::function<search::Played(const Fault&)>& probe);

// Reads the name that a user has given a fault, and returns whether only a run without faults can resolve it.
// That holds for a deploy, and for a fault at a request of a process, such as "kill before Produce invoices".
bool needs_catalogue(const faults::Fault& fault);

}  // namespace sim
}  // namespace v1
}  // namespace wavetank
