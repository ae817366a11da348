// The files in /proc, /sys and /etc that describe the machine of the simulation.
#pragma once

#include <string>

namespace wt::harness::process {

// Creates them below a folder. The shim generates the content of those that are empty there, and takes
// /proc/self for the folder of every process.
void write_machine_files(const std::string& root);
// A test command also has IPv6, the real machine's names for loopback, and a script for Gradle.
void add_files_of_test_command(const std::string& root);

}  // namespace wt::harness::process
