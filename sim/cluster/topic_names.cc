#include "sim/cluster/topic_names.h"

#include <utility>

#include "sim/faults/points.h"
#include "sim/kafka/server/topic_aliases.h"
#include "sim/registry/subjects.h"

namespace wt::cluster {
namespace {

void resolve_topics_in(const Cluster& cluster, json::value* names) {
  if (names == nullptr) return;
  if (names->is_string()) *names = resolve_topic(cluster, view(names->get_string()));
  if (!names->is_array()) return;
  for (json::value& name : names->get_array()) resolve_topics_in(cluster, &name);
}

}  // namespace

std::string resolve_topic(const Cluster& cluster, std::string_view name) {
  const controller::ImagePtr image = cluster.image();
  if (image == nullptr) return std::string(name);
  return kafka::resolve_alias(*image, name, "Metadata").value_or(std::string(name));
}

std::string subject_of_topic(const Cluster& cluster, const registry::Subjects& subjects,
                             const std::string& topic, const std::string& part) {
  const std::string suffix = "-" + part;
  if (subjects.latest(topic + suffix) != 0) return topic + suffix;
  for (const std::string& name : kafka::spellings_of(topic)) {
    if (subjects.latest(name + suffix) != 0 && resolve_topic(cluster, name) == topic) return name + suffix;
  }
  return topic + suffix;
}

json::object with_resolved_topics(const Cluster& cluster, json::object call) {
  const auto text = [&call](const char* field) {
    const json::value* const value = call.if_contains(field);
    return value != nullptr && value->is_string() ? view(value->get_string()) : std::string_view();
  };
  // At the schema registry, a rule's filter names a subject.
  if (!point_speaks(text("point"), FaultProtocol::registry))
    resolve_topics_in(cluster, call.if_contains("topic"));
  resolve_topics_in(cluster, call.if_contains("topics"));
  if (text("do") == "delete_topic" || (text("do") == "set_configs" && text("type") == "topic"))
    resolve_topics_in(cluster, call.if_contains("name"));
  if (json::value* const program = call.if_contains("operations");
      program != nullptr && program->is_array()) {
    for (json::value& operation : program->get_array()) {
      if (operation.is_object()) operation = with_resolved_topics(cluster, std::move(operation.get_object()));
    }
  }
  return call;
}

}  // namespace wt::cluster
