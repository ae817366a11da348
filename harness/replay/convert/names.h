// The names that a scenario gives to recorded clients and to their ids.
#pragma once

#include <absl/strings/ascii.h>

#include <set>
#include <string>

namespace wt::harness::convert {

// Returns an empty text for a client id that tells a reader nothing.
inline std::string name_stem(const std::string& client_id) {
  constexpr std::size_t kLongestName = 40;
  std::string stem = client_id.substr(0, kLongestName);
  std::erase_if(stem, [](char letter) { return !absl::ascii_isgraph(static_cast<unsigned char>(letter)); });
  return stem == "rdkafka" ? "" : stem;
}

inline std::string unique_name(const std::string& stem, std::set<std::string>& taken) {
  std::string name = stem;
  for (int number = 2; !taken.insert(name).second; ++number) name = stem + "-" + std::to_string(number);
  return name;
}

}  // namespace wt::harness::convert
