#include "harness/search/run_folder.h"

#include <filesystem>

namespace wt::harness::search {

namespace fs = std::filesystem;

std::string cluster_folder(const std::string& run_folder, std::size_t number) {
  return run_folder + "/cluster-" + std::to_string(number);
}

std::optional<std::size_t> claim_cluster_number(const std::string& run_folder) {
  std::error_code error;
  for (std::size_t number = 0; !error; ++number) {
    if (std::filesystem::create_directory(cluster_folder(run_folder, number), error)) return number;
  }
  return std::nullopt;
}

bool file_exists(const std::string& path) {
  std::error_code ignored;
  return fs::exists(path, ignored);
}

}  // namespace wt::harness::search
