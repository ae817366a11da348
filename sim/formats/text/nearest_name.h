// Finds the name that a user has probably meant.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>

namespace wt {

// Compares without regard to letter case, and ignores '.', '_' and '-'.
class NearestName {
 public:
  explicit NearestName(std::string_view given);
  void offer(std::string_view name);
  // Returns " Did you mean 'NAME'?", or an empty string if no name that was offered is close.
  std::string hint() const;

 private:
  std::string given_;
  std::string nearest_;
  std::size_t distance_;
};

}  // namespace wt
