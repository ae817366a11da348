#include "harness/campaign/client_settings.h"

#include <algorithm>
#include <chrono>

#include "harness/campaign/campaign_faults.h"

namespace wavetank {
inline namespace v1 {
namespace sim {
namespace {

// A campaign ends a function after a week, and each outage of a call lasts for its timeout.
constexpr std::chrono::hours kLongestClientTimeout(1);

template <class Options>
void set_timeout(ClientSettings& settings, const std::string& name, const Options& options,
                 Duration Options::*member) {
  const Duration timeout = options.*member;
  if (timeout < std::chrono::milliseconds(1) || timeout > kLongestClientTimeout)
    throw Error(ErrorCode::invalid_argument, "A client's " + name + " must be between 1 ms and 1 hour.");
  settings.fields[name + "_ms"] = timeout / std::chrono::milliseconds(1);
  if (timeout > Options().*member) settings.longest_timeout = std::max(settings.longest_timeout, timeout);
}

template <class Options>
ClientSettings member_settings(ClientSettings settings, const std::string& group,
                               const std::vector<std::string>& topics, const Options& options) {
  const bool reads_committed = options.isolation_level == IsolationLevel::read_committed;
  settings.fields = {{"group", group},
                     {"isolation", reads_committed ? "read_committed" : "read_uncommitted"}};
  settings.fields["topics"] = wt::cluster::json::array(topics.begin(), topics.end());
  set_timeout(settings, "request_timeout", options, &Options::request_timeout);
  return settings;
}

// The command has the same default timeout, and a timeline lists only the fields that a command has.
template <class Options>
void set_pulsar_options(ClientSettings& settings, const Options& options) {
  if (options.operation_timeout != Options().operation_timeout)
    set_timeout(settings, "operation_timeout", options, &Options::operation_timeout);
  if (options.schema.type.empty() && options.schema.definition.empty()) return;
  wt::cluster::json::object& schema = settings.fields["schema"].emplace_object();
  schema["type"] = options.schema.type;
  if (!options.schema.definition.empty()) schema["definition"] = options.schema.definition;
}

// The timeout of a transaction would have no effect on such a producer.
template <class Options>
void set_transaction_timeout(ClientSettings& settings, const Options& options, bool is_transactional) {
  if (is_transactional)
    return set_timeout(settings, "transaction_timeout", options, &Options::transaction_timeout);
  if (options.transaction_timeout != Options().transaction_timeout)
    throw Error(ErrorCode::invalid_argument, "Only a transactional producer takes a transaction_timeout.");
}

}  // namespace

ClientSettings client_settings(ProducerOptions options) {
  // Kafka's producer also raises the default, and refuses a value that the user has set.
  if (options.delivery_timeout == ProducerOptions().delivery_timeout)
    options.delivery_timeout = std::max(options.delivery_timeout, options.request_timeout);
  const bool is_transactional = !options.transactional_id.empty();
  ClientSettings settings{
      is_transactional ? calls::Call::new_transactional_producer : calls::Call::new_producer,
      "kafka_producer"};
  if (options.delivery_timeout < options.request_timeout)
    throw Error(ErrorCode::invalid_argument, "A delivery_timeout must not be less than the request_timeout.");
  set_timeout(settings, "delivery_timeout", options, &ProducerOptions::delivery_timeout);
  set_timeout(settings, "request_timeout", options, &ProducerOptions::request_timeout);
  const bool waits_for_all = options.acks == ProducerOptions::Acks::all;
  if (!waits_for_all) settings.fields["acks"] = "leader";
  if (!options.idempotent.value_or(waits_for_all)) settings.fields["idempotent"] = false;
  if (is_transactional) settings.fields["transactional_id"] = options.transactional_id;
  set_transaction_timeout(settings, options, is_transactional);
  return settings;
}

ClientSettings client_settings(const std::string& group, const std::vector<std::string>& topics,
                               const ConsumerOptions& options) {
  ClientSettings settings =
      member_settings({calls::Call::new_consumer, "kafka_consumer"}, group, topics, options);
  set_timeout(settings, "session_timeout", options, &ConsumerOptions::session_timeout);
  return settings;
}

ClientSettings client_settings(const std::string& group, const std::vector<std::string>& topics,
                               const ShareConsumerOptions& options) {
  return member_settings({calls::Call::new_share_consumer, "kafka_share_consumer"}, group, topics, options);
}

ClientSettings client_settings(const std::string& topic, const PulsarProducerOptions& options) {
  ClientSettings settings{calls::Call::new_pulsar_producer,
                          "pulsar_producer",
                          {{"topic", topic}, {"access_mode", options.access_mode}}};
  set_timeout(settings, "send_timeout", options, &PulsarProducerOptions::send_timeout);
  set_transaction_timeout(settings, options, options.transactional);
  set_pulsar_options(settings, options);
  return settings;
}

ClientSettings client_settings(const std::string& topic, const std::string& subscription,
                               const PulsarConsumerOptions& options) {
  ClientSettings settings{calls::Call::new_pulsar_consumer,
                          "pulsar_consumer",
                          {{"topic", topic}, {"subscription", subscription}, {"type", options.type}}};
  set_pulsar_options(settings, options);
  return settings;
}

}  // namespace sim
}  // namespace v1
}  // namespace wavetank
