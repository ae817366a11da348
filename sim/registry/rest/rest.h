// Confluent's REST API as a pure function: a request and the subjects give a response and the changes to
// store.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "sim/formats/http/http.h"
#include "sim/registry/subjects.h"

namespace wt::registry {

inline constexpr std::string_view kMediaType = "application/vnd.schemaregistry.v1+json";

struct Route;

// A request that has a route. It must not outlive the request.
struct RestCall {
  const http::Request* request = nullptr;
  const Route* route = nullptr;
  std::string context;   // A path may begin with /contexts/NAME.
  std::string subject;   // The path or the parameter `subject` names it. Without one, it is the context.
  std::string argument;  // The version, id, guid or context in the path.
  std::string_view media_type = kMediaType;  // Of the response.

  bool may_write() const;
};

struct Environment {
  std::string_view cluster_id;
  std::int64_t now_ms = 0;
};

// A part of a request that was accepted, but has no effect.
struct Ignored {
  std::string_view kind;  // It is "field" or "parameter".
  std::string name;

  bool operator==(const Ignored&) const = default;
};

struct Outcome {
  int status = 200;
  std::string body;
  std::vector<Change> changes;  // They must be durable before the response is sent.
  std::vector<Ignored> ignored;
};

// The errors of both functions carry a code of errors.h.
StatusOr<RestCall> route_request(const http::Request& request);
StatusOr<Outcome> handle(const Subjects& subjects, RestCall call, const Environment& environment);

http::Response response_of(const Outcome& outcome, std::string_view media_type);
// `code` is an HTTP status, or a code of five digits that begins with one.
http::Response error_response(std::int32_t code, std::string_view message,
                              std::string_view media_type = kMediaType);

}  // namespace wt::registry
