// The parsed schemas that were used last. A parsed schema takes many times the memory of its text.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <span>

#include "sim/registry/schema.h"

namespace wt::registry {

// The keys are values of `StoredSchema::serial`.
class SchemaCache {
 public:
  struct Item {
    std::int64_t serial = 0;
    SchemaPtr schema;
  };

  // Returns nullptr if the schema is not here.
  SchemaPtr find(std::int64_t serial) const;
  // Keeps these schemas, and evicts others while the cache exceeds kMaxCached_bytes. Each must come after all
  // that it refers to, so that it is evicted before them. Evicting a schema that another one holds would
  // free nothing.
  void keep(std::span<const Item> items);
  void erase(std::int64_t serial);

  std::size_t size_bytes() const { return size_bytes_; }

 private:
  struct Entry {
    SchemaPtr schema;
    std::size_t size_bytes = 0;
    std::int64_t last_use = 0;
  };

  std::map<std::int64_t, Entry> entries_;
  std::map<std::int64_t, std::int64_t> serials_by_last_use_;
  std::int64_t uses_ = 0;
  std::size_t size_bytes_ = 0;
};

}  // namespace wt::registry
