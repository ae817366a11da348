// Decides which messages survive Pulsar's compaction: the last one of each partition key, unless its value is
// empty. Messages without a key are removed by default, and a batch that cannot be read stays whole. The
// tombstones behind such a batch stay too, because it may have their keys.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "sim/formats/records/pulsar_view.h"

namespace wt::pulsar {

class Survivors {
 public:
  explicit Survivors(bool keeps_keyless = false) : keeps_keyless_(keeps_keyless) {}

  // Counts the messages that replaced or deleted a value, and those that were removed for lack of a key.
  std::int64_t removals() const noexcept { return removals_; }
  // Entries must come in ascending order of their ordinals.
  void add(const formats::PulsarView& view);
  // A batch that has lost messages keeps its size, and is rebuilt without compression.
  std::vector<formats::PulsarView> finish() const;

 private:
  struct Kept {
    formats::PulsarView view;
    std::set<std::int32_t> slots;  // It is empty for a batch that cannot be read.
  };
  // The last message of a key. It has several places if it was sent in chunks.
  struct Latest {
    std::vector<formats::PulsarPlace> places;
    std::optional<std::string> chunks_of;
  };

  void remove_key(const std::string& key);
  void keep(const std::string& key, const formats::PulsarView& view, std::int32_t slot);

  void add_keyless(const formats::PulsarView& view, std::int32_t slot);

  bool keeps_keyless_;
  bool has_unreadable_ = false;
  std::int64_t removals_ = 0;
  std::map<std::int64_t, Kept> kept_;
  std::map<std::string, Latest> latest_;
};

}  // namespace wt::pulsar
