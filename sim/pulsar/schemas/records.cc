#include "sim/pulsar/schemas/records.h"

namespace wt::pulsar {

// clang-format off
WT_STRUCT(SchemaHead,
    WT_FIELD(topic_id).required(1),
    WT_FIELD(metadata_offset).required(2),
    WT_FIELD(next_version).required(3));
WT_STRUCT(SchemaRecord,
    WT_FIELD(version).required(1),
    WT_FIELD(timestamp_ms).required(2),
    WT_FIELD(schema).required(3));
// clang-format on

std::string schema_prefix(std::string_view cluster_id, std::string_view topic) {
  return std::string(cluster_id) + "/s/" + std::string(topic) + "/";
}

std::string schema_head_key(const std::string& prefix) {
  return prefix + "h";
}

std::string schema_version_key(const std::string& prefix, std::int64_t version) {
  constexpr std::size_t kDigits = 19;
  const std::string digits = std::to_string(version);
  return prefix + "v" + std::string(kDigits - digits.size(), '0') + digits;
}

}  // namespace wt::pulsar
