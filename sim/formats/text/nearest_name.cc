#include "sim/formats/text/nearest_name.h"

#include <algorithm>
#include <numeric>
#include <utility>
#include <vector>

#include "absl/strings/ascii.h"

namespace wt {
namespace {

constexpr std::size_t kMaxDistance = 3;

std::string folded(std::string_view name) {
  std::string out;
  for (const char letter : name) {
    if (letter != '.' && letter != '_' && letter != '-')
      out += absl::ascii_tolower(static_cast<unsigned char>(letter));
  }
  return out;
}

// This is the Levenshtein distance.
std::size_t distance_between(std::string_view from, std::string_view to) {
  std::vector<std::size_t> row(to.size() + 1);
  std::iota(row.begin(), row.end(), std::size_t{0});
  for (const char letter : from) {
    std::size_t diagonal = row[0]++;
    for (std::size_t i = 1; i < row.size(); ++i) {
      const std::size_t replaced = diagonal + (letter == to[i - 1] ? 0 : 1);
      diagonal = std::exchange(row[i], std::min({replaced, row[i] + 1, row[i - 1] + 1}));
    }
  }
  return row.back();
}

}  // namespace

NearestName::NearestName(std::string_view given)
    : given_(folded(given)), distance_(std::min(kMaxDistance, given_.size() / 3) + 1) {}

void NearestName::offer(std::string_view name) {
  const std::string other = folded(name);
  // The lengths alone rule out most names, and any comparison with a very long input.
  if (given_.size() >= other.size() + distance_ || other.size() >= given_.size() + distance_) return;
  const std::size_t distance = distance_between(given_, other);
  if (distance >= distance_) return;
  distance_ = distance;
  nearest_ = name;
}

std::string NearestName::hint() const {
  return nearest_.empty() ? "" : " Did you mean '" + nearest_ + "'?";
}

}  // namespace wt
