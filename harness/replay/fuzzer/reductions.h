// Ways to make a story smaller or plainer. Each tells what it could become, the most promising first; whether
// that still fails is for the shrinker to find out.
#pragma once

#include "harness/core/journal/json_access.h"
#include "harness/replay/scenario/scenario.h"

namespace wt::harness::fuzzer {

using json_access::items;
using json_access::member;
using json_access::number_at;
using json_access::text_at;
using json_access::texts_at;

using Candidates = std::vector<scenario::Scenario>;
using Reduction = Candidates (*)(const scenario::Scenario& story);

// Topics that steps name, with how many partitions they need.
std::map<std::string, std::int64_t> places_used(scenario::Scenario story);
// The same story when nothing goes wrong.
scenario::Scenario calm(scenario::Scenario story);

// A client goes with all that it does, here and below.
Candidates without_clients(const scenario::Scenario& story);
Candidates without_stretches(const scenario::Scenario& story);
Candidates without_steps(const scenario::Scenario& story);
// Where each of two steps makes up for what the other does.
Candidates without_pairs(const scenario::Scenario& story);
// When something is left out, faults meet other passes and all else is drawn anew: this makes up for it.
Candidates shaken_without_steps(const scenario::Scenario& story);
Candidates with_shorter_programs(const scenario::Scenario& story);
// A short program is a few steps, which can be left out one by one.
Candidates unrolled(const scenario::Scenario& story);
Candidates with_joined_waits(const scenario::Scenario& story);
// What `keep_down` lets the judge do becomes steps, which a reader sees.
Candidates with_plain_judge(const scenario::Scenario& story);
// One topic, one partition; or those that clients make by using them.
Candidates in_one_place(const scenario::Scenario& story);
// One does the work of another, too.
Candidates with_merged_clients(const scenario::Scenario& story);
Candidates without_transactions(const scenario::Scenario& story);
// In the place of a step that may only make time pass.
Candidates with_one_wait(const scenario::Scenario& story);
Candidates with_plainer_rules(const scenario::Scenario& story);
// What went on in the background is waited for.
Candidates one_after_the_other(const scenario::Scenario& story);
// … when its time has come.
Candidates with_later_steps(const scenario::Scenario& story);
// Instead of troubles that need waiting, and other clients, to hit the right moment: a fault at that point.
Candidates with_one_rule(const scenario::Scenario& story);
// These leave the number of steps alone.
Candidates without_fields(const scenario::Scenario& story);
Candidates without_leniency(const scenario::Scenario& story);
Candidates with_leniency(const scenario::Scenario& story);
Candidates without_options(const scenario::Scenario& story);
Candidates with_smaller_numbers(const scenario::Scenario& story);

}  // namespace wt::harness::fuzzer
