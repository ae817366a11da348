#include "sim/stream/sweeper.h"

#include <utility>

#include "sim/metadata/client.h"
#include "sim/stream/keys.h"

namespace wt::stream {
namespace {

constexpr std::int32_t kSweepPage = 256;

}  // namespace

Sweeper::Sweeper(Process& process, Calls& calls, FaultRules& rules, const StorageOptions& options,
                 DurationNs interval_ns, IsDeleted is_deleted)
    : process_(process),
      calls_(calls),
      options_(options),
      storage_(process, calls, rules, options),
      interval_ns_(interval_ns),
      is_deleted_(std::move(is_deleted)) {}

void Sweeper::start() {
  process_.spawn(run());
}

Task<void> Sweeper::run() {
  for (;;) {
    co_await process_.sleep(interval_ns_);
    // What fails is found again next time.
    Status swept = co_await sweep();
    if (!swept.ok()) process_.trace("stream.sweep.failed"_label, swept.code());
  }
}

// Every stream has a proof from its first moment to its last.
Task<Status> Sweeper::sweep() {
  CallOptions base;
  base.from = options_.node;
  base.to = options_.metadata;
  base.timeout_ns = options_.call_timeout_ns;
  metadata::MetadataClient metadata(process_, calls_, base);
  std::string after;
  for (;;) {
    StatusOr<metadata::ListResponse> page =
        co_await metadata.list(proof_prefix(options_.cluster_id), after, kSweepPage);
    if (!page.ok()) co_return page.status();
    for (std::size_t i = 0; i < page->items.size(); ++i) {
      const std::optional<PartitionKey> found = parse_proof_key(options_.cluster_id, page->items[i].key);
      if (!found || !is_deleted_(found->topic)) continue;
      OpenRequest request;
      request.key = *found;
      Status removed = co_await storage_.remove(request);
      if (!removed.ok()) co_return removed;
    }
    if (!page->more) co_return ok_status();
    after = page->items.back().key;
    co_await process_.yield();
  }
}

}  // namespace wt::stream
