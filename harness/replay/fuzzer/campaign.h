// A campaign: many scenarios, made by numbers. What fails is grouped by what was wrong, and the first of each
// kind is made small.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <vector>

#include "harness/process/faults/counted.h"
#include "harness/replay/fuzzer/share_out.h"
#include "harness/replay/scenario/play.h"
#include "sim/kernel/probe.h"

namespace wt::harness::fuzzer {

struct Trial {
  std::string label;  // what is special about it
  scenario::Scenario scenario;
};

// Trial `number`, always the same.
using Trials = std::function<Trial(std::uint64_t number)>;

// How a run failed, without numbers, names and places.
enum class Kind : std::uint8_t { missed, unsafe, stuck, not_repeatable, died };

struct Failure {
  Kind kind = Kind::missed;
  std::string check;  // "history.lost"
  std::string problem;
  std::string label;         // of the first trial that failed so
  std::uint64_t number = 0;  // … and its number
  std::uint64_t times = 0;
  std::vector<std::string> others;  // labels of some more
};

class Guide;

struct Progress {
  std::uint64_t done = 0;
  std::uint64_t events = 0;
  std::size_t kinds = 0;  // of failures
};

struct CampaignOptions {
  std::uint64_t count = 0;
  int jobs = 1;
  std::uint64_t twice_every = 1;  // of so many runs one is played again, which must go the same way
  // After each run, and several times a second; false: enough.
  std::function<bool(const Progress&)> on_progress;
  Guide* guide = nullptr;  // learns from each run; the trials are its own
};

struct Report {
  Status played;  // an error says why some runs were not
  Progress progress;
  std::uint64_t hash = 0;            // of all hashes: the same for the same trials
  std::size_t situations = 0;        // that a guide has seen
  std::uint64_t disrupted = 0;       // These runs have passed although their fault made a step fail.
  std::uint64_t judged_in_part = 0;  // These runs have passed only because a gap excused an anomaly.
  std::map<scenario::Gap, std::uint64_t> gaps;
  std::map<std::string, std::uint64_t> coincidences;  // How many runs have reached each pair.
  std::map<std::string, std::uint64_t> takeovers;     // The same for a command and a takeover after it.
  std::vector<Failure> failures;
  ProbeNames unreached_probes = Probe::all();
};

Report run_campaign(const Trials& trials, const CampaignOptions& options);

// How many things a step does: a program counts as all its operations in all its rounds.
std::size_t size_of(const scenario::Step& step);

struct Shrunk {
  scenario::Scenario scenario;
  int runs = 0;  // that it took
};

// Leaves out all that is not needed for the same check to fail; plays at most `runs` times, and only while
// that is wanted. An expectation that is missed without any trouble is kept with all that leads to it: with
// less it would be missed in another way.
Shrunk shrink(const scenario::Scenario& from, const std::string& check, int runs,
              const Wanted& wanted = nullptr);

// What is kept of a failure.
struct Found {
  std::size_t steps_before = 0;  // with those of its programs
  std::size_t steps = 0;
  int runs = 0;         // that it took to make it small
  std::string problem;  // of the small one, as its story
  std::vector<scenario::StoryLine> story;
  std::string text;  // of its file, with what happens as comments
  bool recorded = false;
};

// A run that goes another way each time is kept as it is. There is no story of one that killed its process,
// nor of one that takes long when it is not wanted any more. With the story goes a recording into that file,
// if one is named.
Found examine(const Failure& failure, const Trial& trial, int runs, const Wanted& wanted = nullptr,
              const std::string& recording = {});

// --- the sweep of all single faults ---

struct Sweep {
  std::vector<faults::Fault> faults;
  std::vector<std::string> unreached;  // points that the workload never passes
  std::string problem;                 // of the workload without a fault: then there are no faults
};

// The clients and the cluster that a sweep plays.
scenario::Scenario default_workload();
// A cluster's first start, which has the points of the activation barrier.
scenario::Scenario startup_workload();
// A quorum's leader crashes, and a later one is deposed.
scenario::Scenario quorum_workload(bool replicated);
// Each point × each action that it carries out × some of the passes that the workload makes there: the first,
// the last and those between, `passes` of them. An error says why the workload was not played to its end.
StatusOr<Sweep> sweep_of(const scenario::Scenario& workload, std::uint64_t passes,
                         const Wanted& wanted = nullptr);
// The workload with this fault, armed before its first client comes.
Trial with_fault(const scenario::Scenario& workload, const faults::Fault& fault);
// The same for a workload that is not written to outlast every fault: its steps may fail or time out.
Trial with_disruption(const scenario::Scenario& workload, const faults::Fault& fault);

// A fault of the catalogue that explore and campaigns use too.
struct RequestFault {
  std::string name;  // "refuse Produce #2"
  cluster::json::object rule;
};
// Returns each fault of each request that the workload makes, at `passes` of its occurrences.
StatusOr<std::vector<RequestFault>> request_faults_of(const scenario::Scenario& workload,
                                                      std::uint64_t passes, const Wanted& wanted = nullptr);
Trial with_request_fault(const scenario::Scenario& workload, const RequestFault& fault, bool may_disrupt);

// --- random plans ---

// Some clients, some troubles, drawn from the seed. Each plan leaves out half of what there is, since much of
// it hides the rest.
Trial random_trial(std::uint64_t seed);
// The same for a cluster with replicated logs.
Trial replicated_trial(std::uint64_t seed);

}  // namespace wt::harness::fuzzer
