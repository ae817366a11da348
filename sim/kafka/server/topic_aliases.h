// The other names that Kafka clients have for the topic persistent://tenant/namespace/orders: KoP's
// tenant/namespace/orders, and StreamNative's tenant.namespace.orders.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "sim/controller/image.h"

namespace wt::broker {
class Broker;
}

namespace wt::kafka {

// Returns the name in the metadata, if `name` is another one for it in a request to that API. The dotted form
// needs an existing topic, and yields to a topic that has this very name.
std::optional<std::string> resolve_alias(const controller::MetadataImage& image, std::string_view name,
                                         std::string_view api);

// With interop=kop, Pulsar's name of a first partition is a topic that has only this partition.
inline constexpr std::string_view kFirstPartitionSuffix = "-partition-0";
// Returns the topic if `name`, in the form of the metadata, is such a name in a request to that API.
std::optional<std::string> resolve_first_partition(const broker::Broker& broker, std::string_view name,
                                                   std::string_view api);
// Warns if KoP would serve the unknown topic, because it is Pulsar's name of a partition.
void warn_of_partition_name(broker::Broker& broker, std::string_view name);

// Returns the full name, KoP's form and the dotted form, or nothing for an invalid name.
std::vector<std::string> spellings_of(std::string_view name);

}  // namespace wt::kafka
