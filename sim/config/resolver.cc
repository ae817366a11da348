#include "sim/config/resolver.h"

#include <algorithm>

#include "sim/config/listener_prefix.h"
#include "sim/config/rows.h"
#include "sim/config/values.h"

namespace wt::config {
namespace {

constexpr Source kLayerSources[] = {Source::broker, Source::all_brokers, Source::file, Source::builtin};

std::optional<Origin> plain_line(const Map& configs, Source source, std::string_view name) {
  const auto found = configs.find(name);
  if (found == configs.end()) return std::nullopt;
  return Origin{source, found->first, found->second};
}

std::optional<Origin> prefixed_line(const Map& configs, Source source, std::string_view listener,
                                    std::string_view name) {
  for (auto line = configs.lower_bound(kListenerPrefix);
       line != configs.end() && line->first.starts_with(kListenerPrefix); ++line) {
    const PrefixedName parts = split_listener_prefix(line->first);
    if (parts.name == name && parts.mechanism.empty() && equals_ignoring_case(parts.listener, listener))
      return Origin{source, line->first, line->second};
  }
  return std::nullopt;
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

// Step 0 is the resource. The broker's layers follow twice, first with the listener's prefix.
std::optional<Origin> Resolver::at_step(const Def& def, std::size_t step) const {
  if (step == 0)
    return own_ == nullptr || def.is_of_broker ? std::nullopt : plain_line(*own_, own_source_, def.name);
  const std::size_t layer = (step - 1) % kBrokerLayers;
  const Map* const configs = layers_[layer];
  if (configs == nullptr || def.broker_name.empty()) return std::nullopt;
  if (step > kBrokerLayers) return plain_line(*configs, kLayerSources[layer], def.broker_name);
  if (listener_.empty()) return std::nullopt;
  return prefixed_line(*configs, kLayerSources[layer], listener_, def.broker_name);
}

std::optional<Origin> Resolver::first_before(const Def& def, std::size_t end_step) const {
  for (std::size_t step = 0; step < end_step; ++step) {
    if (const std::optional<Origin> origin = at_step(def, step)) return origin;
  }
  return std::nullopt;
}

std::optional<Origin> Resolver::find(const Def& def) const {
  return first_before(def, kSteps);
}

std::optional<Origin> Resolver::find_with_prefix(const Def& def) const {
  return first_before(def, 1 + kBrokerLayers);
}

std::vector<Origin> Resolver::origins(const Def& def) const {
  std::vector<Origin> all;
  for (std::size_t step = 0; step < kSteps; ++step) {
    if (const std::optional<Origin> origin = at_step(def, step)) all.push_back(*origin);
  }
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
