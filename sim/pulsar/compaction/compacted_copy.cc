#include "sim/pulsar/compaction/compacted_copy.h"

#include <algorithm>
#include <bit>
#include <limits>
#include <utility>

#include "absl/strings/str_cat.h"
#include "sim/formats/byte_reader.h"
#include "sim/formats/byte_writer.h"
#include "sim/formats/crc32c.h"

namespace wt::pulsar {
namespace {

constexpr std::size_t kPart_bytes = std::size_t{4} << 20;
// The copy outlives the log, so its entries get an offset that no trim reaches.
constexpr std::int64_t kNeverDeleted = std::numeric_limits<std::int64_t>::max() / 2;

}  // namespace

std::string copy_object_key(std::string_view prefix, const CopyName& name, std::uint32_t part) {
  return absl::StrCat(std::string(prefix), absl::Hex(name.leader_epoch, absl::kZeroPad8),
                      absl::Hex(name.run, absl::kZeroPad8), absl::Hex(part, absl::kZeroPad8));
}

std::span<const formats::PulsarView> CompactedCopy::from(std::int64_t ordinal) const {
  const auto first =
      std::partition_point(views.begin(), views.end(),
                           [ordinal](const formats::PulsarView& view) { return view.ordinal < ordinal; });
  return {first, views.end()};
}

std::optional<formats::PulsarPlace> CompactedCopy::last() const {
  if (views.empty()) return std::nullopt;
  const formats::PulsarView& view = views.back();
  formats::PulsarPlace place{view.ordinal, view.is_batch ? view.message_count - 1 : -1};
  for (std::size_t word = 0; word < view.filled.size(); ++word) {
    const auto bits = static_cast<std::uint64_t>(view.filled[word]);
    if (bits != 0) place.slot = static_cast<std::int32_t>(word * 64) + 63 - std::countl_zero(bits);
  }
  return place;
}

bool CompactedCopy::add_part(const Slice& part) {
  ByteReader in(part.bytes());
  while (in.remaining() > 0) {
    formats::PulsarView view;
    view.base_offset = kNeverDeleted;
    view.ordinal = in.i64();
    view.message_count = in.i32();
    view.is_batch = in.u8() != 0;
    view.crc = in.u32();
    for (std::uint32_t words = in.u32(); words > 0 && in.ok(); --words) view.filled.push_back(in.i64());
    const std::uint32_t size_bytes = in.u32();
    const std::size_t start = part.size() - in.remaining();
    in.take(size_bytes);
    const std::int64_t before = views.empty() ? -1 : views.back().ordinal;
    if (!in.ok() || view.ordinal <= before || view.ordinal >= name.horizon) return false;
    view.payload = part.sub(start, size_bytes);
    if (formats::crc32c(view.payload.bytes()) != view.crc) return false;
    views.push_back(std::move(view));
  }
  return true;
}

std::vector<Slice> encode_parts(std::span<const formats::PulsarView> views) {
  std::vector<Slice> parts;
  for (auto view = views.begin(); view != views.end();) {
    ByteWriter out;
    for (; view != views.end() && out.size() < kPart_bytes; ++view) {
      out.i64(view->ordinal);
      out.i32(view->message_count);
      out.u8(view->is_batch ? 1 : 0);
      out.u32(view->crc);
      out.u32(static_cast<std::uint32_t>(view->filled.size()));
      for (const std::int64_t word : view->filled) out.i64(word);
      out.u32(static_cast<std::uint32_t>(view->payload.size()));
      out.bytes(view->payload.bytes());
    }
    parts.push_back(out.to_slice());
  }
  return parts;
}

}  // namespace wt::pulsar
