#include "sim/registry/schema_cache.h"

#include "sim/registry/limits.h"

namespace wt::registry {
namespace {

// An entry and the fixed parts of a schema take about this much.
constexpr std::size_t kEntry_bytes = 512;

}  // namespace

SchemaPtr SchemaCache::find(std::int64_t serial) const {
  const auto found = entries_.find(serial);
  return found == entries_.end() ? nullptr : found->second.schema;
}

void SchemaCache::keep(std::span<const Item> items) {
  for (auto item = items.rbegin(); item != items.rend(); ++item) {
    Entry& entry = entries_[item->serial];
    if (entry.schema == nullptr) {
      entry.schema = item->schema;
      entry.size_bytes = kEntry_bytes + item->schema->memory_bytes();
      size_bytes_ += entry.size_bytes;
    }
    serials_by_last_use_.erase(entry.last_use);
    entry.last_use = ++uses_;
    serials_by_last_use_.emplace_hint(serials_by_last_use_.end(), entry.last_use, item->serial);
  }
  while (size_bytes_ > kMaxCached_bytes && entries_.size() > items.size())
    erase(serials_by_last_use_.begin()->second);
}

void SchemaCache::erase(std::int64_t serial) {
  const auto found = entries_.find(serial);
  if (found == entries_.end()) return;
  size_bytes_ -= found->second.size_bytes;
  serials_by_last_use_.erase(found->second.last_use);
  entries_.erase(found);
}

}  // namespace wt::registry
