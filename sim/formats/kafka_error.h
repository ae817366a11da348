// A Kafka error code with a text for the client.
#pragma once

#include <string>
#include <utility>

#include "sim/formats/error_code.h"

namespace wt {

// `message` is empty where a real broker sends null.
struct KafkaError {
  KafkaError() = default;
  explicit KafkaError(ErrorCode c, std::string text = {}) : code(c), message(std::move(text)) {}
  ErrorCode code = ErrorCode::kNone;
  std::string message;

  bool ok() const noexcept { return code == ErrorCode::kNone; }
  friend bool operator==(const KafkaError&, const KafkaError&) = default;
};

}  // namespace wt
