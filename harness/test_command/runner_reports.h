// The reports and the coverage data of a test runner, which become real while a run's other files stay
// private.
#pragma once

#include <filesystem>
#include <set>
#include <string>
#include <vector>

namespace wt::harness::launch {

// `copies` mirrors the machine's absolute paths. Moves the reports among them to those paths, and returns the
// paths. One that cannot be written stays, with a warning.
std::set<std::string> deliver_reports(const std::filesystem::path& copies,
                                      const std::vector<std::string>& command,
                                      std::set<std::string>& warnings);

}  // namespace wt::harness::launch
