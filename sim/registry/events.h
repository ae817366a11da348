// The events of the schema registry, and of requests that change schemas. See sim/kernel/observer.h.
#pragma once

#include <cstdint>
#include <string_view>

#include "sim/kernel/events.h"

namespace wt::http {
struct Request;
struct Response;
}  // namespace wt::http

namespace wt::events {

// A SchemaResponse with the same `call` follows each of these two, unless the server dies first.
struct RegistryRequest {
  std::uint64_t call = 0;
  const http::Request& request;
  std::string_view subject;
};
struct SchemaDeletion {
  std::uint64_t call = 0;
  std::string_view topic;  // of Pulsar
};

struct SchemaResponse {
  std::uint64_t call = 0;
  const http::Response& response;
};

struct RegistryChange {
  enum class Kind : std::uint8_t {
    registered,
    soft_deleted,
    hard_deleted,
    configured,  // `value` is the compatibility level.
    mode_set,
    rejected,  // `value` is the message.
    ignored,   // `value` names the parameter that has no effect.
  };
  Kind kind = Kind::registered;
  std::string_view subject{};  // It is empty for the global scope.
  std::int64_t version = 0;
  std::int64_t schema_id = 0;
  std::int32_t error_code = 0;
  std::string_view value{};  // It is empty for a setting that is removed.
  std::string_view other_settings{};
};

}  // namespace wt::events
