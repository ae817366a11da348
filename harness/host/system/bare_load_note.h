// Tells how a file of bare values was read, because no check can know what its author meant.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "sim/cluster/dump/parser.h"

namespace wt::harness {

class BareLoadNote {
 public:
  // A file without a topic has no bare values, and gets no note.
  BareLoadNote(std::string path, std::string topic, const std::optional<std::string>& key_separator);

  void take(std::string_view part, bool is_last);
  // Prints the count and the first value, unless this process has printed the same: a search loads in each
  // run.
  void print(std::int64_t count) const;

 private:
  std::string path_;
  std::string topic_;
  std::optional<cluster::dump::Parser> parser_;  // It reads only up to the first value.
  std::string first_;
  bool has_keys_;
};

}  // namespace wt::harness
