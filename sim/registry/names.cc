#include "sim/registry/names.h"

namespace wt::registry {

std::string qualify(std::string_view name, std::string_view context) {
  constexpr std::string_view kDefaultContext = ":.:";
  if (!name.starts_with(":.")) return std::string(context) + std::string(name);
  while (name.starts_with(kDefaultContext)) name.remove_prefix(kDefaultContext.size());
  if (name == ":.") return {};
  // The name of a context may lack its closing colon.
  const bool unclosed = name.starts_with(":.") && name.find(':', 1) == std::string_view::npos;
  return std::string(name) + (unclosed ? ":" : "");
}

std::string_view context_of(std::string_view name) {
  return name.starts_with(":.") ? name.substr(0, name.find(':', 1) + 1) : std::string_view();
}

std::string_view local_name(std::string_view name) {
  return name.substr(context_of(name).size());
}

std::string context_label(std::string_view context) {
  return context.empty() ? "." : std::string(context.substr(1, context.size() - 2));
}

std::string context_from_label(std::string_view label) {
  if (label.starts_with(':')) label.remove_prefix(1);
  if (label.starts_with('.')) label.remove_prefix(1);
  label = label.substr(0, label.find(':'));
  return label.empty() ? std::string() : ":." + std::string(label) + ":";
}

}  // namespace wt::registry
