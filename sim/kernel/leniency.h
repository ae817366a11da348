// Warnings that strict mode lets pass, because an earlier release has accepted the same run.
#pragma once

#include <string>

#include "sim/kernel/kernel.h"

namespace wt {

inline void warn_leniently(Warnings& warnings, TimeNs now_ns, const std::string& name,
                           const std::string& sentence) {
  warnings.add(name, sentence, now_ns, /*refused=*/true);
}

inline void warn_leniently(Kernel& kernel, const std::string& name, const std::string& sentence) {
  warn_leniently(kernel.warnings(), kernel.now(), name, sentence);
}

// Says that a client has been spared what a real broker would have lost, refused or repeated.
inline void warn_of_difference(Kernel& kernel, const std::string& name, const std::string& sentence) {
  kernel.warnings().add_difference("difference." + name, sentence, kernel.now());
}

}  // namespace wt
