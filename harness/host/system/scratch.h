// A temporary folder with a numbered folder for each run. It is removed with its owner.
#pragma once

#include <cstdint>
#include <filesystem>
#include <string>

#include "harness/core/journal/paths.h"
#include "harness/host/system/files.h"

namespace wt::harness {

class Scratch {
 public:
  // It lies in TMPDIR.
  explicit Scratch(const std::string& purpose = "explore") {
    std::error_code error;
    const std::filesystem::path parent =
        std::filesystem::canonical(std::filesystem::temp_directory_path(error), error);
    path_ = (parent / to_path("wavetank-" + purpose + "-XXXXXX")).string();
    if (error || !create_unique_folder(path_)) path_.clear();
  }
  Scratch(const Scratch&) = delete;
  Scratch& operator=(const Scratch&) = delete;
  ~Scratch() {
    std::error_code ignored;
    if (exists()) std::filesystem::remove_all(to_path(path_), ignored);
  }

  bool exists() const noexcept { return !path_.empty(); }
  const std::string& path() const noexcept { return path_; }
  std::string folder_of(std::uint64_t run) const { return path_ + "/" + std::to_string(run); }

 private:
  std::string path_;
};

}  // namespace wt::harness
