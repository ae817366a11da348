// Explains a command line with an option that does not exist.
#pragma once

#include <CLI/CLI.hpp>
#include <optional>
#include <string>
#include <vector>

#include "sim/formats/text/nearest_name.h"

namespace wt::harness::cli {

// Call it after parsing has failed. CLI11 reports a misspelt option last, after the errors that follow from
// it.
inline std::optional<std::string> unknown_option_problem(const CLI::App& app) {
  const std::vector<std::string> extras = app.remaining(true);
  if (extras.empty() || !extras.front().starts_with("--") || extras.front() == "--") return std::nullopt;
  const std::string given = extras.front().substr(0, extras.front().find('='));
  const std::vector<CLI::App*> chosen = app.get_subcommands();
  const CLI::App& command = chosen.empty() ? app : *chosen.front();
  NearestName nearest(given);
  // CLI11 keeps each option group as a subcommand without a name.
  std::vector<const CLI::App*> groups =
      command.get_subcommands([](const CLI::App* group) { return group->get_name().empty(); });
  groups.push_back(&command);
  for (const CLI::App* const group : groups) {
    for (const CLI::Option* const option : group->get_options()) {
      for (const std::string& name : option->get_lnames()) nearest.offer("--" + name);
    }
  }
  return "There is no option '" + given + "'." + nearest.hint();
}

}  // namespace wt::harness::cli
