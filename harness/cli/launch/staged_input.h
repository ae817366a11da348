// The input of a run in virtual time, in parts that arrive one after the other.
#pragma once

#include <string>
#include <vector>

#include "harness/search/input_faults.h"
#include "harness/search/player.h"

namespace wt::harness::launch {

struct Stage {
  std::string dump{};
  search::RecordPosition first{};  // A stage of flowing input has records of one partition, from this one on.
};

struct StagedInput {
  std::vector<Stage> stages;   // The first is loaded before the services start.
  std::string new_partitions;  // This dump comes once they are at work, unless it is empty.
  std::string held;            // The same, once the faults are over and the services are idle.
};

// Takes the dump of a cluster that has loaded the input. The result has the script's schedule and the
// changes, and lacks the records that the script leaves out.
StagedInput staged_input(const std::string& dump, const search::Script& script,
                         const std::vector<search::InputChange>& changes);

// Returns a dump for each record, because those of one load share a batch.
std::vector<std::string> split_at_records(const std::string& dump);

}  // namespace wt::harness::launch
