// Checks the guess that each JSON value in a file of bare values is the value of one record.
#pragma once

#include <cstdint>
#include <string>

#include "sim/cluster/json_fields.h"
#include "sim/kernel/status.h"

namespace wt::cluster::dump {

// Whether an object has a position and a value under the names that exporters use. A dead letter or an outbox
// row can have them too.
bool looks_like_record(const json::object& fields);

class BareJson {
 public:
  // Refuses a value that is certainly a whole record. `arrays` counts the outermost arrays that have begun.
  Status check(const json::value& value, std::int64_t line, bool is_item, std::int64_t arrays);
  // Refuses a file whose lines certainly have a key and a value.
  Status finish();
  // Says why the values may not be what their author meant. It is empty if nothing suggests that.
  const std::string& doubt() const noexcept { return doubt_; }

 private:
  void count_in_line(const json::value& value, std::int64_t line);

  std::int64_t values_ = 0;
  std::int64_t first_line_ = 0;
  std::int64_t line_ = 0;  // The latest value begins there.
  bool has_only_pairs_ = true;
  bool has_distinct_keys_ = true;  // The first value of each pair has one shape, which no second one has.
  std::string key_shape_;
  std::string doubt_;
};

}  // namespace wt::cluster::dump
