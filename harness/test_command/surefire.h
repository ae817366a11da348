// What the files of Surefire and Failsafe say about a run of Maven.
#pragma once

#include <filesystem>
#include <string>
#include <vector>

namespace wt::harness::launch {

// The JVMs in the simulation get this property, and their reports list it.
inline constexpr const char* kSimulatedProperty = "wavetank.simulated";

// Both return a warning, or nothing. The first takes the command of a forked JVM, and the second that of
// Maven.
std::string check_surefire_version(const std::vector<std::string>& command);
std::string check_for_real_time(const std::vector<std::string>& maven, std::filesystem::file_time_type began);

}  // namespace wt::harness::launch
