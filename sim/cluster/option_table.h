// The cluster's options that are one number or one truth, a row each: what they are called in JSON and in a
// broker's file, and their limits. to_json(), options_from_json(), `serve --set`, DescribeConfigs and the
// conformance rows all go by these rows, so that a new option is a member of ClusterOptions and a row.
#pragma once

#include <algorithm>
#include <limits>
#include <map>
#include <span>
#include <string>
#include <string_view>
#include <type_traits>
#include <utility>

#include "sim/cluster/options.h"
#include "sim/config/def.h"

namespace wt::cluster {

struct OptionRow {
  std::string_view name;  // in JSON text: the head of a recording, the C interface
  bool is_truth = false;  // else a whole number
  std::int64_t low = 0;
  std::int64_t high = 1;
  std::string_view config;               // in a broker's file; empty: it has no such line
  const wt::config::Def* def = nullptr;  // of that line, if it is one of Kafka's
  std::int64_t unit = 1;                 // of a number in the file, such as a millisecond in nanoseconds
  std::int64_t (*get)(const ClusterOptions& options) = nullptr;
  void (*set)(ClusterOptions& options, std::int64_t value) = nullptr;

  constexpr OptionRow at_least(std::int64_t lowest) const { return between(lowest, high); }
  constexpr OptionRow between(std::int64_t lowest, std::int64_t highest) const {
    OptionRow row = *this;
    row.low = lowest;
    row.high = highest;
    return row;
  }
  constexpr OptionRow in_file(std::string_view line, std::int64_t its_unit = 1) const {
    OptionRow row = *this;
    row.config = line;
    row.unit = its_unit;
    return row;
  }
  constexpr OptionRow in_file(const wt::config::Def& line, std::int64_t its_unit = 1) const {
    OptionRow row = in_file(line.name, its_unit);
    row.def = &line;
    return row;
  }
};

// A row for the member that the path leads to. Without limits: whatever its type can hold and is not
// negative.
template <auto... kPath>
constexpr OptionRow option(std::string_view name) {
  using Value = std::remove_cvref_t<decltype((std::declval<ClusterOptions&>().*....*kPath))>;
  OptionRow row;
  row.name = name;
  row.is_truth = std::is_same_v<Value, bool>;
  row.high = static_cast<std::int64_t>(
      std::min<std::uint64_t>(std::numeric_limits<Value>::max(), std::numeric_limits<std::int64_t>::max()));
  row.get = [](const ClusterOptions& options) { return static_cast<std::int64_t>((options.*....*kPath)); };
  row.set = [](ClusterOptions& options, std::int64_t value) {
    (options.*....*kPath) = static_cast<Value>(value);
  };
  return row;
}

std::span<const OptionRow> option_rows();

// Takes a line of a broker's file. False when the cluster has no option of that meaning, InvalidArgument with
// a sentence for a value that cannot be.
StatusOr<bool> take_file_config(ClusterOptions& options, const std::string& key, const std::string& value);

// Does the same for the name of a row, whose value has the unit of that name.
StatusOr<bool> take_named_option(ClusterOptions& options, const std::string& name, const std::string& value);

// What a broker's file would have to say to start it with these options, where that is not the default:
// DescribeConfigs tells it.
config::Map file_configs(const ClusterOptions& options);
// Returns all lines of a broker's file, whichever member of the options holds them.
config::Map broker_file(const ClusterOptions& options);

}  // namespace wt::cluster
