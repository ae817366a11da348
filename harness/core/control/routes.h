// The routes of the control API, which are derived from the definitions of the commands.
#pragma once

#include <span>

#include "harness/core/control/api.h"
#include "sim/cluster/commands/command.h"

namespace wt::harness {

// What a route gets: the parts of the path that stand for {names}, in order, and the body's object.
struct RouteInput {
  std::vector<std::string> parts;
  cluster::json::object body;
  std::string_view body_text;
};

struct Route {
  std::string_view method;
  std::string path;  // "/v1/topics/{name}"
  std::string_view help;
  ControlCall (*plan)(const Route& route, const RouteInput& input) = nullptr;
  std::string_view content_type = "application/json";
  std::string example;  // body, or empty
  // Parameters behind a '?' stand for the fields of a body.
  bool takes_parameters = false;

  // These belong to the route of a command.
  const cluster::commands::Command* command = nullptr;
  const cluster::commands::Route* definition = nullptr;
  std::vector<std::string> path_fields;  // The request's field for each of the {names}.

  // Returns whether the path or the route itself gives the field, so that the body does not.
  bool binds(std::string_view field) const;
  bool reads_body() const;
};

std::span<const Route> routes();

// Returns the value of a query parameter, with the type of its field. A name may look like a number.
cluster::json::value parameter_value(const Route& route, std::string_view name, const std::string& text);

// Whether all that is expected is so: `members` and `partitions` count them, `lag` is a most, offsets are a
// least.
bool looks_like(const cluster::json::object& state, const cluster::json::object& expected);

}  // namespace wt::harness
