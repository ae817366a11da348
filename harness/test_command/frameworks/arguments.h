// The arguments with which a compiled test program lists its tests, or runs them and writes a report.
#pragma once

#include "harness/test_command/frameworks/reports.h"

namespace wt::harness::launch {

// Both take and return the arguments behind the program. Go, and Catch2 2 for its list, ignore `report` and
// print.
std::vector<std::string> listing_arguments(Framework framework, std::vector<std::string> given,
                                           const std::string& report);
// Without a test, those run that the given arguments select.
std::vector<std::string> running_arguments(Framework framework, std::vector<std::string> given,
                                           const std::string& report, const std::string& test);

// Removes each option whose name matches the pattern, and returns the last value.
std::string take_options(std::vector<std::string>& arguments, const std::string& names);

}  // namespace wt::harness::launch
