#include "sim/clients/request_traits.h"

#include "sim/cluster/commands/command.h"
#include "sim/kafka/wire/api.h"
#include "tests/catch.h"

namespace wt::requests::request_traits_test {

TEST_CASE("each request is found by its name, with the traits of its row") {
  for (const Row& api : kKafkaRows) {
    CAPTURE(api.name);
    CHECK(kafka::find_api(static_cast<std::int16_t>(api.number))->name == api.name);
    CHECK(&traits_of(api.name) == &api.traits);
  }
  for (const pulsar::CommandInfo& command : pulsar::all_commands()) {
    CAPTURE(command.name);
    CHECK(&traits_of(command.name) == &traits_of(command.type));
  }
  CHECK(&traits_of("Produces") == &kUnknown);
}

TEST_CASE("no request that has an effect is folded as routine or dropped as a look-up") {
  const auto check = [](const Row& request) {
    CAPTURE(request.name);
    if (request.traits.role == Role::write || request.traits.role == Role::transaction_end)
      CHECK(request.traits.has(has_effect));
    if (request.traits.has(has_effect))
      CHECK((!request.traits.has(is_routine) && request.traits.purpose != Purpose::lookup));
  };
  for (const Row& api : kKafkaRows) check(api);
  for (const Row& command : kPulsarRows) check(command);
}

TEST_CASE("a command's traits are found by its name, also those of a query") {
  using cluster::commands::has_trait;
  using cluster::commands::Trait;
  CHECK(has_trait("read_records", Trait::only_reads));
  CHECK_FALSE(has_trait("write_records", Trait::only_reads));
  CHECK(has_trait("registry", Trait::needs_registry));
  CHECK_FALSE(has_trait("advance", Trait::resets));
}

}  // namespace wt::requests::request_traits_test
