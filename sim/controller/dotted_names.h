// StreamNative's name tenant.namespace.topic for the topic of a Pulsar namespace.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "absl/functional/function_ref.h"
#include "sim/controller/image.h"
#include "sim/controller/names.h"

namespace wt::controller {

// Tenants and namespaces may have dots in their names too.
inline std::optional<std::string> find_dotted_topic(absl::FunctionRef<bool(const std::string&)> exists,
                                                    std::string_view name) {
  constexpr std::size_t kMostDots = 6;
  std::vector<std::size_t> dots;
  for (std::size_t at = name.find('.'); at != std::string_view::npos && dots.size() < kMostDots;
       at = name.find('.', at + 1))
    dots.push_back(at);
  for (std::size_t second = 1; second < dots.size(); ++second) {
    for (std::size_t first = 0; first < second; ++first) {
      std::string path(name);
      path[dots[first]] = path[dots[second]] = '/';
      if (std::string topic = kafka_topic_name(path); exists(topic)) return topic;
    }
  }
  return std::nullopt;
}

inline std::optional<std::string> find_dotted_topic(const MetadataImage& image, std::string_view name) {
  return find_dotted_topic([&image](const std::string& topic) { return image.topic(topic) != nullptr; },
                           name);
}

}  // namespace wt::controller
