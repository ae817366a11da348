#include "sim/registry/version_index.h"

#include "sim/kernel/hash.h"

namespace wt::registry {

void VersionIndex::add_version(std::int32_t number, std::string_view guid) {
  add_key(number, guid);
  new_versions_.insert(number);
}

void VersionIndex::erase_version(std::int32_t number) {
  new_versions_.erase(number);
  auto entry = by_version_.lower_bound({number, 0});
  while (entry != by_version_.end() && entry->first == number) {
    by_hash_.erase({entry->second, number});
    entry = by_version_.erase(entry);
  }
}

void VersionIndex::add_key(std::int32_t number, std::string_view key) {
  const std::uint64_t hash = hash_text(key);
  by_hash_.emplace(hash, number);
  by_version_.emplace(number, hash);
}

std::vector<std::int32_t> VersionIndex::find(std::string_view key) const {
  const std::uint64_t hash = hash_text(key);
  std::vector<std::int32_t> numbers;
  auto entry = by_hash_.lower_bound({hash, 0});
  for (; entry != by_hash_.end() && entry->first == hash; ++entry) numbers.push_back(entry->second);
  return numbers;
}

}  // namespace wt::registry
