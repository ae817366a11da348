// Follows each input of a run to its final effects, and lists what remains unaccounted for.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "harness/explore/baseline.h"

namespace wt::harness::explore {

// Each record that differs from the runs without faults is quoted in exactly one of the lists.
struct TopicEffects {
  std::vector<std::string> missing;
  std::vector<std::string> wrong;     // "A", or "A in place of B"
  std::vector<std::string> diverted;  // "A, which went to TOPIC"
  std::vector<std::string> repeated;  // These are further results of inputs that were delivered again.
  std::int64_t copies = 0;            // The expected records occur so many times too often.
  std::string first_copy;
  std::string first_early;
};

struct Effects {
  std::map<std::string, TopicEffects> topics;
  // The check differs only in that it lacks lines of inputs which went to this topic.
  std::string check_diverted_to;
};

// The topics of the history must have been generalized.
Effects follow_inputs(const Baseline& baseline, const History& history,
                      const std::optional<CheckOutput>& check = std::nullopt);

bool names_dead_letters(const std::string& topic);

}  // namespace wt::harness::explore
