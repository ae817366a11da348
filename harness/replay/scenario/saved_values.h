// The parts of results to which steps give names with `save`. Later steps write them as "${name}".
// In a scenario that saves something, "$${name}" is the text "${name}" itself.
#pragma once

#include <map>
#include <set>
#include <string>
#include <vector>

#include "harness/replay/scenario/scenario.h"

namespace wt::harness::scenario {

// Returns the names that are a whole text field, or a whole string inside the JSON text of one.
std::set<std::string> names_in(const cluster::json::object& fields);
// Adds the step's own names to `saved`. Returns what is wrong with the names that it gives or uses, or an
// empty text. Before the first `save`, "${name}" is ordinary text.
std::string declare_names(const Step& step, std::set<std::string>& saved);
// Escapes each text that looks like a name or like its escape, unless an earlier step saves that name.
void escape_unsaved_names(std::vector<Step>& steps);

class SavedValues {
 public:
  explicit SavedValues(const std::vector<Step>& steps = {});

  // Returns which part the result lacks, or an empty text.
  std::string take(const Step& step, const cluster::json::object& result);
  void fill(cluster::json::object& fields) const;

 private:
  bool has_escapes_;
  std::map<std::string, cluster::json::value> values_;
};

}  // namespace wt::harness::scenario
