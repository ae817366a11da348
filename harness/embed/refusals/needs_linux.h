// The sentence with which the library and the program for another system refuse a feature.
#pragma once

#include <string>

namespace wt::harness {

// `alternative` says what to do on this system, as an imperative.
inline std::string needs_linux(const std::string& feature, const std::string& reason,
                               const std::string& alternative) {
  return feature + " needs Linux, because it " + reason + ". Run it in a Linux container or in WSL 2, or " +
         alternative + ".";
}

}  // namespace wt::harness
