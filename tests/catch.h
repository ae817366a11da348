// Catch2 in version 2 or 3, whichever is installed.
#pragma once

#include <string>

#if __has_include(<catch2/catch_version_macros.hpp>)
#include <catch2/catch_test_macros.hpp>
#include <catch2/generators/catch_generators_all.hpp>
#include <catch2/interfaces/catch_interfaces_capture.hpp>
#include <catch2/matchers/catch_matchers_string.hpp>
#include <catch2/matchers/catch_matchers_vector.hpp>

// The matchers under their names of version 2.
namespace Catch {
using Matchers::EndsWith;
using Matchers::Matches;
using Matchers::StartsWith;
using Matchers::VectorContains;
inline auto Contains(const std::string& part) {
  return Matchers::ContainsSubstring(part);
}
}  // namespace Catch
#else
// An exception ends the case that it escapes from, so checks need no handlers of their own.
#define CATCH_CONFIG_FAST_COMPILE
#include <catch2/catch.hpp>
#endif

namespace wt::test {

// Returns the text that a failed assertion prints for the value.
template <class Value>
std::string stringify(const Value& value) {
  return Catch::StringMaker<Value>::convert(value);
}

}  // namespace wt::test
