// Finds the value of a config. The first of these that is set applies:
//
//   1. the value of the topic, the group or the subscription;
//   2. the broker config with the listener's prefix, looked up in the order of step 3;
//   3. the dynamic value of the broker, that of all brokers, the line of the broker's file, and the value
//   that
//      follows from a line in hours or minutes;
//   4. the row's default.
#pragma once

#include <array>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "sim/config/def.h"
#include "sim/config/resource.h"

namespace wt::config {

// The values are those of DescribeConfigs.
enum class Source : std::int8_t {
  topic = 1,
  broker = 2,
  all_brokers = 3,
  file = 4,
  builtin = 5,  // Kafka also counts a value that follows from a line in other units as built in.
  client_metrics = 7,
  group = 8
};

// One place where a config is set.
struct Origin {
  Source source = Source::builtin;
  std::string_view key;
  std::string_view value;
};

// A resolver refers to its maps and to the listener's name, and so do the texts that it returns.
class Resolver {
 public:
  // With this resolver, every config has its default.
  Resolver() = default;
  explicit Resolver(const Map& file) { *this = with(Source::file, file); }
  explicit Resolver(Map&&) = delete;

  // Returns a resolver that has these configs for the source, in place of any others.
  Resolver with(Source source, const Map& configs) const;
  Resolver with(Source, Map&&) const = delete;
  Resolver with_listener(std::string_view name) const;

  // A value that is not of the row's type counts as not set.
  bool get(const Row<Type::boolean>& row) const { return number_or_default(row) != 0; }
  std::int16_t get(const Row<Type::short_integer>& row) const {
    return static_cast<std::int16_t>(number_or_default(row));
  }
  std::int32_t get(const Row<Type::integer>& row) const {
    return static_cast<std::int32_t>(number_or_default(row));
  }
  std::int64_t get(const Row<Type::long_integer>& row) const { return number_or_default(row); }
  std::string_view get(const Row<Type::string>& row) const { return text(row); }
  std::string_view get(const Row<Type::password>& row) const { return text(row); }
  std::vector<std::string> get(const Row<Type::list>& row) const;

  // Returns an empty text for a config that has neither a value nor a default.
  std::string_view text(const Def& def) const;
  std::int64_t number_or_default(const Def& def) const { return number(def).value_or(def.default_number); }

  // These leave out the default.
  std::optional<std::int64_t> number(const Def& def) const;
  std::optional<Origin> find(const Def& def) const;
  std::optional<Origin> find_with_prefix(const Def& def) const;
  // Returns every place where the config is set, beginning with the one that applies.
  std::vector<Origin> origins(const Def& def) const;

 private:
  static constexpr std::size_t kBrokerLayers = 4;

  // Calls `take(Source, const Map::value_type&)` for each line that sets the config, until it returns true.
  template <class Take>
  void walk(const Def& def, Take take) const;

  // An empty map is null here, so that a lookup skips it at once.
  const Map* own_ = nullptr;
  Source own_source_ = Source::topic;
  std::array<const Map*, kBrokerLayers> layers_ = {};
  std::string_view listener_;
};

template <Type kType>
auto default_of(const Row<kType>& row) {
  return Resolver().get(row);
}

// Returns the values in milliseconds that follow from the lines of a broker's file in hours or minutes.
Map converted_lines(const Map& file);

}  // namespace wt::config
