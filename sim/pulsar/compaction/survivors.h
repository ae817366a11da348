// Decides which messages survive Pulsar's compaction: the last one of each partition key, unless its value is
// empty. Messages without a key are removed, and a batch that cannot be read stays whole.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "sim/formats/pulsar_view.h"

namespace wt::pulsar {

class Survivors {
 public:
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

  std::map<std::int64_t, Kept> kept_;
  std::map<std::string, Latest> latest_;
};

}  // namespace wt::pulsar
