// How far the durable subscriptions of a partition hold its log.
#include <algorithm>
#include <limits>

#include "sim/formats/byte_reader.h"
#include "sim/stream/keys.h"
#include "sim/stream/stream.h"

namespace wt::stream {
namespace {

constexpr std::int32_t kPage = 1000;

}  // namespace

// Asked of the store each time, so that it is true whoever leads and whether any subscription is served.
Task<StatusOr<std::int64_t>> Stream::held_from() {
  const std::shared_ptr<Stream> keep_alive = shared_from_this();
  const std::string prefix = cursor_prefix(context_.cluster_id, context_.key);
  std::int64_t ordinal = std::numeric_limits<std::int64_t>::max();
  std::int64_t offset = std::numeric_limits<std::int64_t>::max();
  std::string after;
  for (;;) {
    StatusOr<metadata::ListResponse> page = co_await metadata_.list(prefix, after, kPage);
    if (!page.ok()) co_return page.status();
    for (const metadata::KeyValue& item : page->items) {
      ByteReader record(item.value.bytes());
      ordinal = std::min(ordinal, record.i64());
      // An offset that an administrator has deleted holds nothing any more.
      if (const std::int64_t own = record.i64(); own >= head_.trim_offset) offset = std::min(offset, own);
    }
    if (!page->more) break;
    after = page->items.back().key;
  }
  if (ordinal >= head_.ordinal_end) co_return std::min(head_.committed_end, offset);
  if (ordinal <= head_.trim_ordinal) co_return head_.trim_offset;
  ReadRequest request;
  request.from = ordinal;
  request.coordinate = Coordinate::kOrdinal;
  request.max_entries = 1;
  StatusOr<ReadResult> first = co_await read(request);
  if (!first.ok()) co_return first.status();
  if (first->entries.empty()) co_return head_.trim_offset;
  co_return std::min(first->entries.front().header.base_offset, offset);
}

}  // namespace wt::stream
