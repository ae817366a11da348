#include "sim/stream/compacted.h"

#include <algorithm>
#include <utility>

#include "sim/faults/points.h"
#include "sim/formats/byte_reader.h"
#include "sim/formats/byte_writer.h"
#include "sim/formats/crc32c.h"
#include "sim/stream/collect.h"
#include "sim/stream/stream.h"

namespace wt::stream {
namespace {

Status damaged() {
  return make_status(StatusCode::kDataLoss, "the compacted copy of the stream is damaged or lost");
}

// The object's bytes in one piece, when they are what was written.
StatusOr<Slice> sound(StatusOr<objects::GetResponse> object, std::uint32_t checksum) {
  if (!object.ok()) return object.status().code() == StatusCode::kNotFound ? damaged() : object.status();
  Slice bytes = object->bytes.size() == 1 ? object->bytes.front() : flatten(object->bytes);
  if (formats::crc32c(bytes.bytes()) != checksum) return damaged();
  return bytes;
}

std::int64_t end_in(const CompactedPart& part, Coordinate coordinate) {
  return coordinate == Coordinate::kOffset ? part.end : part.ordinal_end;
}
std::int64_t end_in(const formats::Entry& entry, Coordinate coordinate) {
  return coordinate == Coordinate::kOffset ? entry.header.next_offset() : entry.header.next_ordinal();
}

// The first of ascending parts or entries that ends behind a position.
template <class List>
std::size_t first_behind(const List& list, std::int64_t from, Coordinate coordinate) {
  const auto found = std::partition_point(list.begin(), list.end(), [from, coordinate](const auto& one) {
    return end_in(one, coordinate) <= from;
  });
  return static_cast<std::size_t>(found - list.begin());
}

}  // namespace

Slice encode_manifest(const CompactedManifest& manifest) {
  ByteWriter out;
  out.u32(static_cast<std::uint32_t>(manifest.parts.size()));
  for (const CompactedPart& part : manifest.parts) {
    out.varlong(part.end);
    out.varlong(part.ordinal_end);
    out.varlong(static_cast<std::int64_t>(part.size_bytes));
    out.u32(part.checksum);
  }
  out.bytes(manifest.state.bytes());
  return out.to_slice();
}

StatusOr<CompactedManifest> decode_manifest(const Slice& bytes) {
  ByteReader in(bytes.bytes());
  CompactedManifest manifest;
  for (std::uint32_t left = in.u32(); left > 0 && in.ok(); --left) {
    CompactedPart& part = manifest.parts.emplace_back();
    part.end = in.varlong();
    part.ordinal_end = in.varlong();
    part.size_bytes = static_cast<std::uint64_t>(in.varlong());
    part.checksum = in.u32();
  }
  if (!in.ok() || manifest.parts.empty()) return damaged();
  manifest.state = bytes.from(in.position());
  return manifest;
}

// --- writing ---

Task<StatusOr<CompactedCopy>> Stream::begin_copy() {
  const std::shared_ptr<Stream> keep_alive = shared_from_this();
  if (!writable()) co_return make_status(StatusCode::kFailedPrecondition, "this broker may not compact");
  if (copy_in_doubt_) {
    // Reading would not do: only another version keeps a write out that is still on its way.
    const Lane::Guard lane = co_await lane_.acquire();
    const HeadChange touch = [](StreamHead&) { return true; };
    Status settled = co_await change_head(touch);
    if (!settled.ok()) co_return settled;
    copy_in_doubt_ = false;
  }
  CompactedCopy copy;
  copy.ref.session_epoch = session_.epoch;
  copy.ref.number = next_copy_++;
  // Between the one in place and this one nothing is wanted.
  std::string from = keys_.compacted_prefix();
  if (head_.compacted.end > 0) from = end_of(keys_.compacted_object(head_.compacted, kManifestPart));
  Status freed =
      co_await erase_all(process(), objects_, std::move(from), keys_.compacted_object(copy.ref, 0));
  if (!freed.ok()) co_return freed;
  co_return copy;
}

// One that lost its answer is made again with the same key and the same bytes.
Task<Status> Stream::put_copy(const CompactedCopy& copy, std::uint32_t part, const Slice& bytes) {
  for (std::int32_t tries = 1;; ++tries) {
    if (!writable()) co_return make_status(StatusCode::kFailedPrecondition, "this broker may not compact");
    SliceList whole(1, bytes);
    StatusOr<objects::PutResponse> put = co_await objects_.put(
        keys_.compacted_object(copy.ref, part), std::move(whole), formats::crc32c(bytes.bytes()));
    const bool lost = put.status().code() == StatusCode::kDeadlineExceeded;
    if (!lost || tries >= context_.limits.same_identity_attempts) co_return put.status();
  }
}

Task<Status> Stream::write_copy(CompactedCopy& copy, const std::vector<formats::Entry>& entries) {
  const std::shared_ptr<Stream> keep_alive = shared_from_this();
  SliceList stored;
  for (const formats::Entry& entry : entries) formats::encode_entry(entry, stored);
  const Slice bytes = flatten(stored);
  CompactedPart part;
  part.end = entries.back().header.next_offset();
  part.ordinal_end = entries.back().header.next_ordinal();
  part.size_bytes = bytes.size();
  part.checksum = formats::crc32c(bytes.bytes());
  const auto number = static_cast<std::uint32_t>(copy.manifest.parts.size());
  Status written = co_await put_copy(copy, number, bytes);
  if (written.ok()) copy.manifest.parts.push_back(part);
  co_return written;
}

Task<Status> Stream::activate_copy(CompactedCopy& copy, Slice state) {
  const std::shared_ptr<Stream> keep_alive = shared_from_this();
  WT_INVARIANT(copy.ref.session_epoch == session_.epoch && !copy.manifest.parts.empty(), "stream.copy",
               "a copy that is empty, or another leader's, is to take the place of the log");
  copy.manifest.state = std::move(state);
  const Slice bytes = encode_manifest(copy.manifest);
  copy.ref.end = copy.manifest.parts.back().end;
  copy.ref.ordinal_end = copy.manifest.parts.back().ordinal_end;
  copy.ref.checksum = formats::crc32c(bytes.bytes());
  Status written = co_await put_copy(copy, kManifestPart, bytes);
  if (!written.ok()) co_return written;
  co_await at("clean.copied"_point);

  Lane::Guard lane = co_await lane_.acquire();
  const CompactedRef mine = copy.ref;
  if (mine.end < head_.compacted.end || mine.end > head_.committed_end)
    co_return make_status(StatusCode::kFailedPrecondition, "the copy does not fit the stream");
  const HeadChange change = [mine](StreamHead& head) {
    if (head.compacted == mine) return false;
    head.compacted = mine;
    return true;
  };
  Status changed = co_await change_head(change);
  copy_in_doubt_ = !changed.ok();
  if (!changed.ok()) co_return changed;
  cache_.forget_before(mine.end);
  forget_copy();
  process().trace("stream.compacted"_label, keys_.stream(), mine.end, copy.manifest.parts.size());
  // Reads see the copy from now on, so the caller must be able to replace its derived state in this step. A
  // fault point can suspend, and is therefore passed by another task.
  const auto free_old_data = [](std::shared_ptr<Stream> stream, Lane::Guard held) -> Task<void> {
    co_await stream->at("clean.activated"_point);
    stream->collect_soon();
    held.release();
  };
  process().spawn(free_old_data(keep_alive, std::move(lane)));
  co_return ok_status();
}

// --- reading ---

Task<StatusOr<Stream::ManifestPtr>> Stream::load_manifest() {
  const CompactedRef wanted = head_.compacted;
  if (manifest_ != nullptr && manifest_of_ == wanted) co_return manifest_;
  StatusOr<objects::GetResponse> object =
      co_await objects_.get(keys_.compacted_object(wanted, kManifestPart));
  const StatusOr<Slice> bytes = sound(std::move(object), wanted.checksum);
  if (!bytes.ok()) co_return bytes.status();
  StatusOr<CompactedManifest> manifest = decode_manifest(*bytes);
  if (!manifest.ok()) co_return manifest.status();
  forget_copy();
  manifest_of_ = wanted;
  manifest_ = std::make_shared<const CompactedManifest>(std::move(*manifest));
  co_return manifest_;
}

void Stream::forget_copy() {
  manifest_ = nullptr;
  part_ = nullptr;
}

Task<StatusOr<Slice>> Stream::load_compacted_state() {
  const std::shared_ptr<Stream> keep_alive = shared_from_this();
  StatusOr<ManifestPtr> manifest = co_await load_manifest();
  if (!manifest.ok()) co_return manifest.status();
  co_return (*manifest)->state;
}

// `manifest` is that of `copy`.
Task<StatusOr<Stream::PartPtr>> Stream::load_part(const CompactedRef& copy, const ManifestPtr& manifest,
                                                  std::size_t number) {
  if (part_ != nullptr && manifest == manifest_ && part_number_ == number) co_return part_;
  StatusOr<objects::GetResponse> object =
      co_await objects_.get(keys_.compacted_object(copy, static_cast<std::uint32_t>(number)));
  const StatusOr<Slice> bytes = sound(std::move(object), manifest->parts[number].checksum);
  if (!bytes.ok()) co_return bytes.status();
  std::vector<formats::Entry> entries;
  for (std::size_t at = 0; at < bytes->size();) {
    StatusOr<formats::Entry> entry = formats::decode_entry(bytes->from(at));
    if (!entry.ok()) co_return damaged();
    at += formats::kEntryHeader_bytes + entry->payload.size();
    entries.push_back(std::move(*entry));
  }
  const auto part = std::make_shared<const std::vector<formats::Entry>>(std::move(entries));
  if (manifest == manifest_) {
    part_ = part;
    part_number_ = number;
  }
  co_return part;
}

Task<Status> Stream::read_compacted(std::int64_t from, Coordinate coordinate, const EntrySink& take) {
  const CompactedRef copy = head_.compacted;
  const StatusOr<ManifestPtr> manifest = co_await load_manifest();
  if (!manifest.ok()) co_return manifest.status();
  const std::vector<CompactedPart>& parts = (*manifest)->parts;
  for (std::size_t number = first_behind(parts, from, coordinate); number < parts.size(); ++number) {
    const StatusOr<PartPtr> part = co_await load_part(copy, *manifest, number);
    if (!part.ok()) co_return part.status();
    const std::vector<formats::Entry>& entries = **part;
    for (std::size_t i = first_behind(entries, from, coordinate); i < entries.size(); ++i) {
      if (!take(entries[i])) co_return ok_status();
    }
  }
  co_return ok_status();
}

// --- freeing ---

// Earlier copies, and of this one what lies before the start.
Task<Status> Stream::free_compacted(const CompactedRef& copy, std::int64_t trim_offset) {
  std::string kept = keys_.compacted_object(copy, 0);
  if (trim_offset >= copy.end) {
    kept = end_of(keys_.compacted_object(copy, kManifestPart));
  } else if (trim_offset > 0) {
    const StatusOr<ManifestPtr> manifest = co_await load_manifest();
    if (!manifest.ok()) co_return manifest.status();
    const std::size_t first = first_behind((*manifest)->parts, trim_offset, Coordinate::kOffset);
    kept = keys_.compacted_object(copy, static_cast<std::uint32_t>(first));
  }
  Status freed = co_await erase_all(process(), objects_, keys_.compacted_prefix(), std::move(kept));
  co_return freed;
}

}  // namespace wt::stream
