// The routes under /config, /mode and /contexts. Without a subject, the first two apply to a context.
#include <algorithm>
#include <utility>

#include "sim/registry/errors.h"
#include "sim/registry/limits.h"
#include "sim/registry/names.h"
#include "sim/registry/rest/bodies.h"

namespace wt::registry::handlers {
namespace {

JsonValue mode_json(Mode mode) {
  return JsonValue::object().set("mode", JsonValue::string(mode_name(mode)));
}

// The default context always has a configuration and a mode.
bool inherits(const Exchange& exchange) {
  return exchange.call.subject.empty() || exchange.flag("defaultToGlobal");
}

bool has_subjects(const Subjects& subjects, const std::string& scope, bool include_deleted) {
  return std::any_of(subjects.subjects().begin(), subjects.subjects().end(), [&](const auto& entry) {
    const std::string& name = entry.first;
    return (name == scope || context_of(name) == scope) && subjects.latest(name, include_deleted) != 0;
  });
}

}  // namespace

StatusOr<Outcome> get_config(const Exchange& exchange) {
  const std::string& scope = exchange.call.subject;
  if (exchange.subjects.own_config(scope) == nullptr && !inherits(exchange))
    return failure(Error::no_subject_config, "Subject '" + scope + "' has no configuration of its own.");
  return respond(config_json(exchange.subjects.config(scope), "compatibilityLevel"));
}

StatusOr<Outcome> put_config(const Exchange& exchange) {
  const std::string& scope = exchange.call.subject;
  if (Status valid = check_name(scope); !valid.ok()) return valid;
  const Config* old = exchange.subjects.own_config(scope);
  const StatusOr<Config> config = read_config(exchange, old == nullptr ? Config() : *old);
  if (!config.ok()) return config.status();
  if (Status writable = check_writable(exchange.subjects, scope); !writable.ok()) return writable;
  return respond(config_json(*config, "compatibility"), {ConfigChange{scope, *config}});
}

StatusOr<Outcome> delete_config(const Exchange& exchange) {
  const std::string& scope = exchange.call.subject;
  if (exchange.subjects.own_config(scope) == nullptr && !scope.empty()) return subject_not_found(scope);
  if (Status writable = check_writable(exchange.subjects, scope); !writable.ok()) return writable;
  return respond(config_json(exchange.subjects.config(scope), "compatibilityLevel"),
                 {ConfigChange{scope, std::nullopt}});
}

StatusOr<Outcome> get_mode(const Exchange& exchange) {
  const std::string& scope = exchange.call.subject;
  if (exchange.subjects.own_mode(scope) == nullptr && !inherits(exchange))
    return failure(Error::no_subject_mode, "Subject '" + scope + "' has no mode of its own.");
  return respond(mode_json(exchange.subjects.mode(scope)));
}

StatusOr<Outcome> put_mode(const Exchange& exchange) {
  const std::string& scope = exchange.call.subject;
  if (Status valid = check_name(scope); !valid.ok()) return valid;
  const StatusOr<Mode> mode = read_mode(exchange);
  if (!mode.ok()) return mode.status();
  if (*mode == Mode::import && exchange.subjects.mode(scope) != Mode::import && !exchange.flag("force") &&
      has_subjects(exchange.subjects, scope, false)) {
    return failure(
        Error::not_permitted,
        "Mode IMPORT is for a subject or context without schemas. Add ?force=true to set it here.");
  }
  return respond(mode_json(*mode), {ModeChange{scope, *mode}});
}

StatusOr<Outcome> delete_mode(const Exchange& exchange) {
  const std::string& scope = exchange.call.subject;
  const bool recursive = exchange.flag("recursive");
  if (exchange.subjects.own_mode(scope) == nullptr && !scope.empty() && !recursive)
    return subject_not_found(scope);
  if (Status valid = check_name(scope); !valid.ok()) return valid;
  std::vector<Change> changes = {ModeChange{scope, std::nullopt}};
  if (recursive) {
    for (const auto& [name, mode] : exchange.subjects.modes()) {
      if (name != scope && context_of(name) == scope) changes.emplace_back(ModeChange{name, std::nullopt});
    }
  }
  if (changes.size() >= kMaxWriteOperations) {
    return failure(Error::not_permitted, "One request can delete at most " +
                                             std::to_string(kMaxWriteOperations - 1) +
                                             " modes. Delete the modes of some subjects first.");
  }
  return respond(mode_json(exchange.subjects.mode(scope)), std::move(changes));
}

StatusOr<Outcome> list_contexts(const Exchange& exchange) {
  const std::string_view prefix = exchange.parameter("contextPrefix");
  Page page(exchange);
  if (prefix.empty() || prefix == ".") page.offer(JsonValue::string("."));
  for (const auto& [context, state] : exchange.subjects.contexts()) {
    const std::string label = context_label(context);
    if (!context.empty() && !state.deleted && label.starts_with(prefix)) page.offer(JsonValue::string(label));
  }
  return page.outcome();
}

StatusOr<Outcome> delete_context(const Exchange& exchange) {
  const std::string context = context_from_label(exchange.call.argument);
  if (has_subjects(exchange.subjects, context, true)) {
    return failure(Error::context_not_empty,
                   "Context '" + context_label(context) + "' has subjects. Delete them permanently first.");
  }
  Outcome outcome;
  outcome.status = 204;
  if (exchange.subjects.contexts().contains(context))
    outcome.changes.emplace_back(ContextChange{context, Context{exchange.subjects.max_id(context), true}});
  return outcome;
}

}  // namespace wt::registry::handlers
