#include "sim/kafka/server/topic_aliases.h"

#include "absl/strings/str_cat.h"
#include "sim/controller/names.h"
#include "sim/controller/policies.h"

namespace wt::kafka {
namespace {

std::optional<controller::TopicName> parse_dotted_name(std::string_view name) {
  const std::size_t first = name.find('.');
  const std::size_t second = first == std::string_view::npos ? first : name.find('.', first + 1);
  if (second == std::string_view::npos) return std::nullopt;
  std::string path(name);
  path[first] = path[second] = '/';
  return controller::parse_topic_name(path);
}

}  // namespace

std::optional<std::string> resolve_alias(const controller::MetadataImage& image, std::string_view name) {
  if (name.find_first_of("./") == std::string_view::npos || image.topic(name) != nullptr) return std::nullopt;
  const bool is_path = name.find('/') != std::string_view::npos;
  const std::optional<controller::TopicName> parsed =
      is_path ? controller::parse_topic_name(name) : parse_dotted_name(name);
  if (!parsed) return std::nullopt;
  std::string resolved = parsed->kafka();
  const std::string name_space = controller::namespace_resource(parsed->tenant + "/" + parsed->name_space);
  const bool is_known = image.topic(resolved) != nullptr ||
                        (is_path && controller::find_policies(image, name_space) != nullptr);
  if (!is_known || resolved == name) return std::nullopt;
  return resolved;
}

std::vector<std::string> spellings_of(std::string_view name) {
  const std::optional<controller::TopicName> parsed = controller::parse_topic_name(name);
  if (!parsed) return {};
  return {parsed->full(), absl::StrCat(parsed->tenant, "/", parsed->name_space, "/", parsed->local),
          absl::StrCat(parsed->tenant, ".", parsed->name_space, ".", parsed->local)};
}

}  // namespace wt::kafka
