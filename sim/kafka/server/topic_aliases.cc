#include "sim/kafka/server/topic_aliases.h"

#include "absl/strings/str_cat.h"
#include "sim/controller/dotted_names.h"
#include "sim/controller/names.h"
#include "sim/controller/policies.h"

namespace wt::kafka {

std::optional<std::string> resolve_alias(const controller::MetadataImage& image, std::string_view name,
                                         std::string_view api) {
  if (name.find_first_of("./") == std::string_view::npos || image.topic(name) != nullptr) return std::nullopt;
  if (name.find('/') == std::string_view::npos) return controller::find_dotted_topic(image, name);
  const bool is_of_kop = name.find("://") == std::string_view::npos;
  const std::optional<controller::TopicName> parsed = controller::parse_topic_name(name);
  // The prefix of an ACL may end before the topic's own name.
  if (!parsed && is_of_kop && api.ends_with("Acls")) return "persistent://" + std::string(name);
  if (!parsed || parsed->kafka() == name) return std::nullopt;
  // Metadata would create a topic for a name that is only a mistake to Kafka.
  if (is_of_kop && api == "Metadata" && image.topic(parsed->kafka()) == nullptr &&
      controller::find_policies(
          image, controller::namespace_resource(parsed->tenant + "/" + parsed->name_space)) == nullptr)
    return std::nullopt;
  return parsed->kafka();
}

std::vector<std::string> spellings_of(std::string_view name) {
  const std::optional<controller::TopicName> parsed = controller::parse_topic_name(name);
  if (!parsed) return {};
  return {parsed->full(), absl::StrCat(parsed->tenant, "/", parsed->name_space, "/", parsed->local),
          absl::StrCat(parsed->tenant, ".", parsed->name_space, ".", parsed->local)};
}

}  // namespace wt::kafka
