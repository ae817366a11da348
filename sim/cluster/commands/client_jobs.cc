#include "sim/cluster/commands/client_jobs.h"

#include "sim/clients/pulsar_client.h"
#include "sim/controller/names.h"

namespace wt::cluster::commands {
namespace {

// A recording of format 1 holds a hash of these sentences, so it would differ from its replay if they
// changed. harness/core/journal/response_hash.h undoes the one change that there has been.
std::string failure_message(const clients::Job& job, const clients::Result& result) {
  if (result.error == kafka::ErrorCode::kInvalidRequest &&
      job.operations.front().kind == clients::Operation::Kind::transform)
    return "The client needs a 'kafka_producer' with a transactional id, and a 'kafka_consumer' with topics.";
  if (result.error == kafka::ErrorCode::kInvalidRequest &&
      job.operations.front().kind == clients::Operation::Kind::pulsar_command)
    return "A Pulsar producer sends CLOSE and GET_OR_CREATE_SCHEMA, and a Pulsar consumer CLOSE and the "
           "others.";
  if (job.operations.front().kind == clients::Operation::Kind::pulsar_request)
    return result.pulsar_error.empty() ? "Only a pulsar_connection sends such requests."
                                       : "Nothing of that kind came in time, or the connection has ended.";
  if (job.operations.front().kind != clients::Operation::Kind::request) {
    if (result.unknown) return "The client gave up; whether it was carried out is not known.";
    const bool has_timed_out = result.error == kafka::ErrorCode::kRequestTimedOut ||
                               result.pulsar_error == clients::pulsar_timeout().pulsar_error;
    return has_timed_out ? "The client's call timed out." : "The client was refused.";
  }
  if (result.unknown)
    return "No answer came in time, or the connection ended, as it does for a version that the broker does "
           "not offer.";
  if (result.error == kafka::ErrorCode::kBrokerNotAvailable)
    return "There is no such broker, leader or coordinator, or it takes no connection.";
  return "Only a kafka_admin sends requests, and in no program.";
}

}  // namespace

Failure no_client(const std::string& name) {
  return not_found("There is no client '" + name + "'.");
}

Failure client_failure(const clients::Job& job, const clients::Outcome& outcome) {
  const clients::Result& result = outcome.result;
  const std::string_view code =
      result.pulsar_error.empty() ? kafka::error_name(result.error) : result.pulsar_error;
  return {std::string(code),
          outcome.explanation.empty() ? failure_message(job, result) : outcome.explanation};
}

// A short name that Kafka does not allow is known by its full name.
std::string broker_topic_name(const std::string& topic) {
  const std::optional<controller::TopicName> name = controller::parse_topic_name(topic);
  return name ? name->kafka() : topic;
}

}  // namespace wt::cluster::commands
