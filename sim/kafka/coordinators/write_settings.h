// The broker configs that say how a coordinator writes its internal topic.
#pragma once

#include <charconv>
#include <cstdint>
#include <string_view>

#include "sim/broker/partition.h"
#include "sim/formats/records/record_batch.h"
#include "sim/kafka/groups/options.h"

namespace wt::kafka {

struct WriteSettings {
  formats::Codec codec = formats::Codec::kNone;
  DurationNs timeout_ns = 5 * kSecond_ns;  // A write waits so long for the replicas.
};

inline WriteSettings write_settings(const GroupCoordinatorOptions& options, std::string_view codec_config,
                                    std::string_view timeout_config) {
  const auto read = [&options](std::string_view name, std::int32_t number) {
    const auto found = options.static_configs.find(name);
    if (found != options.static_configs.end())
      std::from_chars(found->second.data(), found->second.data() + found->second.size(), number);
    return number;
  };
  WriteSettings settings;
  const std::int32_t codec_id = read(codec_config, 0);
  for (const formats::Codec codec : formats::kAllCodecs) {
    if (static_cast<std::int32_t>(codec) == codec_id) settings.codec = codec;
  }
  if (const std::int32_t timeout_ms = read(timeout_config, 0); timeout_ms > 0)
    settings.timeout_ns = from_ms(timeout_ms);
  return settings;
}

}  // namespace wt::kafka
