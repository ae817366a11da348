// A story: what a scenario file says (scenario.proto), as calls of Commands.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "sim/cluster/commands/command.h"
#include "sim/cluster/json_fields.h"
#include "sim/cluster/options.h"

namespace wt::harness::scenario {

struct Step {
  int line = 0;  // in the file; 0: in none
  std::string name;
  std::optional<std::int64_t> within_ms;
  bool background = false;
  bool may_fail = false;
  bool may_disrupt = false;
  cluster::json::object call;  // {"do":…} or {"get":…}
  std::optional<cluster::json::object> expect;
  // For each name, the JSON pointer to the part of the result that later steps write as "${name}".
  std::map<std::string, std::string> save;

  // "send"
  std::string word() const;
  bool has(cluster::commands::Trait trait) const { return cluster::commands::has_trait(word(), trait); }
  bool looks() const { return call.contains("get"); }
};

struct Scenario {
  std::string name;
  std::string about;
  cluster::json::object cluster;    // as the file says it
  cluster::ClusterOptions options;  // what follows from that
  std::vector<Step> steps;
};

// InvalidArgument: "12:3: what is wrong there".
StatusOr<Scenario> parse_scenario(std::string_view text);

// Options of the cluster from what a file says of it.
StatusOr<cluster::ClusterOptions> options_of(const cluster::json::object& cluster);

// As a file has it, one line a step.
std::string to_text(const Scenario& scenario);
std::string to_text(const Step& step);

// The same text in the usual form, comments included. InvalidArgument as parse_scenario().
StatusOr<std::string> format_scenario(std::string_view text);

// A step in words, such as "shop sends a to orders-0".
std::string in_words(const Step& step);
// What came of it, such as "offset 0", or nothing.
std::string outcome_in_words(const cluster::json::object& answer, const Step& step);

}  // namespace wt::harness::scenario
