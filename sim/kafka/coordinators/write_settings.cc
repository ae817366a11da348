#include "sim/kafka/coordinators/write_settings.h"

#include <cstdint>

#include "sim/config/resolver.h"
#include "sim/config/rows.h"

namespace wt::kafka {
namespace {

WriteSettings write_settings(std::int32_t codec_id, std::int32_t timeout_ms) {
  const bool is_known = formats::is_known_codec(codec_id);
  return {is_known ? static_cast<formats::Codec>(codec_id) : formats::Codec::kNone, from_ms(timeout_ms)};
}

}  // namespace

WriteSettings offsets_write_settings(const GroupCoordinatorOptions& options) {
  const config::Resolver configs(options.static_configs);
  return write_settings(configs.get(config::broker::kOffsetsTopicCompressionCodec),
                        configs.get(config::broker::kOffsetsCommitTimeoutMs));
}

WriteSettings share_state_write_settings(const GroupCoordinatorOptions& options) {
  const config::Resolver configs(options.static_configs);
  return write_settings(configs.get(config::broker::kShareCoordinatorStateTopicCompressionCodec),
                        configs.get(config::broker::kShareCoordinatorWriteTimeoutMs));
}

}  // namespace wt::kafka
