#include "sim/kafka/server/static_configs.h"

#include <algorithm>
#include <charconv>
#include <cstdint>
#include <utility>

#include "sim/controller/config_checks.h"

namespace wt::kafka {
namespace {

template <class Number>
void read_number(const std::map<std::string, std::string>& lines, const std::string& name, Number& number) {
  const auto found = lines.find(name);
  if (found != lines.end())
    std::from_chars(found->second.data(), found->second.data() + found->second.size(), number);
}

}  // namespace

void apply_static_configs(const std::map<std::string, std::string>& lines,
                          controller::FollowerOptions& follower) {
  std::int64_t interval_ms = to_ms(follower.heartbeat_interval_ns);
  read_number(lines, "broker.heartbeat.interval.ms", interval_ms);
  follower.heartbeat_interval_ns = from_ms(std::max<std::int64_t>(interval_ms, 1));
}

void apply_static_configs(const std::map<std::string, std::string>& lines, ServiceOptions& service) {
  read_number(lines, "fetch.max.bytes", service.fetch_max_bytes);
  if (service.sasl) read_number(lines, "sasl.server.max.receive.size", service.sasl->max_receive_bytes);
}

void apply_static_configs(const std::map<std::string, std::string>& lines, GroupCoordinatorOptions& groups) {
  groups.static_configs.insert(lines.begin(), lines.end());
  const auto found = lines.find("group.consumer.assignors");
  if (found == lines.end()) return;
  controller::Assignors assignors = controller::assignors_of(found->first, found->second);
  if (!assignors.built_in.empty()) groups.settings.consumer_assignors = std::move(assignors.built_in);
}

}  // namespace wt::kafka
