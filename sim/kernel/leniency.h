// Warnings that strict mode lets pass, because an earlier release has accepted the same run.
#pragma once

#include <string>

#include "sim/kernel/kernel.h"

namespace wt {

inline void warn_leniently(Kernel& kernel, const std::string& name, const std::string& sentence) {
  kernel.warnings().add(name, sentence, kernel.now(), /*refused=*/true);
}

// Says that a client has been spared what a real broker would have lost, refused or repeated.
inline void warn_of_difference(Kernel& kernel, const std::string& name, const std::string& sentence) {
  warn_leniently(kernel, "difference." + name, sentence);
}

}  // namespace wt
