// The result of Pulsar's compaction: the surviving entries before a horizon, and their form in the object
// store.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "sim/formats/records/pulsar_view.h"
#include "sim/formats/slice.h"
#include "sim/pulsar/cursors/cursor_record.h"

namespace wt::pulsar {

std::string copy_object_key(std::string_view prefix, const CopyName& name, std::uint32_t part);

struct CompactedCopy {
  CopyName name;
  std::vector<formats::PulsarView> views;  // in ascending order of their ordinals

  std::span<const formats::PulsarView> from(std::int64_t ordinal) const;
  // The place of the last message; nothing if none has survived.
  std::optional<formats::PulsarPlace> last() const;
  // Appends the entries of a stored part. False if it is damaged.
  bool add_part(const Slice& part);
};

// Cuts the entries into objects of a few megabytes.
std::vector<Slice> encode_parts(std::span<const formats::PulsarView> views);

}  // namespace wt::pulsar
