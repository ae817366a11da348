// librdkafka's error codes, with their names and descriptions.
#pragma once

#include <librdkafka/rdkafka.h>

#include <algorithm>
#include <initializer_list>
#include <string>

#include "harness/frozen/rdkafka/owned.h"
#include "sim/formats/error_code.h"

namespace wt::rdkafka {

using Code = rd_kafka_resp_err_t;
inline constexpr Code kOk = RD_KAFKA_RESP_ERR_NO_ERROR;

Code code_of(ErrorCode error);

inline bool is_one_of(Code code, std::initializer_list<Code> codes) {
  return std::find(codes.begin(), codes.end(), code) != codes.end();
}

// The same request may succeed later, whatever its API.
bool is_transient(Code code);
// The client has asked the wrong broker.
bool is_misdirected(Code code);

struct Failure {
  enum class Class : std::uint8_t { plain, retriable, abortable, fatal };
  Code code = kOk;
  std::string text;
  Class kind = Class::plain;

  explicit operator bool() const noexcept { return code != kOk; }
};

// Returns null for success.
rd_kafka_error_t* to_error(Failure failure);
// Sets rd_kafka_last_error() and errno, and returns what the functions of the legacy API return.
int set_last_error(Code code);

}  // namespace wt::rdkafka

struct rd_kafka_error_s final : wt::rdkafka::Owned {
  wt::rdkafka::Failure failure;
};
