// Enforces the client quotas in a broker's metadata, in integer arithmetic on the virtual clock.
#pragma once

#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <string>
#include <tuple>

#include "sim/kafka/server/context.h"
#include "sim/kafka/server/service.h"

namespace wt::kafka {

// The clients that share a quota: its name, and their user and client id as far as it distinguishes them.
using QuotaGroup = std::tuple<std::string, std::optional<std::string>, std::optional<std::string>>;

// The byte rates that one broker measures.
class ByteQuotas {
 public:
  // Counts the records of a Produce request or a Fetch response, and returns the throttle time in
  // milliseconds. A Fetch response that would exceed the quota loses its records.
  std::int64_t charge(const RequestContext& context, Reply& reply);

 private:
  struct Sample {
    std::int64_t start_ms = 0;
    std::int64_t bytes = 0;
  };
  std::map<QuotaGroup, std::deque<Sample>> samples_;
};

// The token buckets of `controller_mutation_rate`. A token is a millionth of a partition.
class MutationQuotas {
 public:
  struct Bucket {
    std::int64_t tokens = 0;
    std::int64_t filled_ms = -1;
  };
  std::map<QuotaGroup, Bucket> buckets;
};

// Runs the request's handler within the quotas that apply before it: the size of a Fetch, and the rate of
// partition mutations.
Task<Reply> run_within_quotas(RequestContext& context);

// Charges `controller_mutation_rate` for a topic that the broker is about to create for the client, and
// returns false while the client's bucket is in debt. The client is not throttled, since it has not asked the
// controller.
bool admit_automatic_creation(const RequestContext& context, std::int64_t partitions);

// Puts the throttle time into the response, if it has such a field, and mutes the connection for that long.
void throttle_client(const RequestContext& context, Reply& reply, std::int64_t time_ms);

}  // namespace wt::kafka
