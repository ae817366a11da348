// Turns what the controller responds into the failure of a command.
#pragma once

#include <string>
#include <string_view>

#include "sim/cluster/commands/command.h"
#include "sim/config/catalog.h"
#include "sim/controller/errors.h"

namespace wt::cluster::commands {

inline Failure controller_failure(const controller::Error& error) {
  constexpr std::string_view kUnknownConfig = "Unknown topic config name: ";
  std::string message = error.message.empty() ? std::string(general_message(error.code)) : error.message;
  if (message.starts_with(kUnknownConfig)) {
    const std::string hint =
        config::nearest_name_hint(config::ResourceType::topic, message.substr(kUnknownConfig.size()));
    if (!hint.empty()) message += "." + hint;
  }
  switch (error.code) {
    case ErrorCode::kTopicAlreadyExists:
      return {"already_exists", message};
    case ErrorCode::kUnknownTopicOrPartition:
    case ErrorCode::kUnknownTopicId:
    case ErrorCode::kBrokerIdNotRegistered:
      return not_found(message);
    case ErrorCode::kRequestTimedOut:
      return {"timed_out", message};
    default:
      return invalid(message);
  }
}

inline Failure controller_failure(const Status& status) {
  return {"timed_out", "The controller did not respond: " + std::string(message_of(status)) + "."};
}

}  // namespace wt::cluster::commands
