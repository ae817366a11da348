// The errors of a search as those of the public library.
#pragma once

#include "harness/search/settings.h"
#include "wavetank/types.h"

namespace wavetank {
inline namespace v1 {
namespace detail {

[[noreturn]] inline void throw_search_error(const wt::harness::search::SearchError& error) {
  using Reason = wt::harness::search::SearchError::Reason;
  ErrorCode code = ErrorCode::invalid_argument;
  if (error.reason == Reason::no_service || error.reason == Reason::unknown_name) code = ErrorCode::not_found;
  if (error.reason == Reason::internal) code = ErrorCode::incomplete;
  throw Error(code, error.message);
}

}  // namespace detail
}  // namespace v1
}  // namespace wavetank
