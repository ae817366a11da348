// The errors of the REST API, as statuses that carry the API's error code.
#pragma once

#include <cstdint>
#include <string_view>

#include "sim/kernel/status.h"

namespace wt::registry {

// The first three digits of a code are its HTTP status.
enum class Error : std::int32_t {
  bad_request = 400,
  unauthorized = 401,
  no_route = 404,
  method_not_allowed = 405,
  not_acceptable = 406,
  unsupported_media_type = 415,
  missing_body = 422,
  subject_not_found = 40401,
  version_not_found = 40402,
  schema_not_found = 40403,
  subject_soft_deleted = 40404,
  subject_not_soft_deleted = 40405,
  version_soft_deleted = 40406,
  version_not_soft_deleted = 40407,
  no_subject_config = 40408,
  no_subject_mode = 40409,
  incompatible_schema = 40901,
  invalid_schema = 42201,
  invalid_version = 42202,
  invalid_level = 42203,
  invalid_mode = 42204,
  not_permitted = 42205,
  reference_exists = 42206,
  invalid_subject = 42208,
  schema_too_large = 42209,
  context_not_empty = 42211,
  store_failed = 50001,
  store_timed_out = 50002,
  forwarding_failed = 50003,
};

Status failure(Error error, std::string_view message);
// Returns `store_failed` for a status that `failure` has not made.
Error error_of(const Status& status);

// Clients and their tests match on the first words of these three messages.
Status subject_not_found(std::string_view subject);
Status version_not_found(std::string_view subject, std::string_view version);
Status schema_not_found(std::string_view id);

}  // namespace wt::registry
