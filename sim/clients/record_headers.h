// The headers of a record that a simulated client sends or receives. Pulsar calls them properties.
#pragma once

#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "sim/formats/records/record.h"

namespace wt::clients {

using RecordHeaders = std::vector<std::pair<std::string, std::optional<std::string>>>;

inline RecordHeaders copy_headers(const formats::RecordView& record) {
  RecordHeaders headers;
  if (record.header_count == 0) return headers;
  for (const formats::HeaderView& header : record.headers()) {
    headers.emplace_back(std::string(header.key), std::nullopt);
    if (header.value) headers.back().second.emplace(header.value->begin(), header.value->end());
  }
  return headers;
}

}  // namespace wt::clients
