// The functions behind the templates of the same names in wavetank/campaign.h. They stay exported, because a
// release has exported them.
#pragma once

#include "wavetank/campaign.h"

namespace wavetank {
inline namespace v1 {
namespace sim {

WAVETANK_API std::vector<Fault> draw_faults(const std::vector<Fault>& candidates, std::uint64_t seed,
                                            int most);
WAVETANK_API std::vector<std::vector<Fault>> shrink_faults(const std::vector<Fault>& faults,
                                                           const std::vector<Fault>& candidates);
WAVETANK_API std::string to_string(const Fault& fault);
WAVETANK_API std::string to_string(const Record& record);
WAVETANK_API std::string to_string(const Failure& failure);

}  // namespace sim
}  // namespace v1
}  // namespace wavetank
