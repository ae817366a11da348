#include "sim/cluster/commands/command.h"

#include <array>

#include "sim/cluster/whole_lists.h"
#include "sim/kernel/lookup_map.h"

namespace wt::cluster::commands {

Failure invalid(std::string_view message) {
  return {"invalid_argument", std::string(message)};
}

Failure not_found(std::string_view message) {
  return {"not_found", std::string(message)};
}

Failure no_broker(std::int32_t broker) {
  return not_found("There is no broker " + std::to_string(broker) + ".");
}

Failure no_whole_list(const Status& status) {
  return {list_error_code(status), std::string(message_of(status))};
}

Failure no_topic(const std::string& name) {
  return not_found("There is no topic '" + name + "'.");
}

Nothing run_ready(const Context& context) {
  context.cluster.kernel().run_ready();
  return {};
}

Command& Command::route(const Route& added) {
  routes.push_back(added);
  return *this;
}

Command& Command::example(std::string_view request_json) {
  example_request = request_json;
  return *this;
}

Command& Command::checked_by(Status (*check)(const json::object& fields)) {
  check_new = check;
  return *this;
}

std::string Command::method_name() const {
  return (kind == Kind::query ? "get_" : "") + std::string(name);
}

Command detail::define(Command::Kind kind, std::string_view name, std::string_view summary, TypeOf request,
                       TypeOf response) {
  Command made;
  made.kind = kind;
  made.name = name;
  made.summary = summary;
  made.request = request;
  made.response = response;
  return made;
}

std::span<const Subject> subjects() {
  // The list is never destroyed, because a cluster may outlive the static objects of its host.
  static const auto* const kSubjects = new std::vector<Subject>{
      topic_commands(),    record_commands(),      broker_commands(),
      storage_commands(),  leader_commands(),      replication_commands(),
      group_commands(),    transaction_commands(), subscription_commands(),
      registry_commands(), rule_commands(),        network_commands(),
      request_commands(),  client_commands(),      client_operation_commands(),
      status_commands(),   dump_commands(),
  };
  return *kSubjects;
}

Command& Command::with(Trait trait) {
  traits.push_back(trait);
  return *this;
}

bool Command::has(Trait trait) const {
  return std::ranges::count(traits, trait) > 0;
}

bool has_trait(std::string_view name, Trait trait) {
  const Command* const change = find(Command::Kind::change, name);
  const Command* const command = change != nullptr ? change : find(Command::Kind::query, name);
  return command != nullptr && command->has(trait);
}

const Command* find(Command::Kind kind, std::string_view name) {
  using Index = std::array<LookupMap<std::string_view, const Command*>, 3>;
  static const Index* const kByKind = [] {
    auto* const index = new Index;
    for (const Subject& subject : subjects()) {
      for (const Command& one : subject.commands)
        index->at(static_cast<std::size_t>(one.kind)).insert(one.name, &one);
    }
    return index;
  }();
  const Command* const* const found = kByKind->at(static_cast<std::size_t>(kind)).find(name);
  return found == nullptr ? nullptr : *found;
}

StatusOr<json::object> prepare(const Command& command, const json::object& fields) {
  StatusOr<json::object> call = expand_shorthands(command.request(), fields);
  if (!call.ok()) return call;
  Status status = validate(command.request(), *call);
  if (status.ok() && command.check_new != nullptr) {
    // The check also sees the shorthands, because two of them may stand for the same field.
    json::object both = *call;
    for (const auto& given : fields) {
      if (!given.value().is_null()) both.emplace(given.key(), given.value());
    }
    status = command.check_new(both);
  }
  if (!status.ok()) return status;
  if (command.kind != Command::Kind::session)
    call->emplace(command.kind == Command::Kind::query ? "get" : "do", json_view(command.name));
  return call;
}

}  // namespace wt::cluster::commands
