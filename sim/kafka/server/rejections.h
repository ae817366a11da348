// The errors in responses.
#pragma once

#include <string_view>

#include "sim/formats/schema/schema.h"
#include "sim/kafka/wire/error_code.h"

namespace wt::kafka {

struct Reply;
struct RequestContext;

struct FoundError {
  ErrorCode code = ErrorCode::kNone;
  std::string_view message{};  // The one beside the code, which lives as long as the response.
};

// Returns the error of this struct itself, and not of those in it.
FoundError own_error(const schema::Table& table, const void* object);
// Returns the first error in a message, wherever it is, or the first that `is_wanted`.
FoundError find_error(const schema::Table& table, const void* object, bool (*is_wanted)(ErrorCode) = nullptr);
inline ErrorCode first_error(const schema::Table& table, const void* object) {
  return find_error(table, object).code;
}

// Returns the epoch that a request of a transactional producer claims, or -1.
std::int16_t producer_epoch_in(const schema::AnyMessage& request);

// Traces a request of a transactional producer that the broker has rejected for its epoch. Observers thus
// learn of a zombie without watching requests, which would turn the fast path off.
void trace_stale_producer(const RequestContext& context, const Reply& reply);

}  // namespace wt::kafka
