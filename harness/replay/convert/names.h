// The names that a scenario gives to recorded clients and to their ids.
#pragma once

#include <absl/strings/ascii.h>

#include <map>
#include <string>

namespace wt::harness::convert {

// Returns an empty text for a client id that tells a reader nothing.
inline std::string name_stem(const std::string& client_id) {
  constexpr std::size_t kLongestName = 40;
  std::string stem = client_id.substr(0, kLongestName);
  std::erase_if(stem, [](char letter) { return !absl::ascii_isgraph(static_cast<unsigned char>(letter)); });
  return stem == "rdkafka" ? "" : stem;
}

class UniqueNames {
 public:
  void reserve(const std::string& name) { last_numbers_.try_emplace(name, 1); }
  // Returns the stem, or if that is taken, the stem with the lowest free number.
  std::string take(const std::string& stem) {
    std::string name = stem;
    while (!last_numbers_.try_emplace(name, 1).second)
      name = stem + "-" + std::to_string(++last_numbers_.at(stem));
    return name;
  }

 private:
  std::map<std::string, int> last_numbers_;  // For each taken name, the last number that was tried behind it.
};

}  // namespace wt::harness::convert
