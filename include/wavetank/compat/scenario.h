// The part of wavetank/scenario.h that keeps programs of earlier releases compiling. Only that header
// includes it.
#pragma once

#include <ostream>

namespace wavetank {
inline namespace v1 {

// It is a template, so that a program's own operator takes precedence.
template <class Traits>
std::basic_ostream<char, Traits>& operator<<(std::basic_ostream<char, Traits>& out,
                                             const ScenarioResult& result) {
  return out << result.report.c_str();
}

}  // namespace v1
}  // namespace wavetank
