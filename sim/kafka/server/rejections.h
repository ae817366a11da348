// The errors in responses.
#pragma once

#include "sim/formats/schema/schema.h"
#include "sim/kafka/wire/error_code.h"

namespace wt::kafka {

struct Reply;
struct RequestContext;

// Returns the first error in a message, wherever it is.
ErrorCode first_error(const schema::Table& table, const void* object);

// Traces a request of a transactional producer that the broker has rejected for its epoch. Observers thus
// learn of a zombie without watching requests, which would turn the fast path off.
void trace_stale_producer(const RequestContext& context, const Reply& reply);

}  // namespace wt::kafka
