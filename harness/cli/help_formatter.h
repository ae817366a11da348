// Lays out `--help` for users. CLI11's own layout shows its type names and validators, and differs between
// its releases.
#pragma once

#include <CLI/CLI.hpp>
#include <algorithm>
#include <cstddef>
#include <sstream>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/str_replace.h"

namespace wt::harness::cli {

class HelpFormatter final : public CLI::FormatterBase {
 public:
  std::string make_help(const CLI::App* app, std::string name, CLI::AppFormatMode /*mode*/) const override {
    std::string usage = "Usage: " + name + " [OPTIONS]";
    std::string arguments;
    for (const CLI::Option* option : app->get_options(&CLI::Option::get_positional)) {
      usage += " " + usage_of(*option);
      if (!option->get_group().empty()) arguments += row(option->get_name(true), description_of(*option));
    }
    std::string sections = section("Arguments", arguments);
    for (const std::string& group : app->get_groups()) {
      const auto is_member = [&group](const CLI::Option* option) { return option->get_group() == group; };
      sections += section(group == "OPTIONS" ? "Options" : group, option_rows(app->get_options(is_member)));
    }
    std::vector<const CLI::App*> commands;
    for (const CLI::App* part : app->get_subcommands({})) {
      const auto is_own = [part](const CLI::Option* option) { return option != part->get_help_ptr(); };
      if (part->get_name().empty()) {  // An option group is a subcommand without a name.
        sections += section(part->get_group(), option_rows(part->get_options(is_own)));
      } else {
        commands.push_back(part);
      }
    }
    if (!commands.empty()) usage += " COMMAND";
    if (name.ends_with(" test")) usage += " -- COMMAND";
    if (name.ends_with(" serve") || name.ends_with(" run") || name.ends_with(" explore"))
      usage += " [-- COMMAND]";
    return wrapped(app->get_description(), kColumns) + "\n" + usage + "\n" + sections +
           section("Subcommands", command_rows(commands)) + "\n" + app->get_footer() + "\n";
  }

 private:
  static constexpr std::size_t kColumns = 110;
  static constexpr std::size_t kNameColumns = 34;

  // CLI11 hides an option by giving it a group without a name.
  static std::string section(const std::string& title, const std::string& rows) {
    return title.empty() || rows.empty() ? "" : "\n" + title + ":\n" + rows;
  }

  static std::string row(const std::string& name, const std::string& description) {
    const std::string next_line = "\n" + std::string(kNameColumns, ' ');
    std::string head = "  " + name;
    head += head.size() < kNameColumns ? std::string(kNameColumns - head.size(), ' ') : next_line;
    return head + absl::StrReplaceAll(description, {{"\n", next_line}}) + "\n";
  }

  // Scripts read the commands up to the first empty line, from the lines that begin with two spaces.
  static std::string command_rows(std::vector<const CLI::App*> commands) {
    const std::vector<std::pair<std::string, std::vector<std::string>>> uses = {
        {"Run your tests", {"test", "serve", "dump", "demo"}},
        {"Replay a recording", {"replay", "report", "inspect", "convert"}},
        {"Work with scenario files", {"run", "explain", "fmt"}},
        {"Search for bugs", {"explore", "fuzz", "judge"}}};
    std::string rows;
    for (const auto& [use, names] : uses) {
      std::string heading = " " + use + ":\n";
      for (const std::string& name : names) {
        const auto command = std::ranges::find(commands, name, &CLI::App::get_name);
        if (command == commands.end()) continue;
        rows += std::exchange(heading, "") + row(name, (*command)->get_description());
        commands.erase(command);
      }
    }
    if (!commands.empty()) rows += " Other:\n";
    for (const CLI::App* command : commands) rows += row(command->get_name(), command->get_description());
    return rows;
  }

  static std::string option_rows(const std::vector<const CLI::Option*>& options) {
    std::string rows;
    for (const CLI::Option* option : options) {
      if (option->nonpositional())
        rows += row(option->get_name(false, true) + placeholder_of(*option), description_of(*option));
    }
    return rows;
  }

  static std::string usage_of(const CLI::Option& argument) {
    const std::string name = argument.get_name(true) + (argument.get_expected_max() > 1 ? "..." : "");
    return argument.get_required() ? name : "[" + name + "]";
  }

  // Returns the placeholder of the option's value: the one set by `option_text`, or one for its type.
  static std::string placeholder_of(const CLI::Option& option) {
    if (option.get_type_size() == 0 || option.get_expected_max() == 0) return "";
    if (!option.get_option_text().empty()) return " " + option.get_option_text();
    return option.get_type_name().starts_with("TEXT") ? " VALUE" : " N";
  }

  static std::string description_of(const CLI::Option& option) {
    std::string text = option.get_description();
    if (!text.empty() && !text.ends_with('.')) text += ".";
    if (!option.get_default_str().empty()) text += " Default: " + option.get_default_str() + ".";
    return wrapped(text, kColumns - kNameColumns);
  }

  static std::string wrapped(const std::string& text, std::size_t columns) {
    std::istringstream words(text);
    std::string lines;
    std::size_t line_start = 0;
    for (std::string word; words >> word;) {
      const bool fits = lines.size() - line_start + word.size() < columns;
      if (!lines.empty()) lines += fits ? ' ' : '\n';
      if (!fits) line_start = lines.size();
      lines += word;
    }
    return lines;
  }
};

}  // namespace wt::harness::cli
