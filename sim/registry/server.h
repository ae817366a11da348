// The process of the schema registry: it authenticates requests, passes the fault points, and stores changes
// before it responds.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "sim/broker/access.h"
#include "sim/faults/rules.h"
#include "sim/kernel/sync.h"
#include "sim/network/http_server.h"
#include "sim/registry/rest/rest.h"
#include "sim/registry/store.h"

namespace wt::registry {

// `FaultSite::broker` has this value wherever the registry's process reaches a fault point.
inline constexpr std::int32_t kFaultActor = -2;

class Server final : public ProcessPart, public HttpHandler {
 public:
  // `metadata` says how the process calls the metadata store. Nothing is read before the first request, so a
  // registry that nobody uses passes no fault point.
  Server(Process& process, Calls& calls, FaultRules& rules, const CallOptions& metadata,
         std::string cluster_id);

  Task<std::optional<http::Response>> answer(const http::Request& request) override;

 private:
  Task<StatusOr<Outcome>> execute(const RestCall& call);
  Task<FaultDecision> reach(const FaultPoint& point, const std::string& subject);
  http::Response reject(const Status& error, const std::string& subject, std::string_view media_type);
  void trace(const Outcome& outcome, const std::string& subject);

  Process& process_;
  FaultRules& rules_;
  std::string cluster_id_;
  Store store_;
  Lane writer_;  // Whoever loads or writes the store holds it.
};

// Passes on only the requests that carry a user's password or a token, if the cluster has users or tokens.
class Authenticator final : public ProcessPart, public HttpHandler {
 public:
  Authenticator(Process& process, broker::Access access, HttpHandler& next);

  Task<std::optional<http::Response>> answer(const http::Request& request) override;

 private:
  bool admits(const http::Request& request) const;

  Process& process_;
  broker::Access access_;
  HttpHandler& next_;
};

}  // namespace wt::registry
