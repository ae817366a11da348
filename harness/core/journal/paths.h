// Our paths are strings in UTF-8. On Windows, <filesystem> and <fstream> would read them in another encoding.
#pragma once

#include <filesystem>
#include <string>
#include <type_traits>

#include "sim/formats/text/utf8.h"

namespace wt::harness {

// The way back is path::string(), which gives UTF-8 with libstdc++.
inline std::filesystem::path to_path(const std::string& text) {
  if constexpr (std::is_same_v<std::filesystem::path::value_type, char>) return text;
  const std::string valid = as_utf8(text);
  return std::u8string(valid.begin(), valid.end());
}

}  // namespace wt::harness
