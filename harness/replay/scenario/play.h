// Plays a story.
#pragma once

#include <map>
#include <set>
#include <string>
#include <vector>

#include "harness/check/history/gaps.h"
#include "harness/check/judge/stage.h"
#include "harness/replay/scenario/scenario.h"
#include "harness/replay/scenario/story.h"

namespace wt::harness::scenario {

using clients::Gap;

struct Played {
  enum class End : std::uint8_t {
    good,
    missed,  // an expectation, or a step that was refused
    unsafe,  // a violated invariant, or clients saw what must never be
    stuck,   // something never came to its end
  };
  End end = End::good;
  int line = 0;         // of the step at which it ended
  std::string check;    // what was violated, such as "history.lost", without names and places
  std::string problem;  // a sentence
  std::uint64_t hash = 0;
  std::uint64_t events = 0;
  DurationNs duration_ns = 0;  // virtual
  std::vector<StoryLine> story;
  std::vector<std::string> warnings;
  // These sentences say which checks a permitted loss or a disruption has prevented.
  std::vector<std::string> not_judged;
  std::set<Gap> gaps;
  // Each names a point at which an operation was held, and a step that struck its partition meanwhile.
  std::set<std::string> coincidences;
  std::set<std::string> takeovers;  // As find_takeovers() names them, up to the last judge.
  bool has_excused = false;         // One of the gaps has hidden an anomaly, a stall or a failed step.
  bool disrupted = false;           // A step has failed after a rule with `may_disrupt` had acted.
  std::map<std::string, std::uint64_t> hits;    // of rules, by the names of their steps
  std::map<std::string, std::uint64_t> passes;  // These matched the filters of those rules, hit or not.
  std::string last_events;                      // of a run that did not end well
  std::string diagnosis;  // with the account of deliveries, if such a run's timeline is written
};

// Without sockets brokers have a side for Pulsar only where the story has such clients or loads a file.
cluster::ClusterOptions simulated_options(const Scenario& scenario);

// Writing the timeline changes nothing in a run, but takes time. Without it, `Played::story` is empty.
enum class Story : std::uint8_t { written, left_out };

// In virtual time, without sockets.
Played play(const Scenario& scenario, Story story = Story::written);
// The same run, and a recording of it in that file. An error says why there is none.
StatusOr<Played> play_recorded(const Scenario& scenario, const std::string& path);
// `history` is that of the clients inside the simulation. The cluster has the scenario's options.
Played play(const Scenario& scenario, Stage& stage, clients::History& history, Story story = Story::written);
Played play(const Scenario& scenario, SimulatedStage& stage, clients::History& history,
            Story story = Story::written);

}  // namespace wt::harness::scenario
