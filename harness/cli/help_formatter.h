// Lays out `--help` for users. CLI11's own layout shows its type names, validators and option groups.
#pragma once

#include <CLI/CLI.hpp>
#include <cstddef>
#include <sstream>
#include <string>
#include <utility>

namespace wt::harness::cli {

class HelpFormatter final : public CLI::Formatter {
 public:
  HelpFormatter() {
    column_width(kNameColumns);
    label("SUBCOMMAND", "COMMAND");
    label("Positionals", "Arguments");
  }

  std::string make_description(const CLI::App* app) const override {
    return wrapped(app->get_description(), kColumns) + "\n";
  }

  // CLI11 leaves two empty lines between groups of options.
  std::string make_help(const CLI::App* app, std::string name, CLI::AppFormatMode mode) const override {
    return CLI::detail::find_and_replace(Formatter::make_help(app, std::move(name), mode), "\n\n\n", "\n\n");
  }

  // An option group is shown like any other group of options.
  std::string make_expanded(const CLI::App* group) const override {
    const auto is_own = [group](const CLI::Option* option) { return option != group->get_help_ptr(); };
    return make_group(group->get_group(), false, group->get_options(is_own));
  }

  // Returns the placeholder of the option's value: the one set by `option_text`, or one for its type.
  std::string make_option_opts(const CLI::Option* option) const override {
    if (option->get_type_size() == 0 || option->get_expected_max() == 0 || !option->nonpositional())
      return "";
    if (!option->get_option_text().empty()) return " " + option->get_option_text();
    return option->get_type_name().starts_with("TEXT") ? " VALUE" : " N";
  }

  std::string make_option_desc(const CLI::Option* option) const override {
    std::string text = option->get_description();
    if (!text.empty() && !text.ends_with('.')) text += ".";
    if (!option->get_default_str().empty()) text += " Default: " + option->get_default_str() + ".";
    return wrapped(text, kColumns - kNameColumns);
  }

 private:
  static constexpr std::size_t kColumns = 110;
  static constexpr std::size_t kNameColumns = 34;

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
