#include "sim/registry/rest/rest.h"

#include <algorithm>
#include <array>
#include <span>

#include "sim/formats/http/path_pattern.h"
#include "sim/formats/text/utf8.h"
#include "sim/registry/errors.h"
#include "sim/registry/limits.h"
#include "sim/registry/names.h"
#include "sim/registry/rest/handlers.h"
#include "sim/registry/rest/parameters.h"

namespace wt::registry {

struct Route {
  std::string_view method;
  // "{subject}" takes a subject, for which an alias may stand. "{scope}" takes a subject or a context as it
  // is written, and "{}" takes any other argument.
  std::string_view path;
  Handler handler;
};

namespace {

StatusOr<Outcome> get_root(const Exchange& /*exchange*/) {
  return respond(JsonValue::object());
}

StatusOr<Outcome> get_cluster_ids(const Exchange& exchange) {
  JsonValue clusters = JsonValue::object();
  clusters.set("kafka-cluster", JsonValue::string(exchange.environment.cluster_id));
  clusters.set("schema-registry-cluster", JsonValue::string("schema-registry"));
  JsonValue scope = JsonValue::object();
  scope.set("path", JsonValue::array()).set("clusters", std::move(clusters));
  return respond(JsonValue::object().set("scope", std::move(scope)));
}

// The version is the release of Confluent's registry whose behaviour this one follows.
StatusOr<Outcome> get_server_version(const Exchange& /*exchange*/) {
  return respond(JsonValue::object()
                     .set("version", JsonValue::string("8.3.1"))
                     .set("commitId", JsonValue::string("wavetank")));
}

constexpr Route kRoutes[] = {
    {"GET", "", get_root},
    {"GET", "v1/metadata/id", get_cluster_ids},
    {"GET", "v1/metadata/version", get_server_version},
    {"GET", "associations/resources/{}", handlers::list_associations},
    {"GET", "associations/resources/{}/{}", handlers::list_associations},
    {"GET", "associations/subjects/{}", handlers::list_associations},

    {"GET", "subjects", handlers::list_subjects},
    {"POST", "subjects/{subject}", handlers::look_up_schema},
    {"DELETE", "subjects/{subject}", handlers::delete_subject},
    {"GET", "subjects/{subject}/metadata", handlers::get_version_by_metadata},
    {"GET", "subjects/{subject}/versions", handlers::list_versions},
    {"POST", "subjects/{subject}/versions", handlers::register_schema},
    {"GET", "subjects/{subject}/versions/{}", handlers::get_version},
    {"DELETE", "subjects/{subject}/versions/{}", handlers::delete_version},
    {"GET", "subjects/{subject}/versions/{}/schema", handlers::get_version_text},
    {"GET", "subjects/{subject}/versions/{}/referencedby", handlers::list_referrers},
    {"POST", "compatibility/subjects/{subject}/versions", handlers::test_compatibility},
    {"POST", "compatibility/subjects/{subject}/versions/{}", handlers::test_compatibility},

    {"GET", "schemas", handlers::list_schemas},
    {"GET", "schemas/types", handlers::list_types},
    {"GET", "schemas/ids/{}", handlers::get_schema},
    {"GET", "schemas/ids/{}/schema", handlers::get_schema_text},
    {"GET", "schemas/ids/{}/subjects", handlers::list_subjects_of_schema},
    {"GET", "schemas/ids/{}/versions", handlers::list_versions_of_schema},
    {"GET", "schemas/guids/{}", handlers::get_schema_by_guid},
    {"GET", "schemas/guids/{}/ids", handlers::list_ids_of_guid},

    {"GET", "config", handlers::get_config},
    {"PUT", "config", handlers::put_config},
    {"DELETE", "config", handlers::delete_config},
    {"GET", "config/{scope}", handlers::get_config},
    {"PUT", "config/{scope}", handlers::put_config},
    {"DELETE", "config/{scope}", handlers::delete_config},
    {"GET", "mode", handlers::get_mode},
    {"PUT", "mode", handlers::put_mode},
    {"DELETE", "mode", handlers::delete_mode},
    {"GET", "mode/{scope}", handlers::get_mode},
    {"PUT", "mode/{scope}", handlers::put_mode},
    {"DELETE", "mode/{scope}", handlers::delete_mode},
    {"GET", "contexts", handlers::list_contexts},
    {"DELETE", "contexts/{}", handlers::delete_context},
};

// In the order of preference for a response.
constexpr std::array<std::string_view, 3> kMediaTypes = {kMediaType, "application/vnd.schemaregistry+json",
                                                         "application/json"};

// Fills in the arguments of `call` if the path matches.
bool match(std::string_view pattern, std::span<const std::string> path, RestCall& call) {
  http::PathCaptures captures;
  if (!http::match_path(pattern, path, captures)) return false;
  for (const auto& [name, segment] : captures) {
    if (name.empty()) {
      call.argument = segment;
    } else {
      call.subject = qualify(segment, call.context);
    }
  }
  return true;
}

bool is_printable(std::string_view text) {
  return is_utf8(text) && std::none_of(text.begin(), text.end(), [](char byte) {
           return static_cast<unsigned char>(byte) < 0x20 || byte == 0x7f;
         });
}

Status check_target(const http::Request& request) {
  if (!std::all_of(request.path.begin(), request.path.end(), is_printable))
    return failure(Error::bad_request, "The path has a control character, or is not UTF-8.");
  for (const std::string_view name : {"offset", "limit"}) {
    const std::string_view value = request.parameter(name);
    if (!value.empty() && !to_int32(value))
      return failure(Error::bad_request,
                     "The parameter '" + std::string(name) + "' must be a 32-bit integer.");
  }
  return ok_status();
}

// Returns the media types of a header in lower case, without their parameters.
std::vector<std::string> media_types_in(const std::string* header) {
  std::vector<std::string> types;
  if (header == nullptr || header->empty()) return types;
  types.emplace_back();
  bool in_parameters = false;
  for (const char letter : *header) {
    if (letter == ',') types.emplace_back();
    if (letter == ',' || letter == ';') in_parameters = letter == ';';
    if (in_parameters || letter == ',' || letter == ' ' || letter == '\t') continue;
    types.back() += letter >= 'A' && letter <= 'Z' ? static_cast<char>(letter - 'A' + 'a') : letter;
  }
  return types;
}

Status negotiate(const http::Request& request, RestCall& call) {
  const std::vector<std::string> sent = media_types_in(request.header("content-type"));
  const bool has_body = request.method == "POST" || request.method == "PUT";
  if (has_body && !sent.empty() && sent.front() != "application/octet-stream" &&
      std::find(kMediaTypes.begin(), kMediaTypes.end(), sent.front()) == kMediaTypes.end()) {
    return failure(Error::unsupported_media_type,
                   "The Content-Type must be " + std::string(kMediaType) + " or application/json.");
  }
  const std::vector<std::string> accepted = media_types_in(request.header("accept"));
  const auto accepts = [&accepted](std::string_view type) {
    return std::find(accepted.begin(), accepted.end(), type) != accepted.end();
  };
  const auto chosen = std::find_if(kMediaTypes.begin(), kMediaTypes.end(), accepts);
  if (chosen != kMediaTypes.end()) call.media_type = *chosen;
  if (chosen != kMediaTypes.end() || accepted.empty() || accepts("*/*") || accepts("application/*"))
    return ok_status();
  return failure(Error::not_acceptable,
                 "The header Accept must allow " + std::string(kMediaType) + " or application/json.");
}

// Deleting is always possible, so that a full registry can be emptied.
Status check_capacity(const Subjects& subjects, const RestCall& call, const std::vector<Change>& changes) {
  if (changes.empty() || call.route->method == "DELETE") return ok_status();
  std::size_t added_bytes = 0;
  for (const Change& change : changes) added_bytes += value_of(change).value_or("").size();
  if (added_bytes > kMaxRecord_bytes) {
    return failure(Error::schema_too_large, "The request would store " + std::to_string(added_bytes) +
                                                " bytes, and the limit is " +
                                                std::to_string(kMaxRecord_bytes) + ".");
  }
  if (subjects.record_count() + changes.size() > kMaxRecords ||
      subjects.size_bytes() + added_bytes > kMaxStored_bytes) {
    return failure(Error::not_permitted,
                   "The registry is full: it holds at most " + std::to_string(kMaxRecords) + " records and " +
                       std::to_string(kMaxStored_bytes) + " bytes. Delete subjects permanently.");
  }
  return ok_status();
}

}  // namespace

bool RestCall::may_write() const {
  return route->method == "PUT" || route->method == "DELETE" || route->handler == handlers::register_schema;
}

StatusOr<RestCall> route_request(const http::Request& request) {
  if (Status valid = check_target(request); !valid.ok()) return valid;
  RestCall base;
  base.request = &request;
  std::span<const std::string> path = request.path;
  if (path.size() > 2 && path.front() == "contexts") {
    base.context = context_from_label(path[1]);
    path = path.subspan(2);
  }
  const bool by_id = !path.empty() && path.front() == "schemas";
  base.subject = by_id ? qualify(request.parameter("subject"), base.context) : base.context;
  const std::string_view method = request.method == "HEAD" ? "GET" : std::string_view(request.method);
  bool path_exists = false;
  for (const Route& route : kRoutes) {
    RestCall call = base;
    if (!match(route.path, path, call)) continue;
    path_exists = true;
    if (route.method != method) continue;
    call.route = &route;
    if (Status agreed = negotiate(request, call); !agreed.ok()) return agreed;
    return call;
  }
  if (path_exists)
    return failure(Error::method_not_allowed, "This path does not take the method " + request.method + ".");
  return failure(Error::no_route, "The schema registry has no such path.");
}

StatusOr<Outcome> handle(const Subjects& subjects, RestCall call, const Environment& environment) {
  const Config* own = subjects.own_config(call.subject);
  if (own != nullptr && own->alias && call.route->path.find("{subject}") != std::string_view::npos)
    call.subject = qualify(*own->alias, context_of(call.subject));
  std::vector<Ignored> ignored = ignored_parameters(call.route->handler, *call.request);
  StatusOr<Outcome> outcome = call.route->handler(Exchange{subjects, call, environment, ignored});
  if (!outcome.ok()) return outcome;
  outcome->ignored = std::move(ignored);
  if (Status fits = check_capacity(subjects, call, outcome->changes); !fits.ok()) return fits;
  return outcome;
}

http::Response response_of(const Outcome& outcome, std::string_view media_type) {
  http::Response response;
  response.status = outcome.status;
  response.body = as_utf8(outcome.body);
  if (!response.body.empty()) response.content_type = media_type;
  for (const Ignored& ignored : outcome.ignored) {
    std::string& warning = response.headers["Warning"];
    warning += std::string(warning.empty() ? "" : ", ") + "299 - \"The " + std::string(ignored.kind) + " " +
               ignored.name + " has no effect.\"";
  }
  return response;
}

http::Response error_response(std::int32_t code, std::string_view message, std::string_view media_type) {
  constexpr std::int32_t kLongCodes = 10'000;
  Outcome outcome = respond(JsonValue::object()
                                .set("error_code", JsonValue::integer(code))
                                .set("message", JsonValue::string(message)));
  outcome.status = code >= kLongCodes ? code / 100 : code;
  return response_of(outcome, media_type);
}

}  // namespace wt::registry
