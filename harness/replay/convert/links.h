// Which outputs stem from which inputs. A link needs one part that identifies every input, such as
// `value.id`, and one part of the outputs that repeats it. A word that two records merely share is none.
#pragma once

#include <cstddef>
#include <map>
#include <string>
#include <vector>

#include "harness/check/traffic/history.h"

namespace wt::harness::convert {

using RecordList = std::vector<const traffic::WrittenRecord*>;

struct Links {
  std::map<std::size_t, std::size_t> input_of{};  // by their places in the two lists
  std::string parts{};                            // "value.id and value.order"
  std::string doubt{};                            // Why there are none. It is empty if there are links.
};

// No two inputs may have the same key and value.
Links find_links(const RecordList& inputs, const RecordList& outputs);

}  // namespace wt::harness::convert
