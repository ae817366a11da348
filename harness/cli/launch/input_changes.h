// Applies the faults of the input to the lines of a dump.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "harness/search/input_faults.h"
#include "harness/search/player.h"

namespace wt::harness::launch {

struct DumpLine {
  explicit DumpLine(search::json::object from);

  search::json::object fields;
  std::string type;
  search::RecordPosition at;

  bool is_record() const { return type == "record" || type == "pulsar_entry"; }
  std::string text() const { return search::json::serialize(fields) + "\n"; }
};

struct ChangedInput {
  std::vector<DumpLine> lines{};
  std::string copies{};          // They follow the last record of their partitions.
  std::string later_copies{};    // The same, but they must be entries of their own.
  std::string new_partitions{};  // They come once the services are at work.
};

// The result also lacks the records that the script leaves out.
ChangedInput changed_input(const std::string& dump, const search::Script& script,
                           const std::vector<search::InputChange>& changes);

}  // namespace wt::harness::launch
