// The schema registry of a cluster: its process, and the ways into it from the brokers and the operator.
#include <utility>

#include "sim/cluster/cluster.h"
#include "sim/cluster/security_tokens.h"
#include "sim/network/http_client.h"
#include "sim/registry/errors.h"
#include "sim/registry/server.h"

namespace wt::cluster {
namespace {

// The operator has a port of its own, which asks for no credentials and has no socket.
constexpr Service kOperatorService{3};
constexpr DurationNs kMetadataTimeout_ns = kSecond_ns;
constexpr DurationNs kForwardTimeout_ns = kMinute_ns;

using RegistryCallback = std::function<void(StatusOr<http::Response>)>;

struct OperatorRequest {
  HttpDestination destination;
  http::Request request;
  RegistryCallback done;
};

Task<void> send_as_operator(Process& process, Streams& streams, std::unique_ptr<OperatorRequest> pending) {
  StatusOr<http::Response> response =
      co_await send_http_request(process, streams, pending->destination, pending->request);
  pending->done(std::move(response));
}

// Returns the target without a leading /kafka, or nothing if it has none.
std::optional<std::string> registry_target(std::string_view target) {
  constexpr std::string_view kPrefix = "/kafka";
  if (!target.starts_with(kPrefix)) return std::nullopt;
  target.remove_prefix(kPrefix.size());
  if (target.empty() || target.starts_with('?')) return "/" + std::string(target);
  if (target.starts_with('/')) return std::string(target);
  return std::nullopt;
}

// StreamNative's clusters serve their Kafka schema registry under /kafka on the brokers' HTTP port.
class RegistryProxy final : public ProcessPart, public HttpHandler {
 public:
  RegistryProxy(Process& process, Streams& streams, const HttpDestination& destination, HttpHandler& admin)
      : process_(process), streams_(streams), destination_(destination), admin_(admin) {}

  Task<std::optional<http::Response>> answer(const http::Request& request) override {
    const std::optional<std::string> target = registry_target(request.target);
    if (!target) {
      std::optional<http::Response> own = co_await admin_.answer(request);
      co_return own;
    }
    const http::Request passed = forwarded(request, *target);
    StatusOr<http::Response> response = co_await send_http_request(process_, streams_, destination_, passed);
    if (response.ok()) co_return std::move(*response);
    co_return registry::error_response(
        static_cast<std::int32_t>(registry::Error::forwarding_failed),
        "The broker cannot reach the schema registry: " + std::string(message_of(response.status())) + ".");
  }

 private:
  static http::Request forwarded(const http::Request& request, const std::string& target) {
    http::Request passed;
    // The broker's server leaves out the body itself, and needs it for the length.
    passed.method = request.method == "HEAD" ? "GET" : request.method;
    passed.target = target;
    passed.body = request.body;
    for (const char* name : {"accept", "authorization", "content-type"}) {
      if (const std::string* value = request.header(name)) passed.headers[name] = *value;
    }
    return passed;
  }

  Process& process_;
  Streams& streams_;
  HttpDestination destination_;
  HttpHandler& admin_;
};

}  // namespace

void Cluster::start_registry() {
  Process& process = kernel_.create_process("registry");
  links_.attach(registry_node_, process);
  registry_process_ = process.id();
  registry_paused_ = false;
  CallOptions store;
  store.from = registry_node_;
  store.to = metadata_node_;
  store.timeout_ns = kMetadataTimeout_ns;
  auto& server = process.emplace<registry::Server>(process, calls_, rules_, store, options_.cluster_id);
  // The users may be there only for a Kafka listener with another protocol than the registry's.
  const broker::Access logins =
      uses_sasl(options_.security.protocol) ? access(options_.security) : broker::Access();
  auto& guarded = process.emplace<registry::Authenticator>(process, logins, server);
  auto& tokens = process.emplace<TokenEndpoint>(process, options_.security, guarded);
  HttpServerOptions http;
  http.own_name = brokers_.front().host;
  auto& for_clients = process.emplace<HttpServer>(process, streams_, tokens, http);
  streams_.listen(registry_node_, process, for_clients, kHttpService);
  auto& for_operator = process.emplace<HttpServer>(process, streams_, server, HttpServerOptions());
  streams_.listen(registry_node_, process, for_operator, kOperatorService);
}

HttpHandler& Cluster::with_registry_routes(BrokerSlot& slot, Process& process, HttpHandler& admin) {
  if (!options_.registry) return admin;
  const HttpDestination destination{slot.node, registry_node_, kHttpService, kForwardTimeout_ns};
  return process.emplace<RegistryProxy>(process, streams_, destination, admin);
}

BrokerStatus Cluster::registry_status() const {
  if (registry_process_ == 0 || kernel_.process(registry_process_) == nullptr) return BrokerStatus::down;
  return registry_paused_ ? BrokerStatus::paused : BrokerStatus::running;
}

void Cluster::crash_registry() {
  if (registry_status() != BrokerStatus::down) kernel_.kill(registry_process_);
}

void Cluster::restart_registry() {
  if (!options_.registry) return;
  crash_registry();
  start_registry();
}

void Cluster::pause_registry() {
  if (registry_status() != BrokerStatus::running) return;
  kernel_.pause(registry_process_);
  registry_paused_ = true;
}

void Cluster::resume_registry() {
  if (registry_status() != BrokerStatus::paused) return;
  kernel_.resume(registry_process_);
  registry_paused_ = false;
}

void Cluster::registry_request(const std::string& method, const std::string& target, const std::string& body,
                               DurationNs timeout_ns, std::function<void(StatusOr<http::Response>)> done) {
  Process* sender = kernel_.process(operator_process_);
  WT_INVARIANT(sender != nullptr, "cluster.operator", "the cluster was not started");
  if (!options_.registry)
    return done(make_status(StatusCode::kUnavailable, "the cluster has no schema registry"));
  auto pending = std::make_unique<OperatorRequest>();
  pending->destination = HttpDestination{operator_node_, registry_node_, kOperatorService, timeout_ns};
  pending->request.method = method;
  pending->request.target = target;
  pending->request.body = body;
  pending->done = std::move(done);
  sender->spawn(send_as_operator(*sender, streams_, std::move(pending)));
}

const registry::Subjects& Cluster::registry_subjects() const {
  if (registry_view_ == nullptr) registry_view_ = std::make_unique<registry::StoreView>();
  return registry_view_->subjects(metadata_);
}

}  // namespace wt::cluster
