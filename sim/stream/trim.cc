#include <algorithm>
#include <utility>

#include "sim/formats/crc32c.h"
#include "sim/stream/attempt.h"
#include "sim/stream/records.h"

namespace wt::stream {
namespace {

constexpr std::size_t kKeptCheckpoints = 2;
constexpr std::int32_t kTrimTries = 8;
constexpr std::int32_t kCheckpointPage = 64;

struct FoundBinding {
  Binding binding;
  metadata::Version version = 0;
};

Task<StatusOr<FoundBinding>> read_binding(metadata::MetadataClient& metadata, std::string key,
                                          StreamId stream) {
  StatusOr<metadata::GetResponse> found = co_await metadata.get(std::move(key));
  if (!found.ok()) co_return found.status();
  StatusOr<Binding> binding = decode_binding(found->value.text());
  if (!binding.ok()) co_return binding.status();
  if (binding->stream != stream)
    co_return make_status(StatusCode::kFailedPrecondition, "the binding belongs to another stream now");
  FoundBinding result;
  result.binding = std::move(*binding);
  result.version = found->version;
  co_return result;
}

Task<StatusOr<Stream::Checkpoint>> newest_usable(Process& process, objects::ObjectClient& objects,
                                                 const std::vector<CheckpointRef>& candidates,
                                                 const StreamHead& head, const std::string& prefix) {
  for (std::size_t i = 0; i < candidates.size(); ++i) {
    const CheckpointRef& ref = candidates[i];
    // One ahead of the head proves nothing, behind one before the start entries are missing or compacted, and
    // one of another stream is not ours.
    if (ref.offset > head.committed_end || ref.offset < head.dense_start()) continue;
    if (!ref.object_key.starts_with(prefix)) continue;
    StatusOr<objects::GetResponse> object = co_await objects.get(ref.object_key);
    if (!object.ok()) {
      const StatusCode code = object.status().code();
      if (code == StatusCode::kUnavailable || code == StatusCode::kDeadlineExceeded)
        co_return object.status();
      continue;
    }
    Stream::Checkpoint checkpoint;
    checkpoint.offset = ref.offset;
    checkpoint.state = flatten(object->bytes);
    const bool sound = checkpoint.state.size() == ref.size_bytes &&
                       formats::crc32c(checkpoint.state.bytes()) == ref.checksum;
    if (!sound) {
      process.trace("stream.checkpoint.damaged"_label, head.stream, ref.offset);
      continue;
    }
    co_return checkpoint;
  }
  co_return make_status(StatusCode::kNotFound, "no usable checkpoint");
}

}  // namespace

// The ordinal of the entry that covers the offset.
Task<StatusOr<std::int64_t>> Stream::ordinal_at(std::int64_t offset) {
  if (offset >= head_.committed_end) co_return head_.ordinal_end;
  ReadRequest request;
  request.from = offset;
  request.max_entries = 1;
  StatusOr<ReadResult> found = co_await read(request);
  if (!found.ok()) co_return found.status();
  if (found->entries.empty()) co_return make_status(StatusCode::kDataLoss, "no entry covers the offset");
  co_return found->entries.front().header.base_ordinal;
}

Task<Status> Stream::trim(std::int64_t new_start) {
  const std::shared_ptr<Stream> keep_alive = shared_from_this();
  const Lane::Guard lane = co_await lane_.acquire();
  if (!writable()) co_return make_status(StatusCode::kFailedPrecondition, "this broker may not trim");
  if (new_start <= head_.trim_offset) co_return ok_status();
  if (new_start > head_.committed_end)
    co_return make_status(StatusCode::kOutOfRange,
                          "the stream ends at " + std::to_string(head_.committed_end));
  StatusOr<std::int64_t> ordinal = co_await ordinal_at(new_start);
  if (!ordinal.ok()) co_return ordinal.status();
  const std::int64_t new_ordinal = *ordinal;
  const HeadChange change = [new_start, new_ordinal](StreamHead& head) {
    if (head.trim_offset >= new_start) return false;
    head.trim_offset = new_start;
    head.trim_ordinal = std::max(head.trim_ordinal, new_ordinal);
    return true;
  };
  Status trimmed = co_await change_head(change);
  if (trimmed.ok()) {
    cache_.forget_before(new_start);
    process().trace("stream.trimmed"_label, keys_.stream(), new_start, new_ordinal);
    collect_soon();
  }
  co_return trimmed;
}

Task<Status> Stream::seal() {
  const std::shared_ptr<Stream> keep_alive = shared_from_this();
  const Lane::Guard lane = co_await lane_.acquire();
  if (!writable()) co_return make_status(StatusCode::kFailedPrecondition, "this broker may not seal");
  const HeadChange change = [](StreamHead& head) {
    if (head.lifecycle != Lifecycle::kActive) return false;
    head.lifecycle = Lifecycle::kSealed;
    return true;
  };
  Status changed = co_await change_head(change);
  if (changed.ok()) process().trace("stream.sealed"_label, keys_.stream());
  co_return changed;
}

Task<Status> Stream::save_checkpoint(std::int64_t offset, SliceList state) {
  const std::shared_ptr<Stream> keep_alive = shared_from_this();
  if (!writable()) co_return make_status(StatusCode::kFailedPrecondition, "this broker may not checkpoint");
  if (offset > head_.committed_end)
    co_return make_status(StatusCode::kOutOfRange, "a checkpoint cannot be ahead of the head");
  const Counted waiting(saves_under_way_);
  CheckpointRef mine;
  mine.offset = offset;
  mine.size_bytes = total_size(state);
  mine.checksum = formats::crc32c(state);
  mine.object_key = keys_.checkpoint_object(offset, mine.checksum);
  StatusOr<objects::PutResponse> put =
      co_await objects_.put(mine.object_key, std::move(state), mine.checksum);
  if (!put.ok()) co_return put.status();
  for (std::int32_t tries = 0; tries < kTrimTries; ++tries) {
    Binding next = binding_;
    std::erase(next.checkpoints, mine);
    // A former leader may come late with an old one.
    const auto older =
        std::find_if(next.checkpoints.begin(), next.checkpoints.end(),
                     [&mine](const CheckpointRef& known) { return known.offset <= mine.offset; });
    next.checkpoints.insert(older, mine);
    if (next.checkpoints.size() > kKeptCheckpoints) next.checkpoints.pop_back();
    next.observed_end = head_.committed_end;
    next.observed_trim = head_.trim_offset;
    const std::string key = binding_key(context_.cluster_id, context_.key);
    StatusOr<metadata::WriteResponse> written =
        co_await metadata_.put(key, encode_binding(next), binding_version_);
    if (written.ok()) {
      binding_ = std::move(next);
      binding_version_ = written->version;
      co_await free_checkpoints();
      co_return ok_status();
    }
    const StatusCode code = written.status().code();
    if (code != StatusCode::kAborted && code != StatusCode::kDeadlineExceeded) co_return written.status();
    StatusOr<FoundBinding> found = co_await read_binding(metadata_, key, keys_.stream());
    if (!found.ok()) co_return found.status();
    binding_ = std::move(found->binding);
    binding_version_ = found->version;
  }
  co_return make_status(StatusCode::kUnavailable, "the binding changes too fast");
}

// Deletes the older checkpoints that the binding does not name: replaced ones, and those of saves that were
// cut off. What an error leaves here goes with the next save. One that is being saved has no name yet: those
// of this object are counted, and one of a newer owner covers more than any that is named.
Task<void> Stream::free_checkpoints() {
  if (saves_under_way_ > 1) co_return;
  const std::string newest = binding_.checkpoints.front().object_key;
  const std::string none;
  StatusOr<objects::ListResponse> found =
      co_await objects_.list(keys_.checkpoint_prefix(), none, kCheckpointPage);
  if (!found.ok()) co_return;
  for (std::size_t i = 0; i < found->items.size(); ++i) {
    const std::string& key = found->items[i].key;
    const bool named = std::any_of(binding_.checkpoints.begin(), binding_.checkpoints.end(),
                                   [&key](const CheckpointRef& ref) { return ref.object_key == key; });
    if (named || key >= newest) continue;
    StatusOr<objects::DeleteResponse> erased = co_await objects_.erase(key);
    if (!erased.ok()) co_return;
  }
}

Task<StatusOr<Stream::Checkpoint>> Stream::load_checkpoint() {
  const std::shared_ptr<Stream> keep_alive = shared_from_this();
  const std::string prefix = keys_.checkpoint_prefix();
  for (bool is_fresh = false;; is_fresh = true) {
    const std::vector<CheckpointRef> candidates = binding_.checkpoints;
    StatusOr<Checkpoint> found = co_await newest_usable(process(), objects_, candidates, head_, prefix);
    const bool is_missing = found.status().code() == StatusCode::kNotFound;
    if (!is_missing || is_fresh || head_.dense_start() == 0) co_return found;
    // Without one the beginning of the log is lost: the former owner may have kept it while this one came.
    StatusOr<FoundBinding> now =
        co_await read_binding(metadata_, binding_key(context_.cluster_id, context_.key), keys_.stream());
    if (!now.ok()) co_return now.status();
    binding_ = std::move(now->binding);
    binding_version_ = now->version;
  }
}

}  // namespace wt::stream
