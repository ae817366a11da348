// Seeds for the tests that drive a model from a random stream of their own instead of RapidCheck's
// generators.
#pragma once

#include <rapidcheck/detail/Configuration.h>

#include <cstdint>
#include <numeric>
#include <vector>

namespace wt::test {

// Consecutive seeds that follow from RapidCheck's: new in each run, and repeated with RC_PARAMS=seed=N.
inline std::vector<std::uint64_t> drawn_seeds(std::size_t count) {
  std::vector<std::uint64_t> seeds(count);
  std::iota(seeds.begin(), seeds.end(), rc::detail::configuration().testParams.seed);
  return seeds;
}

}  // namespace wt::test
