// What the admin interface can be asked: rows of method, path and function.
//
// In a path "*t" takes any segment and names it t. The first row that fits counts. Tenant, namespace and
// topic are always named t, n and x.
#pragma once

#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "sim/formats/http/http.h"
#include "sim/kernel/task.h"

namespace wt::pulsar {

class Admin;

// One request, with what its path names.
struct Call {
  const http::Request& request;
  std::vector<std::pair<std::string_view, std::string_view>> names;
  bool from_broker = false;  // asked on behalf of another one: it is not sent on again

  // Empty when the path has no such name.
  std::string_view operator[](std::string_view name) const;
  std::string name_space() const;  // "tenant/namespace"
  std::string topic() const;       // "persistent://tenant/namespace/x"
  // Whether a parameter is set to "true".
  bool flag(std::string_view parameter) const { return request.parameter(parameter) == "true"; }
};

// What happens to a request about a topic that has partitions.
enum class Partitions : std::uint8_t {
  itself,     // the function knows
  each,       // every partition is asked, at its leader
  not_found,  // only partitions have what was asked for
  refused,    // with the sentence of the row
};

// Whom a request is for, where clients show who they are.
enum class Audience : std::uint8_t {
  administrators,  // of everything, or of the tenant
  clients,         // who may use the topic, or without one the namespace, too
  consumers,       // who may consume from the topic, by the subscription that the path names, too
  everybody,
};

struct Route {
  std::string_view method;
  std::string_view path;
  Task<http::Response> (*run)(Admin& admin, const Call& call);
  Partitions partitions = Partitions::itself;
  std::string_view refusal = {};
  Audience audience = Audience::administrators;
};

// By subject, each in a file of its own.
std::span<const Route> broker_routes();
std::span<const Route> tenant_routes();
std::span<const Route> namespace_routes();
std::span<const Route> policy_routes();
std::span<const Route> topic_routes();
std::span<const Route> subscription_routes();
std::span<const Route> message_routes();
std::span<const Route> stats_routes();
std::span<const Route> schema_routes();
std::span<const Route> compaction_routes();
std::span<const Route> transaction_routes();
std::span<const Route> switched_off_routes();
// All of these, in the order in which they are tried.
std::vector<std::span<const Route>> all_routes();

struct Match {
  const Route* route = nullptr;  // null: there is no such thing
  std::vector<std::pair<std::string_view, std::string_view>> names;
  bool other_method = false;  // … but there is with another method
};
Match find_route(const http::Request& request);

// --- answers ---
http::Response done();  // 204
http::Response json_reply(std::string json);
// With {"reason": "…"}, as clients expect it.
http::Response refuse(int status, std::string_view reason);
// The page of a web server that knows nothing of the interface behind it.
http::Response error_page(int status);
// For a body that is no JSON, or not of the form that is wanted.
http::Response unreadable();

}  // namespace wt::pulsar
