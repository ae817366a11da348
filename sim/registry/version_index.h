// Finds the versions of one subject by hashes of their schemas, so that no search visits all versions.
#pragma once

#include <cstdint>
#include <set>
#include <string_view>
#include <utility>
#include <vector>

namespace wt::registry {

// Different keys can have one hash, so the caller must check the versions that it finds.
class VersionIndex {
 public:
  // Adds a version under the guid of its schema. Its other keys can take parsing, so they come on demand.
  void add_version(std::int32_t number, std::string_view guid);
  void erase_version(std::int32_t number);

  // Returns the versions that were added since the last call, whose other keys the caller must add.
  std::set<std::int32_t> take_new_versions() { return std::exchange(new_versions_, {}); }
  void add_key(std::int32_t number, std::string_view key);

  // Returns the versions in ascending order.
  std::vector<std::int32_t> find(std::string_view key) const;

 private:
  std::set<std::pair<std::uint64_t, std::int32_t>> by_hash_;
  std::set<std::pair<std::int32_t, std::uint64_t>> by_version_;
  std::set<std::int32_t> new_versions_;
};

}  // namespace wt::registry
