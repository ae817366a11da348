#include "sim/registry/errors.h"

#include <charconv>
#include <string>

#include "absl/strings/cord.h"

namespace wt::registry {
namespace {

constexpr const char* kErrorPayload = "registry.error";

}  // namespace

Status failure(Error error, std::string_view message) {
  Status status = make_status(StatusCode::kFailedPrecondition, message);
  status.SetPayload(kErrorPayload, absl::Cord(std::to_string(static_cast<std::int32_t>(error))));
  return status;
}

Error error_of(const Status& status) {
  const auto payload = status.GetPayload(kErrorPayload);
  if (!payload) return Error::store_failed;
  const std::string digits(*payload);
  std::int32_t code = 0;
  std::from_chars(digits.data(), digits.data() + digits.size(), code);
  return static_cast<Error>(code);
}

Status subject_not_found(std::string_view subject) {
  return failure(Error::subject_not_found, "Subject '" + std::string(subject) + "' not found.");
}

Status version_not_found(std::string_view subject, std::string_view version) {
  return failure(Error::version_not_found,
                 "Version " + std::string(version) + " not found in subject '" + std::string(subject) + "'.");
}

Status schema_not_found(std::string_view id) {
  return failure(Error::schema_not_found, "Schema " + std::string(id) + " not found.");
}

}  // namespace wt::registry
