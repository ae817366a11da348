// Control commands, queries and their responses in words, from their JSON alone.
//
// A command needs no entry here. One without a phrase of its own is described by its name and its fields, and
// so is every field that a phrase does not mention.
#pragma once

#include <string>

#include "sim/cluster/json_fields.h"

namespace wt::harness {

// The actor of all commands that are not those of a simulated client.
inline constexpr std::string_view kTestActor = "test";

// Neither text contains control characters.
struct CommandPhrase {
  std::string who;   // the simulated client that acts, or kTestActor
  std::string what;  // "sends a to orders-0", "crash broker 2"
};
// The call is {"do":…} or {"get":…}.
CommandPhrase describe_command(const cluster::json::object& given);

// "offset 0", "PRODUCER_FENCED" or "rejected: There is no broker 7."; empty if there is nothing to add. Of
// any other response the fields are shown that `of_interest` has.
std::string describe_outcome(const cluster::json::object& response,
                             const cluster::json::object* of_interest = nullptr);

}  // namespace wt::harness
