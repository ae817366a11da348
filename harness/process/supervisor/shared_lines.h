// A set of texts in a file, to which all jobs of a search add.
#pragma once

#include <fstream>
#include <set>
#include <string>
#include <utility>

namespace wt::harness::process {

class SharedLines {
 public:
  static constexpr std::size_t kMost = 200;

  explicit SharedLines(std::string path) : path_(std::move(path)) {}

  std::set<std::string> all() const {
    std::set<std::string> lines;
    std::ifstream file(path_);
    for (std::string line; std::getline(file, line, '\0');) lines.insert(line);
    return lines;
  }

  void add(const std::string& line) const {
    const std::set<std::string> known = all();
    if (known.size() < kMost && !known.contains(line)) std::ofstream(path_, std::ios::app) << line + '\0';
  }

 private:
  std::string path_;
};

}  // namespace wt::harness::process
