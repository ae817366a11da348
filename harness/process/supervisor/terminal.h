// What the supervisor needs from `wavetank test`.
#pragma once

#include <optional>
#include <string>
#include <string_view>

namespace wt::harness::process {

class Terminal {
 public:
  virtual ~Terminal() = default;

  // Takes 1 for standard output, and 2 for standard error.
  virtual void print(int descriptor, std::string_view text) = 0;
  // Waits for standard input if it `is_needed`, or known to be on its way. The text is empty at its end.
  virtual std::optional<std::string> read(bool is_needed) = 0;
};

}  // namespace wt::harness::process
