// Pulsar's schema evolution: which changes a compatibility strategy accepts.
#include <wavetank/api.h>

#include <algorithm>

#include "support.h"

// sample: schema_evolution
static wavetank::sim::PulsarSchemaInfo order_with(const std::string& fields) {
  return {"AVRO", R"({"type":"record","name":"Order","fields":[)" + fields + "]}"};
}

TEST_CASE("Under BACKWARD, a new field needs a default", "[embed]") {
  wavetank::Cluster cluster(
      {.broker_configs = {{"schemaCompatibilityStrategy", "BACKWARD"}}});
  cluster.create_topic("orders");
  const auto error_of = [&](const std::string& fields) {
    const wavetank::sim::PulsarProducer shop(cluster, "orders",
                                             {.schema = order_with(fields)});
    return shop.error();
  };

  CHECK(error_of("") == "");
  CHECK(error_of(R"({"name":"price","type":"int"})") == "IncompatibleSchema");
  CHECK(error_of(R"({"name":"price","type":"int","default":0})") == "");
}
// end of sample

TEST_CASE("The strategy of a namespace can change", "[embed]") {
  wavetank::Cluster cluster;
  const sim::PulsarProducer old(cluster, "orders", {.schema = {"STRING"}});
  // sample: admin_request
  const auto response = wavetank::api::Client(cluster).pulsar_admin_request(
      {.method = "PUT",
       .path = "/admin/v2/namespaces/public/default/schemaCompatibilityStrategy",
       .body = R"("ALWAYS_COMPATIBLE")"});
  CHECK(response.status == 204);
  // end of sample
  CHECK(sim::PulsarProducer(cluster, "orders", {.schema = {"INT64"}}).error() == "");
}

TEST_CASE("A scenario changes the strategy of a namespace", "[replay]") {
  const auto result = wavetank::run_scenario("scenarios/schema_evolution.textproto");
  INFO(result.report);
  CHECK(result.ok());
}

namespace {

using Versions = std::vector<std::string>;

const char* const kAbsent = "";
const char* const kOptional = R"({"name":"price","type":"int","default":0})";
const char* const kRequired = R"({"name":"price","type":"int"})";

bool can_read(const std::string& reader, const std::string& writer) {
  return reader != kRequired || writer != kAbsent;
}

// This model of a strategy is what the broker is compared with.
bool is_allowed(const std::string& strategy, Versions stored, const std::string& next) {
  if (!strategy.ends_with("TRANSITIVE") && !stored.empty()) stored = {stored.back()};
  return std::ranges::all_of(stored, [&](const std::string& old) {
    return (strategy.starts_with("FORWARD") || can_read(next, old)) &&
           (strategy.starts_with("BACKWARD") || can_read(old, next));
  });
}

Program rollout(const std::string& strategy, const Versions& versions) {
  return [=](sim::Run& run) {
    run.cluster().create_topic("orders");
    Versions stored;
    for (const std::string& fields : versions) {
      const sim::PulsarProducer shop(run, "orders", {.schema = order_with(fields)});
      const bool is_accepted = shop.error().empty();
      // After any other error, nobody knows whether the schema was stored.
      if (!is_accepted && shop.error() != "IncompatibleSchema") return;
      const bool is_known = std::ranges::count(stored, fields) > 0;
      RC_ASSERT(is_accepted == (is_known || is_allowed(strategy, stored, fields)));
      if (is_accepted && !is_known) stored.push_back(fields);
    }
  };
}

}  // namespace

TEST_CASE("A strategy decides any sequence of schemas as its model does", "[campaign]") {
  sim::Campaign campaign;
  const auto faults =
      sim::fault_lists(campaign.faults(rollout("FULL", {kAbsent, kOptional})));
  CHECK(rc::check([&] {
    auto strategy = *rc::gen::element<std::string>("BACKWARD", "FORWARD", "FULL");
    strategy += *rc::gen::element<std::string>("", "_TRANSITIVE");
    const Versions versions =
        *few(rc::gen::element<std::string>(kAbsent, kOptional, kRequired));
    campaign.cluster.broker_configs["schemaCompatibilityStrategy"] = strategy;
    const sim::Result result = campaign.run_with(rollout(strategy, versions), *faults);
    if (!result.ok()) RC_FAIL(result.report());
  }));
}
