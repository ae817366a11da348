#include "harness/check/traffic/json_access.h"

#include <cstdio>
#include <filesystem>
#include <fstream>
#include <sstream>

#include "harness/core/journal/paths.h"
#include "sim/formats/text/utf8.h"

namespace wt::harness::traffic {

json::array to_array(const std::vector<std::string>& texts) {
  json::array array;
  for (const std::string& text : texts) array.emplace_back(as_utf8(text));
  return array;
}

std::string read_file(const std::string& path) {
  const std::ifstream file(to_path(path), std::ios::binary);
  std::ostringstream text;
  text << file.rdbuf();
  return text.str();
}

bool write_file(const std::string& path, const std::string& text) {
  const std::string scratch = path + ".new";
  std::ofstream file(to_path(scratch), std::ios::binary | std::ios::trunc);
  file << text;
  file.close();
  if (!file.good()) return false;
  std::error_code error;
  std::filesystem::rename(to_path(scratch), to_path(path), error);
  return !error;
}

}  // namespace wt::harness::traffic
