#include "sim/config/resolver.h"

#include <string>
#include <utility>
#include <vector>

#include "sim/config/listener_prefix.h"
#include "sim/config/rows.h"
#include "sim/config/values.h"
#include "tests/catch.h"

namespace resolver_test {

using wt::config::Map;
using wt::config::Resolver;
using wt::config::Source;
namespace rows = wt::config;

TEST_CASE("each source of a config applies once all earlier ones are gone") {
  Map own = {{"retention.ms", "1"}};
  Map of_broker = {{"log.retention.ms", "2"}};
  Map of_all = {{"log.retention.ms", "3"}};
  Map file = {{"log.retention.ms", "4"}};
  const Map in_other_units = {{"log.retention.hours", "1"}, {"log.retention.minutes", "5"}};
  Map converted = rows::converted_lines(in_other_units);
  const auto configs = [&] {
    return Resolver(file)
        .with(Source::builtin, converted)
        .with(Source::topic, own)
        .with(Source::all_brokers, of_all)
        .with(Source::broker, of_broker);
  };
  std::size_t left = 5;
  for (const auto& [source, expected_ms] : std::vector<std::pair<Map*, std::int64_t>>{
           {&own, 1}, {&of_broker, 2}, {&of_all, 3}, {&file, 4}, {&converted, 300'000}}) {
    CHECK(configs().get(rows::topic::kRetentionMs) == expected_ms);
    CHECK(configs().origins(rows::topic::kRetentionMs).size() == left--);
    source->clear();
  }
  CHECK(configs().get(rows::topic::kRetentionMs) == 604'800'000);
  CHECK_FALSE(configs().number(rows::topic::kRetentionMs));
}

TEST_CASE("a topic's value does not change the broker config of the same name") {
  const Map own = {{"min.insync.replicas", "3"}};
  const Resolver configs = Resolver().with(Source::topic, own);
  CHECK(configs.get(rows::topic::kMinInsyncReplicas) == 3);
  CHECK(configs.get(rows::broker::kMinInsyncReplicas) == 1);
}

TEST_CASE("a line with the listener's prefix comes before every value without it") {
  const Map file = {{"listener.name.Inside.ssl.client.auth", "required"},
                    {"listener.name.inside.plain.sasl.jaas.config", "of one mechanism"}};
  const Map of_broker = {{"ssl.client.auth", "requested"}};
  const Resolver configs = Resolver(file).with(Source::broker, of_broker);
  CHECK(configs.with_listener("INSIDE").text(rows::broker::kSslClientAuth) == "required");
  CHECK(configs.with_listener("INSIDE2").text(rows::broker::kSslClientAuth) == "requested");
  CHECK_FALSE(configs.with_listener("INSIDE2").find_with_prefix(rows::broker::kSslClientAuth));
  CHECK(configs.text(rows::broker::kSslClientAuth) == "requested");
  CHECK_FALSE(configs.with_listener("INSIDE").find(rows::broker::kSaslJaasConfig));
  CHECK(rows::is_listener_limit("listener.name.a.max.connections"));
  for (const char* key :
       {"max.connections", "listener.name..max.connections", "listener.name.a.b.max.connections"})
    CHECK_FALSE(rows::is_listener_limit(key));
}

TEST_CASE("a reader gets the row's type, and the default in place of a value of another type") {
  const Map file = {{"num.partitions", "2147483648"},
                    {"log.cleaner.enable", " FALSE"},
                    {"group.consumer.assignors", "range, uniform"},
                    {"log.retention.bytes", "+5"}};
  const Resolver configs(file);
  CHECK(configs.get(rows::broker::kNumPartitions) == 1);
  CHECK_FALSE(configs.get(rows::broker::kLogCleanerEnable));
  CHECK(configs.get(rows::broker::kGroupConsumerAssignors) == std::vector<std::string>{"range", "uniform"});
  CHECK(configs.get(rows::topic::kRetentionBytes) == 5);
  CHECK(default_of(rows::topic::kRetentionBytes) == -1);
  CHECK(default_of(rows::broker::kMaxConnections) == 10'000);
  CHECK(rows::broker::kMaxConnections.default_text.value() == "2147483647");
}

TEST_CASE("a double is read and printed as Java does it") {
  const rows::Def def = rows::broker_def(rows::Type::floating, "ratio");
  const Map printed = {{".5", "0.5"},    {"1e-4", "1.0E-4"},    {"+2f", "2.0"},      {"0x1p-1", "0.5"},
                       {"1e7", "1.0E7"}, {"1e999", "Infinity"}, {"-1e-999", "-0.0"}, {"NaN", "NaN"}};
  for (const auto& [given, expected] : printed) CHECK(rows::normalized_value(def, given) == expected);
  for (const char* wrong : {"", ".", "0x10", "1e", "inf", "nan", "--1", "1,5"}) {
    INFO(wrong);
    CHECK_FALSE(rows::validate_value(def, wrong).ok());
  }
}

}  // namespace resolver_test
