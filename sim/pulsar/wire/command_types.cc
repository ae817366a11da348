#include "sim/pulsar/wire/command_types.h"

#include "sim/pulsar/wire/commands_connect.h"
#include "sim/pulsar/wire/commands_consume.h"
#include "sim/pulsar/wire/commands_lookup.h"
#include "sim/pulsar/wire/commands_publish.h"
#include "sim/pulsar/wire/commands_schema.h"
#include "sim/pulsar/wire/commands_transaction.h"

namespace wt::pulsar {
namespace {

constexpr CommandInfo kCommands[] = {
#define WT_COMMAND(type, name, Struct, traits) {CommandType::type, name, &Struct::kTable},
#include "sim/pulsar/wire/commands.inc"
};

}  // namespace

std::span<const CommandInfo> all_commands() {
  return kCommands;
}

const CommandInfo* find_command(std::int32_t type) {
  for (const CommandInfo& command : kCommands) {
    if (static_cast<std::int32_t>(command.type) == type) return &command;
  }
  return nullptr;
}

}  // namespace wt::pulsar
