// Spreads the samples of many positions over several looks, so that one look costs the same for any number of
// readers.
#pragma once

#include <algorithm>
#include <cstddef>
#include <limits>
#include <optional>

namespace wt::harness::check {

inline constexpr std::size_t kSamplesPerLook = 32;
inline constexpr std::size_t kAllSamples = std::numeric_limits<std::size_t>::max();

template <class Key>
class Rotation {
 public:
  // Visits at most so many entries of an ordered map, from behind the last one of the previous call.
  template <class Map, class Visit>
  void visit(Map& map, std::size_t most, const Visit& visit_entry) {
    auto entry = last_ ? map.upper_bound(*last_) : map.begin();
    for (std::size_t left = std::min(most, map.size()); left > 0; --left, ++entry) {
      if (entry == map.end()) entry = map.begin();
      visit_entry(entry->first, entry->second);
      if (left == 1) last_ = entry->first;
    }
  }

 private:
  std::optional<Key> last_;
};

}  // namespace wt::harness::check
