// Replaces the secrets in whole requests of both protocols, in the fields that their tables mark.
#pragma once

#include <cstdint>
#include <optional>

#include "harness/core/secrets/logins.h"
#include "sim/formats/slice.h"

namespace wt::harness::secrets {

bool kafka_request_has_secrets(std::int16_t api_key);
bool pulsar_command_has_secrets(std::int32_t type);

// These take a frame without its length. They return another with its length, or nothing if it has no secret.
// One that cannot be read may hide a secret anywhere, and becomes bytes that cannot be read either.
std::optional<Slice> in_kafka_request(const Logins& logins, const Slice& frame);
std::optional<Slice> in_pulsar_command(const Logins& logins, const Slice& frame);

// Returns the bytes behind their length.
Slice as_frame(std::string_view bytes);

// No frame of either protocol can be read from such bytes.
inline constexpr char kUnreadable = '\xFF';

}  // namespace wt::harness::secrets
