// Commands and the C++ interface take the forms of a topic's name that Kafka clients may use.
#pragma once

#include <string>
#include <string_view>

#include "sim/cluster/cluster.h"
#include "sim/cluster/json_fields.h"

namespace wt::cluster {

// Returns the name in the metadata, or `name` if it is no alias.
std::string resolve_topic(const Cluster& cluster, std::string_view name);
// A serializer names the subject after the topic as its client spells that. Returns the first such subject
// that exists, or else that of the topic's own name. `part` is "key" or "value".
std::string subject_of_topic(const Cluster& cluster, const registry::Subjects& subjects,
                             const std::string& topic, const std::string& part);
// Resolves the topics of a command or a query. The name of a new topic and the options of a client stay.
json::object with_resolved_topics(const Cluster& cluster, json::object call);

}  // namespace wt::cluster
