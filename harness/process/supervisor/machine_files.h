// The files in /proc, /sys and /etc that describe the machine of the simulation.
#pragma once

#include <string>

namespace wt::harness::process {

// Creates them below a folder. The shim generates the content of those that are empty there, and takes
// /proc/self for the folder of every process.
void write_machine_files(const std::string& root);
// Adds the names that the real /etc/hosts has for loopback.
void adopt_local_names(const std::string& root);

}  // namespace wt::harness::process
