// The hashes whose entries a limit has displaced, in a fixed size. It may name too many, and never too few.
#pragma once

#include <cstdint>
#include <vector>

#include "sim/kernel/hash.h"

namespace wt::traffic {

class Forgotten {
 public:
  void add(std::uint64_t hash) {
    bits_.resize(kBits);
    bits_[mix64(hash) % kBits] = true;
  }
  bool may_have(std::uint64_t hash) const { return !bits_.empty() && bits_[mix64(hash) % kBits]; }

 private:
  static constexpr std::size_t kBits = std::size_t{1} << 22U;

  std::vector<bool> bits_;
};

}  // namespace wt::traffic
