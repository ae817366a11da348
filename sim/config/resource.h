// The part of sim/config that widely included headers need. It does not change when a config does.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <string>

namespace wt::config {

// The values are those of the Kafka protocol.
enum class ResourceType : std::int8_t { unknown = 0, topic = 2, broker = 4, client_metrics = 16, group = 32 };

using Map = std::map<std::string, std::string, std::less<>>;

struct Def;
class Resolver;

}  // namespace wt::config
