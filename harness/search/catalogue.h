// The faults that a service can meet, as a run without faults has shown them, and their classes.
#pragma once

#include <array>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "harness/search/trial.h"

namespace wt::harness::search {

struct Occurrence {
  TimeNs time_ns = 0;        // It counts from the start of the cluster.
  std::uint64_t order = 0;   // among the occurrences of all faults of processes
  std::size_t exchange = 0;  // See faults::Moment.
  faults::Purpose purpose = faults::Purpose::work;
  bool locates_input = false;  // It asks where a partition that holds input begins or ends.
  std::uint64_t send = 0;      // See RunEvent.
  bool is_alias = false;       // Reports name this occurrence after another step.
  bool is_in_place = false;    // See faults::Moment.
  bool is_spared = false;      // A service that --aim leaves out sends this one of a shared request.
  std::vector<std::string> other_names{};
  // follow_paths() fills in the rest.
  bool writes = true;
  std::uint64_t action = 0;  // a hash of what the step does, without its data
  std::uint64_t place = 0;   // among the steps with that action for one record
  std::uint64_t form = 0;    // It tells the statements with one name apart.
  std::uint64_t number = 0;  // among the occurrences of that form in the work; 0: a poll, or at the start
  std::array<std::uint64_t, 2> paths{};  // hashes of the steps with which the service handles this record
};

// One fault with all its occurrences, of which the first has the number 1.
struct Step {
  Fault fault;
  std::vector<Occurrence> occurrences{};
  std::vector<Fault> sequels{};  // A run passes these only after the fault has struck.
  bool has_several_forms = false;

  // The fault at one of its occurrences, with the names that it has there.
  Fault at(std::uint64_t nth) const;
};

// Before this span the service starts up, and after it the service idles.
struct WorkSpan {
  TimeNs begin_ns = 0;
  TimeNs end_ns = kNever_ns;
};

struct Catalogue {
  std::vector<Step> steps;
  WorkSpan work;
  // Each of these has a run as it is, after those of the classes.
  std::vector<Fault> listed;
  std::map<std::string, std::string> tests;  // Under `wavetank test`, the test of each fault by its stem.
  std::vector<Trial> outages;                // See outage_stage.h.
  std::map<Kind, std::string> obstacles;     // Why this service does not get a kind of fault.
  bool has_outage_stage = false;  // Only the oracle can tell how long a run with an outage must last.
  // The steps with flowing input, if a run without faults has had the usual result with that.
  std::shared_ptr<const Catalogue> flowing;
};

// One trial for each class: the occurrences that strike the same step in the same situation. The trials begin
// with one of every kind.
std::vector<Trial> class_trials(const Catalogue& catalogue);
// Whether one of its faults has a name that begins with these words, in which '*' stands for any text.
bool matches_pattern(const Trial& trial, const std::string& pattern);
// Whether the trial strikes only these services, or there are none. A fault of the input strikes its readers.
bool is_aimed_at(const Trial& trial, const std::vector<std::string>& services, const Catalogue& catalogue);
// Says how many faults the limit on paths leaves without a class, or nothing.
std::string describe_untried_paths(const Catalogue& catalogue);
// Lists a point of the user's function at the passes that it still lacks. Returns a limit, or nothing.
std::string list_every_pass(const std::string& point, std::uint64_t count, Catalogue& catalogue);
// The classes first, and then all other occurrences.
std::vector<Trial> occurrence_trials(const Catalogue& catalogue);
// The second fault of each meets the recovery from the first.
std::vector<Trial> pair_trials(const Catalogue& catalogue);

// Returns when the first of its faults strikes under the seed of the catalogue, or 0 if that is not known.
TimeNs first_fault_time(const Catalogue& catalogue, const Trial& trial);

// Returns null if a run without faults does not get there.
const Occurrence* find_occurrence(const Catalogue& catalogue, const Fault& fault);
// Returns the trial with its first fault at each other class of that step.
std::vector<Trial> sibling_trials(const Catalogue& catalogue, const Trial& trial);
// Returns the name of one fault without its number.
std::string stem_of_name(std::string name);
// Returns the trials of that name, or else none and the part of the name that is unknown. There are several
// if different statements share the name of a step. The numbers of passes are free.
std::pair<std::vector<Trial>, std::string> find_trials(const Catalogue& catalogue, const std::string& name);

}  // namespace wt::harness::search
