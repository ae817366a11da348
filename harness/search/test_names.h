// The name of a trial under `wavetank test` has its test before each fault, so that --only can find both.
#pragma once

#include <absl/strings/str_replace.h>

#include <string>

namespace wt::harness::search {

inline std::string name_within_test(const std::string& trial, const std::string& test) {
  return test.empty() ? trial : absl::StrReplaceAll(trial, {{test + ": ", ""}});
}

}  // namespace wt::harness::search
