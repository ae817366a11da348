#include "sim/config/resolver.h"

#include <algorithm>

#include "sim/config/listener_prefix.h"
#include "sim/config/rows.h"
#include "sim/config/values.h"

namespace wt::config {
namespace {

constexpr Source kLayerSources[] = {Source::broker, Source::all_brokers, Source::file, Source::builtin};

using Line = Map::value_type;

const Line* plain_line(const Map& configs, std::string_view name) {
  const auto found = configs.find(name);
  return found == configs.end() ? nullptr : &*found;
}

const Line* prefixed_line(const Map& configs, std::string_view listener, std::string_view name) {
  for (auto line = configs.lower_bound(kListenerPrefix);
       line != configs.end() && line->first.starts_with(kListenerPrefix); ++line) {
    const PrefixedName parts = split_listener_prefix(line->first);
    if (parts.name == name && parts.mechanism.empty() && equals_ignoring_case(parts.listener, listener))
      return &*line;
  }
  return nullptr;
}

}  // namespace

Resolver Resolver::with(Source source, const Map& configs) const {
  Resolver changed = *this;
  const Map* const kept = configs.empty() ? nullptr : &configs;
  for (std::size_t layer = 0; layer < kBrokerLayers; ++layer) {
    if (kLayerSources[layer] != source) continue;
    changed.layers_[layer] = kept;
    return changed;
  }
  changed.own_ = kept;
  changed.own_source_ = source;
  return changed;
}

Resolver Resolver::with_listener(std::string_view name) const {
  Resolver changed = *this;
  changed.listener_ = name;
  return changed;
}

template <class Take>
void Resolver::walk(const Def& def, Take take) const {
  if (own_ != nullptr && !def.is_of_broker) {
    const Line* const line = plain_line(*own_, def.name);
    if (line != nullptr && take(own_source_, *line)) return;
  }
  if (def.broker_name.empty()) return;
  for (std::size_t layer = 0; !listener_.empty() && layer < kBrokerLayers; ++layer) {
    if (layers_[layer] == nullptr) continue;
    const Line* const line = prefixed_line(*layers_[layer], listener_, def.broker_name);
    if (line != nullptr && take(kLayerSources[layer], *line)) return;
  }
  for (std::size_t layer = 0; layer < kBrokerLayers; ++layer) {
    if (layers_[layer] == nullptr) continue;
    const Line* const line = plain_line(*layers_[layer], def.broker_name);
    if (line != nullptr && take(kLayerSources[layer], *line)) return;
  }
}

std::optional<Origin> Resolver::find(const Def& def) const {
  std::optional<Origin> first;
  walk(def, [&first](Source source, const Line& line) {
    first = Origin{source, line.first, line.second};
    return true;
  });
  return first;
}

std::optional<Origin> Resolver::find_with_prefix(const Def& def) const {
  const std::optional<Origin> origin = find(def);
  return origin && origin->key.starts_with(kListenerPrefix) ? origin : std::nullopt;
}

std::vector<Origin> Resolver::origins(const Def& def) const {
  std::vector<Origin> all;
  walk(def, [&all](Source source, const Line& line) {
    all.push_back({source, line.first, line.second});
    return false;
  });
  return all;
}

std::optional<std::int64_t> Resolver::number(const Def& def) const {
  const std::optional<Origin> origin = find(def);
  return origin ? parse_number(def, origin->value) : std::nullopt;
}

std::string_view Resolver::text(const Def& def) const {
  const std::optional<Origin> origin = find(def);
  return origin ? origin->value : def.default_text.value_or("");
}

std::vector<std::string> Resolver::get(const Row<Type::list>& row) const {
  return split_list(text(row));
}

// Kafka takes the config with the finest unit, and any negative retention means that there is no limit.
Map converted_lines(const Map& file) {
  constexpr std::int64_t kMinute_ms = 60'000;
  constexpr std::int64_t kHour_ms = 60 * kMinute_ms;
  Map converted;
  const auto convert = [&](const Def& from, std::int64_t unit_ms, const Def& to) {
    if (const std::optional<std::int64_t> count = Resolver(file).number(from))
      converted.emplace(to.name, std::to_string(std::max<std::int64_t>(*count * unit_ms, -1)));
  };
  convert(broker::kLogRetentionMinutes, kMinute_ms, broker::kLogRetentionMs);
  convert(broker::kLogRetentionHours, kHour_ms, broker::kLogRetentionMs);
  convert(broker::kLogRollHours, kHour_ms, broker::kLogRollMs);
  convert(broker::kLogRollJitterHours, kHour_ms, broker::kLogRollJitterMs);
  return converted;
}

}  // namespace wt::config
