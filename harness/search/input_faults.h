// The faults that change the loaded input: a repeated record, an unreadable one, an added partition, and
// aborted transactions between the records.
#pragma once

#include <vector>

#include "harness/search/catalogue.h"
#include "harness/search/names.h"
#include "harness/search/settings.h"

namespace wt::harness::search {

struct VirtualBaseline;

struct InputChange {
  Fault fault;
  WrittenRecord record;
  bool is_for_pulsar = false;  // Only Pulsar consumers read the topic.
};

// The steps have classes only if the settings ask for them.
void add_input_steps(const VirtualBaseline& baseline, bool has_input_file, const Settings& settings,
                     Catalogue& catalogue);
// It leaves out a fault whose number is beyond the input.
std::vector<InputChange> input_changes(const Baseline& baseline, const Trial& trial);
// The oracle knows what a service may do with a record that it receives twice.
void take_copies_for_redeliveries(const Baseline& baseline, History& history);
// Aborted records are on the wire, but a consumer with read_committed drops them.
void drop_aborted_deliveries(History& history);

}  // namespace wt::harness::search
