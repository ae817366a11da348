// Lets a command hand an operation to a simulated client and wait for its outcome.
#pragma once

#include "sim/clients/actor.h"
#include "sim/cluster/clients.h"
#include "sim/cluster/commands/command.h"

namespace wt::cluster::commands {

inline constexpr std::int64_t kMaxClientTimeout_ms = std::int64_t{7} * 24 * 3600 * 1000;
inline constexpr std::int64_t kMaxClientCount = 1'000'000;  // This bounds rounds, polled records and queues.

// The request of a command that names a simulated client.
struct ClientRequest {
  std::string client;

  void describe(Table& table) {
    table.name("Client");
    table.field("client", client, "The name of the simulated client.").required();
  }
};

Failure no_client(const std::string& name);
// Returns the failure of a job, whose code is the name of the protocol's error.
Failure client_failure(const clients::Job& job, const clients::Outcome& outcome);
// Returns the name by which the brokers know a Pulsar client's topic.
std::string broker_topic_name(const std::string& topic);

// A response type with the function `take(outcome)` is filled from the outcome, and any other one stays
// empty.
template <class Response>
Result<Response> run_job(const Context& context, const std::string& client, clients::Job&& job) {
  if (context.clients.find(client) == nullptr) return no_client(client);
  const Pending<Response> pending(context);
  context.clients.submit(client, pending.id(), std::move(job),
                         [pending](const clients::Job& done, const clients::Outcome& outcome) {
                           if (!outcome.result.ok()) return pending.finish(client_failure(done, outcome));
                           Response response;
                           if constexpr (requires(Response any) { any.take(outcome); })
                             response.take(outcome);
                           pending.finish(response);
                         });
  return pending.settle();
}

// `topic` is the only topic of a Pulsar client, and null for other clients.
template <class Request>
using ToOperation = Status (*)(const Request& request, const std::string* topic, clients::Operation& out);

template <class Response, class Request>
Result<Response> run_operation(const Context& context, const std::string& client, const Request& request,
                               ToOperation<Request> convert) {
  clients::Job job;
  const Status status = convert(request, context.clients.topic_of(client), job.operations.emplace_back());
  if (!status.ok()) return invalid(message_of(status));
  return run_job<Response>(context, client, std::move(job));
}

namespace detail {

template <class Request>
Status read_operation(ToOperation<Request> convert, const json::object& fields, const std::string* topic,
                      clients::Operation& out) {
  const StatusOr<Request> request = read<Request>(fields);
  return request.ok() ? convert(*request, topic, out) : request.status();
}

}  // namespace detail

// Lets a client's program hold the command as one of its operations.
template <auto kConvert>
Command with_operation(Command defined) {
  defined.read_operation = [](const json::object& fields, const std::string* topic, clients::Operation& out) {
    return detail::read_operation(kConvert, fields, topic, out);
  };
  return defined;
}

inline Status wrong_operation(const std::string& message) {
  return make_status(StatusCode::kInvalidArgument, message);
}

template <class Request, auto kConvert, class Response>
Result<Response> perform_operation(const Context& context, const Request& request) {
  return run_operation<Response>(context, request.client, request, kConvert);
}

template <class Request, ToOperation<Request> kConvert, class Response = Nothing>
Command operation_command(std::string_view name, std::string_view summary, std::string_view example) {
  return with_operation<kConvert>(command<&perform_operation<Request, kConvert, Response>>(name, summary))
      .route("POST", "/v1/clients/{name:client}/" + std::string(name))
      .example(example);
}

}  // namespace wt::cluster::commands
