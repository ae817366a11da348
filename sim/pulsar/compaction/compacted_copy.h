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

namespace wt::pulsar {

// Identifies a stored copy. Later copies have greater object keys.
struct CopyName {
  std::int32_t leader_epoch = 0;
  std::uint32_t run = 0;
  std::uint32_t parts = 0;
  std::int64_t horizon = 0;  // the first ordinal that the copy does not cover

  std::string text() const;
  static std::optional<CopyName> parse(std::string_view text);
  std::string object_key(std::string_view prefix, std::uint32_t part) const;
  friend bool operator==(const CopyName&, const CopyName&) = default;
};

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
