// The commands for the schema registry.
#include "sim/cluster/commands/http_requests.h"
#include "sim/cluster/commands/schema_text.h"
#include "sim/cluster/commands/states.h"
#include "sim/registry/subjects.h"

namespace wt::cluster::commands {
namespace {

template <void (Cluster::*kAction)()>
Result<Nothing> on_registry(const Context& context, const Nothing&) {
  if (!context.cluster.options().registry) return no_registry();
  (context.cluster.*kAction)();
  return run_ready(context);
}

Result<RegistryState> get_registry(const Context& context, const Nothing&) {
  if (!context.cluster.options().registry) return no_registry();
  return registry_state(context.cluster);
}

}  // namespace

void RegistryState::Subject::describe(Table& table) {
  table.name("SubjectState");
  table.field("subject", subject, "The name of the subject.");
  table.field("compatibility", compatibility, "The compatibility level that applies to it.");
  table.field("versions", versions, "Its versions, without the deleted ones.");
  table.field("ids", ids, "The schema id of each of these versions.");
}

void RegistryState::describe(Table& table) {
  table.name("RegistryState");
  table.field("state", state, "The state of its process.").one_of({"running", "paused", "down"});
  table.field("subjects", subjects, "The stored subjects that have a version, by name.");
}

RegistryState registry_state(const Cluster& cluster) {
  RegistryState out{status_name(cluster.registry_status())};
  const registry::Subjects& stored = cluster.registry_subjects();
  for (const auto& [name, versions] : stored.subjects()) {
    RegistryState::Subject subject{name, std::string(registry::level_name(*stored.config(name).level))};
    for (const auto& [number, version] : versions) {
      if (version.deleted) continue;
      subject.versions.push_back(number);
      subject.ids.push_back(version.id);
    }
    if (!subject.versions.empty()) out.subjects.push_back(std::move(subject));
  }
  return out;
}

Subject registry_commands() {
  return {
      "The schema registry",
      {
          query<&get_registry>(
              "registry",
              "Returns the status and the subjects of the schema registry, also while it is down.")
              .with(Trait::needs_registry)
              .route("GET", "/v1/registry"),
          schema_query(),
          command<&on_registry<&Cluster::crash_registry>>("crash_registry",
                                                          "Kills the schema registry. Its schemas survive.")
              .with(Trait::needs_registry)
              .route("POST", "/v1/registry/crash"),
          command<&on_registry<&Cluster::restart_registry>>(
              "restart_registry", "Starts the schema registry again on the same port.")
              .with(Trait::needs_registry)
              .route("POST", "/v1/registry/restart"),
          command<&on_registry<&Cluster::pause_registry>>("pause_registry",
                                                          "Pauses the schema registry as SIGSTOP does.")
              .with(Trait::needs_registry)
              .route("POST", "/v1/registry/pause"),
          command<&on_registry<&Cluster::resume_registry>>("resume_registry",
                                                           "Resumes the paused schema registry.")
              .with(Trait::needs_registry)
              .route("POST", "/v1/registry/resume"),
          registry_request_command(),
      },
  };
}

}  // namespace wt::cluster::commands
