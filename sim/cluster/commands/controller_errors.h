// Turns what the controller responds into the failure of a command.
#pragma once

#include "sim/cluster/commands/command.h"
#include "sim/controller/errors.h"

namespace wt::cluster::commands {

inline Failure controller_failure(const controller::Error& error) {
  const std::string message =
      error.message.empty() ? std::string(general_message(error.code)) : error.message;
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
