#include "sim/config/catalog.h"

#include <algorithm>
#include <span>
#include <utility>

#include "sim/config/other_rows.h"
#include "sim/config/rows.h"
#include "sim/config/values.h"
#include "sim/formats/text/nearest_name.h"

namespace wt::config {

// A line of a file of rows has a row, or else begins a subject.
struct RowLine {
  const Def* def = nullptr;
  Effect effect = Effect::none;
  std::string_view title;
};

#define WT_SUBJECT(effect, title) {nullptr, Effect::effect, title},
#define WT_CONFIG(symbol, def, ...) {&(symbol), Effect::none, {}},
namespace broker {
constexpr RowLine kLines[] = {
#include "sim/config/broker_rows.inc"
};
}  // namespace broker
namespace topic {
constexpr RowLine kLines[] = {
#include "sim/config/topic_rows.inc"
};
}  // namespace topic
namespace group {
constexpr RowLine kLines[] = {
#include "sim/config/group_rows.inc"
};
}  // namespace group
namespace client_metrics {
constexpr RowLine kLines[] = {
#include "sim/config/client_metrics_rows.inc"
};
}  // namespace client_metrics
#undef WT_CONFIG
#undef WT_SUBJECT

namespace {

std::span<const RowLine> lines_of(ResourceType type) {
  switch (type) {
    case ResourceType::broker:
      return broker::kLines;
    case ResourceType::topic:
      return topic::kLines;
    case ResourceType::group:
      return group::kLines;
    case ResourceType::client_metrics:
      return client_metrics::kLines;
    case ResourceType::unknown:
      break;
  }
  return {};
}

using Defs = std::vector<const Def*>;

// Of two forms of one config, the newest comes first.
Defs collect_defs(ResourceType type) {
  Defs defs;
  for (const RowLine& line : lines_of(type)) {
    if (line.def != nullptr) defs.push_back(line.def);
  }
  for (const Def& def : earlier_rows(type)) defs.push_back(&def);
  for (const RowsWithoutEffect& subject : rows_without_effect()) {
    if (subject.type != type) continue;
    for (const Def& def : subject.rows) defs.push_back(&def);
  }
  std::stable_sort(defs.begin(), defs.end(), [](const Def* one, const Def* other) {
    return one->name != other->name ? one->name < other->name : one->releases > other->releases;
  });
  return defs;
}

// The brokers' table is the large one, and a cluster without broker configs never needs it.
std::span<const Def* const> sorted_defs(ResourceType type) {
  if (type == ResourceType::broker) {
    static const Defs of_brokers = collect_defs(type);
    return of_brokers;
  }
  static const Defs of_topics = collect_defs(ResourceType::topic);
  static const Defs of_groups = collect_defs(ResourceType::group);
  static const Defs of_subscriptions = collect_defs(ResourceType::client_metrics);
  if (type == ResourceType::topic) return of_topics;
  if (type == ResourceType::group) return of_groups;
  if (type == ResourceType::client_metrics) return of_subscriptions;
  return {};
}

bool is_validated(const Def& def) {
  return def.listing == Listing::always || def.listing == Listing::internal;
}

bool covers(std::string_view pattern, std::string_view name) {
  return pattern.ends_with('*') ? name.starts_with(pattern.substr(0, pattern.size() - 1)) : name == pattern;
}

Subject subject_of(const RowsWithoutEffect& ignored) {
  std::vector<std::string> names = split_list(ignored.patterns);
  for (const Def& def : ignored.rows) {
    const auto covers_row = [&def](const std::string& pattern) { return covers(pattern, def.name); };
    if (std::none_of(names.begin(), names.end(), covers_row)) names.emplace_back(def.name);
  }
  std::stable_sort(names.begin(), names.end());
  return {Effect::none, ignored.title, std::move(names)};
}

}  // namespace

std::vector<const Def*> defs_of(ResourceType type, int release, Listing listing) {
  Defs defs;
  for (const Def* const def : sorted_defs(type)) {
    if (def->listing == listing && def->is_in(release)) defs.push_back(def);
  }
  return defs;
}

const Def* find_any_def(ResourceType type, std::string_view name, int release) {
  const std::span<const Def* const> defs = sorted_defs(type);
  const auto newest =
      std::partition_point(defs.begin(), defs.end(), [name](const Def* def) { return def->name < name; });
  auto form = newest;
  for (; form != defs.end() && (*form)->name == name; ++form) {
    if ((*form)->is_in(release)) return *form;
  }
  return form == newest ? nullptr : *newest;
}

const Def* find_def(ResourceType type, std::string_view name, int release) {
  const Def* const def = find_any_def(type, name, release);
  return def != nullptr && def->is_in(release) && is_validated(*def) ? def : nullptr;
}

const Def* find_coordinator_def(std::string_view name) {
  for (const RowLine& line : broker::kLines) {
    if (line.def != nullptr && line.def->is_of_coordinators && line.def->name == name) return line.def;
  }
  return name == broker::kFirstProducerEpoch.name ? &broker::kFirstProducerEpoch : nullptr;
}

const Def* stand_in_for(std::string_view broker_name) {
  if (broker_name == broker::kLogRetentionMs.name) return &broker::kLogRetentionHours;
  if (broker_name == broker::kLogRollMs.name) return &broker::kLogRollHours;
  if (broker_name == broker::kLogRollJitterMs.name) return &broker::kLogRollJitterHours;
  if (broker_name != broker::kLogFlushIntervalMs.name) return nullptr;
  return find_def(ResourceType::broker, "log.flush.scheduler.interval.ms");
}

std::string nearest_name_hint(ResourceType type, std::string_view name) {
  if (find_def(type, name) != nullptr) return "";
  NearestName nearest(name);
  for (const Listing listing : {Listing::always, Listing::internal}) {
    for (const Def* const def : defs_of(type, kNewestRelease, listing)) nearest.offer(def->name);
  }
  return nearest.hint();
}

std::vector<std::string_view> broker_file_names() {
  std::vector<std::string_view> names;
  for (const Def* const def : sorted_defs(ResourceType::broker)) names.push_back(def->name);
  for (const std::string_view name : removed_broker_configs()) {
    if (!name.ends_with('*')) names.push_back(name);
  }
  return names;
}

Effect effect_of(ResourceType type, std::string_view name) {
  Effect of_subject = Effect::none;
  for (const RowLine& line : lines_of(type)) {
    if (line.def == nullptr) {
      of_subject = line.effect;
    } else if (line.def->name == name) {
      return of_subject;
    }
  }
  for (const std::string_view pattern : removed_broker_configs()) {
    if (type == ResourceType::broker && covers(pattern, name)) return Effect::removed;
  }
  return Effect::none;
}

std::vector<Subject> subjects_of(ResourceType type) {
  std::vector<Subject> subjects;
  for (const RowLine& line : lines_of(type)) {
    if (line.def == nullptr) {
      subjects.push_back({line.effect, line.title, {}});
    } else {
      subjects.back().names.emplace_back(line.def->name);
    }
  }
  for (const RowsWithoutEffect& ignored : rows_without_effect()) {
    if (ignored.type == type) subjects.push_back(subject_of(ignored));
  }
  if (type != ResourceType::broker) return subjects;
  subjects.push_back({Effect::removed, "Older releases", {}});
  for (const std::string_view name : removed_broker_configs()) subjects.back().names.emplace_back(name);
  return subjects;
}

}  // namespace wt::config
