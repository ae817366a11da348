// The commands for the schema registry.
#include "sim/cluster/commands/schema_text.h"
#include "sim/cluster/commands/states.h"
#include "sim/formats/http/http.h"
#include "sim/registry/subjects.h"

namespace wt::cluster::commands {
namespace {

Failure no_registry() {
  return not_found("This cluster has no schema registry.");
}

template <void (Cluster::*kAction)()>
Result<Nothing> on_registry(const Context& context, const Nothing&) {
  if (!context.cluster.options().registry) return no_registry();
  (context.cluster.*kAction)();
  return run_ready(context);
}

struct RegistryRequest {
  std::string method = "GET";
  std::string path;
  std::optional<Loose> body;
  std::int64_t timeout_ms = 10'000;

  void describe(Table& table) {
    table.name("RegistryRequest");
    table.field("method", method, "The HTTP method.").one_of({"GET", "POST", "PUT", "DELETE"});
    table.field("path", path, "The path with its query, such as `/subjects?deleted=true`.")
        .required()
        .not_empty();
    table.field("body", body, "The body, as JSON text or as an object.");
    table.field("timeout_ms", timeout_ms, "How long to wait for the response.")
        .between(1, kMaxDelay_us / 1000);
  }
};

struct RegistryResponse {
  std::int32_t status = 0;
  Json response;

  void describe(Table& table) {
    table.name("RegistryResponse");
    table.field("status", status, "The HTTP status. An error of the registry is no failure of the command.");
    table.field("response", response, "The body. One that is not JSON is a string.");
  }
};

Result<RegistryResponse> registry_response(const StatusOr<http::Response>& response) {
  if (!response.ok()) {
    const std::string message =
        "The schema registry did not respond: " + std::string(message_of(response.status())) + ".";
    if (response.status().code() == StatusCode::kInvalidArgument) return invalid(message);
    return Failure{response.status().code() == StatusCode::kDeadlineExceeded ? "timed_out" : "unavailable",
                   message};
  }
  boost::system::error_code error;
  json::value body = json::parse(response->body, error);
  return RegistryResponse{response->status,
                          {error ? json::value(json_view(response->body)) : std::move(body)}};
}

Result<RegistryResponse> send_registry_request(const Context& context, const RegistryRequest& request) {
  if (!context.cluster.options().registry) return no_registry();
  const Pending<RegistryResponse> pending(context);
  context.cluster.registry_request(
      request.method, request.path, request.body ? request.body->text() : "", from_ms(request.timeout_ms),
      [pending](const auto& response) { pending.finish(registry_response(response)); });
  return pending.settle();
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
              .route("GET", "/v1/registry"),
          schema_query(),
          command<&on_registry<&Cluster::crash_registry>>("crash_registry",
                                                          "Kills the schema registry. Its schemas survive.")
              .route("POST", "/v1/registry/crash"),
          command<&on_registry<&Cluster::restart_registry>>(
              "restart_registry", "Starts the schema registry again on the same port.")
              .route("POST", "/v1/registry/restart"),
          command<&on_registry<&Cluster::pause_registry>>("pause_registry",
                                                          "Pauses the schema registry as SIGSTOP does.")
              .route("POST", "/v1/registry/pause"),
          command<&on_registry<&Cluster::resume_registry>>("resume_registry",
                                                           "Resumes the paused schema registry.")
              .route("POST", "/v1/registry/resume"),
          command<&send_registry_request>(
              "registry_request", "Sends one REST request to the schema registry from inside the simulation.")
              .example(R"({"method":"GET","path":"/subjects"})"),
      },
  };
}

}  // namespace wt::cluster::commands
