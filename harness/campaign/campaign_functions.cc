#include "harness/campaign/campaign_functions.h"

namespace wavetank {
inline namespace v1 {
namespace detail {

std::vector<sim::Fault> drawn_faults(const std::vector<sim::Fault>& candidates, std::uint64_t seed,
                                     int most) {
  return sim::draw_faults(candidates, seed, most);
}
std::vector<std::vector<sim::Fault>> shrunk_faults(const std::vector<sim::Fault>& faults,
                                                   const std::vector<sim::Fault>& candidates) {
  return sim::shrink_faults(faults, candidates);
}
std::string described(const sim::Fault& fault) {
  return sim::to_string(fault);
}
std::string described(const sim::Record& record) {
  return sim::to_string(record);
}
std::string described(const sim::Failure& failure) {
  return sim::to_string(failure);
}

}  // namespace detail
}  // namespace v1
}  // namespace wavetank
