// The simulated clients of a campaign's run or of a test's own cluster (include/wavetank/campaign.h).
#include <absl/strings/escaping.h>
#include <absl/strings/str_cat.h>

#include <algorithm>
#include <array>
#include <exception>
#include <utility>

#include "harness/campaign/campaign_run.h"
#include "harness/campaign/client_settings.h"
#include "harness/core/journal/json_access.h"
#include "harness/core/simulation/campaign_notes.h"
#include "harness/core/text/text.h"
#include "harness/embed/api/cluster_impl.h"
#include "sim/formats/murmur2.h"
#include "sim/formats/text/utf8.h"

namespace wavetank {
inline namespace v1 {
namespace sim {

namespace {

// Text stays text, so that the timeline can show it. The command `send` would replace a '%' in text.
json::object value_fields(const std::optional<std::string>& value,
                          const std::optional<std::string>& key = {}) {
  json::object fields;
  if (!value) return fields;
  const bool is_text =
      wt::is_utf8(*value) && value->find('%') == std::string::npos && (!key || wt::is_utf8(*key));
  fields["value"].emplace_array().emplace_back(is_text ? *value : absl::Base64Escape(*value));
  if (key) fields["key"] = is_text ? *key : absl::Base64Escape(*key);
  if (!is_text) fields["base64"] = true;
  return fields;
}

json::object send_fields(const TopicRecord& record) {
  if ((record.value_json && !record.value) || (record.key_json && !record.key) || record.encoding ||
      record.key_encoding)
    throw Error(ErrorCode::invalid_argument,
                "A simulated producer sends bytes. Only Cluster::write encodes JSON text with a schema.");
  json::object fields = value_fields(*record.value, record.key.optional());
  if (!record.value) fields["tombstones"] = true;
  if (!record.headers.empty()) fields["header_list"] = detail::header_fields(record.headers);
  if (record.timestamp_ms != -1) fields["timestamp_ms"] = record.timestamp_ms;
  return fields;
}

}  // namespace

// These are the commands of a client. They are not its members, because the public header knows no JSON.
class ClientCalls {
 public:
  explicit ClientCalls(SimulatedClient& client) : client_(client) {}

  template <class... Arguments>
  void start(const Arguments&... arguments) {
    // A client that cannot start has no name, so that its destructor removes no other.
    const std::string wanted = std::exchange(client_.name_, {});
    ClientSettings settings = client_settings(arguments...);
    const std::string& kind = settings.kind;
    const std::string name = client_.run_ != nullptr ? client_.run_->name_client(wanted)
                                                     : absl::StrCat(kind.substr(kind.rfind('_') + 1), " ",
                                                                    ++cluster()->client_count);
    cluster()->raised_timeouts.add_client(name, settings.longest_timeout);
    if (client_.run_ == nullptr) cluster()->expect_client();
    // A producer that could not begin is refused whatever it does.
    try {
      execute(settings.constructor, name,
              {{"do", "add_client"}, {"name", name}, {kind, std::move(settings.fields)}});
    } catch (...) {
      cluster()->raised_timeouts.end_client(name);
      throw;
    }
    client_.name_ = name;
  }

  void end() noexcept {
    if (client_.name_.empty()) return;
    if (client_.run_ != nullptr) {
      if (client_.has_unchecked_poll_ && std::uncaught_exceptions() == 0) {
        client_.run_->note_failure(
            "poll.unchecked",
            "The last poll of " + client_.name_ +
                " returned no records because it failed, and the program did not call error().");
      }
      cluster()->raised_timeouts.end_client(client_.name_);
      return client_.run_->remove_client(client_.name_);
    }
    try {
      cluster()->raised_timeouts.end_client(client_.name_);
      call_cluster(wt::cluster::parse_answer(wt::harness::kClientLeavesNote));
      call_cluster({{"do", "remove_client"}, {"client", client_.name_}});
    } catch (const Error&) {  // The cluster has ended before its client.
    }
  }

  std::optional<json::object> call(calls::Call which, const char* command, json::object fields = {}) {
    client_.error_.clear();
    fields["do"] = command;
    fields["client"] = client_.name_;
    return execute(which, client_.name_, fields);
  }
  bool succeeds(calls::Call which, const char* command, json::object fields = {}) {
    return call(which, command, std::move(fields)).has_value();
  }

  // Returns the field `position` of the response.
  std::optional<std::int64_t> send(calls::Call which, const std::string& topic, const TopicRecord& record,
                                   const char* position) {
    json::object fields = send_fields(record);
    fields["topic"] = topic;
    fields["partition"] = partition_of(topic, record);
    const std::optional<json::object> answer = call(which, "send", std::move(fields));
    if (!answer) return std::nullopt;
    return answer->at(position).to_number<std::int64_t>();
  }

  std::optional<std::vector<Record>> try_poll(calls::Call which) {
    constexpr std::chrono::seconds kUsualWait(30);
    client_.has_unchecked_poll_ = false;
    json::object fields;
    fields["partial"] = true;
    // A poll must outlast the session of a member that has died.
    if (const Duration wait = 2 * cluster()->raised_timeouts.longest(); wait > kUsualWait)
      fields["wait_ms"] = wait / std::chrono::milliseconds(1);
    const std::optional<json::object> answer = call(which, "poll", std::move(fields));
    if (!answer) return std::nullopt;
    std::vector<Record> records;
    for (const json::value& one : answer->at("records").as_array())
      records.push_back(detail::to_record(one.as_object(), ""));
    return records;
  }

  std::vector<Record> poll(calls::Call which) {
    std::optional<std::vector<Record>> records = try_poll(which);
    if (!records && client_.run_ == nullptr) {
      throw Error(ErrorCode::unavailable,
                  "The poll of " + client_.name_ + " has failed with " + client_.error_ +
                      ". Where that may happen, call try_poll().",
                  client_.error_);
    }
    client_.has_unchecked_poll_ = !records && client_.run_->is_healed();
    return std::move(records).value_or(std::vector<Record>());
  }

 private:
  std::shared_ptr<detail::ClusterImpl> cluster() const {
    if (client_.run_ != nullptr) return detail::ClusterImpl::shared(client_.run_->cluster());
    if (auto running = client_.cluster_.lock()) return running;
    throw Error(ErrorCode::stopped, "The cluster of this client has been destroyed.");
  }

  std::optional<json::object> execute(calls::Call which, const std::string& name,
                                      const json::object& request) {
    if (client_.run_ == nullptr) return call_cluster(request);
    return client_.run_->call_client(which, name, request, client_.error_);
  }

  std::optional<json::object> call_cluster(const json::object& request) {
    const std::string response = cluster()->execute_for_client(request);
    namespace fields = wt::harness::json_access;
    const std::string code =
        fields::text_at(fields::member(wt::cluster::parse_answer(response), "error"), "code");
    if (!detail::is_protocol_error(code)) return detail::unwrap(response);
    client_.error_ = code;
    return std::nullopt;
  }

  int partition_of(const std::string& topic, const TopicRecord& record) {
    if (record.partition != -1) return record.partition;
    if (!record.key) return 0;
    const json::object answer = detail::unwrap(
        cluster()->session().query(json::serialize(json::object{{"get", "topic"}, {"topic", topic}})));
    return static_cast<int>((wt::formats::murmur2(*record.key) & 0x7FFFFFFFU) %
                            answer.at("partitions").as_array().size());
  }

  SimulatedClient& client_;
};

std::vector<Record> Run::records(const std::string& topic) {
  detail::ClusterImpl::of(impl_.cluster()).await_leaders(topic);
  return detail::read_records(topic, -1, 0, [&](const json::object& request) {
    std::string error;
    std::optional<json::object> page = impl_.call(request, &error);
    if (!page)
      throw Error(ErrorCode::invalid_argument, "The records of '" + topic + "' cannot be read: " + error,
                  error);
    return *std::move(page);
  });
}

// A client of a run's cluster would bypass the run, whose faults begin with its first client.
SimulatedClient::SimulatedClient(Cluster& cluster) : cluster_(detail::ClusterImpl::shared(cluster)) {
  if (detail::ClusterImpl::of(cluster).is_campaign_run)
    throw Error(ErrorCode::invalid_argument, "In a campaign, give a client the run and not run.cluster().");
}

SimulatedClient::~SimulatedClient() {
  ClientCalls(*this).end();
}

Producer::Producer(Run& run, const std::string& transactional_id) : SimulatedClient(run) {
  start({.transactional_id = transactional_id});
}
Producer::Producer(Cluster& cluster, const std::string& transactional_id) : SimulatedClient(cluster) {
  start({.transactional_id = transactional_id});
}
Producer::~Producer() = default;

void Producer::start(const ProducerOptions& options) {
  ClientCalls(*this).start(options);
}

std::optional<std::int64_t> Producer::send(const std::string& topic, const std::string& value,
                                           int partition) {
  if (partition < 0) throw Error(ErrorCode::invalid_argument, "A partition cannot be negative.");
  return send_record(topic, {.value = value, .partition = partition});
}
std::optional<std::int64_t> Producer::send_record(const std::string& topic, const TopicRecord& record) {
  return ClientCalls(*this).send(calls::Call::send, topic, record, "base_offset");
}
bool Producer::begin() {
  return ClientCalls(*this).succeeds(calls::Call::begin, "begin_transaction");
}
bool Producer::commit() {
  return ClientCalls(*this).succeeds(calls::Call::commit, "commit_transaction");
}
bool Producer::abort() {
  return ClientCalls(*this).succeeds(calls::Call::abort, "abort_transaction");
}
bool Producer::send_offset(const std::string& group, const std::string& topic, int partition,
                           std::int64_t offset) {
  const json::object request{
      {"group", group}, {"topic", topic}, {"partition", partition}, {"offset", offset}};
  return ClientCalls(*this).succeeds(calls::Call::send_offset, "send_offset", request);
}

Consumer::Consumer(Run& run, const std::string& group, const std::vector<std::string>& topics,
                   const ConsumerOptions& options)
    : SimulatedClient(run) {
  ClientCalls(*this).start(group, topics, options);
}
Consumer::Consumer(Cluster& cluster, const std::string& group, const std::vector<std::string>& topics,
                   const ConsumerOptions& options)
    : SimulatedClient(cluster) {
  ClientCalls(*this).start(group, topics, options);
}
Consumer::~Consumer() = default;

std::vector<Record> Consumer::poll() {
  return ClientCalls(*this).poll(calls::Call::poll);
}
std::optional<std::vector<Record>> Consumer::try_poll() {
  return ClientCalls(*this).try_poll(calls::Call::poll);
}
bool Consumer::commit() {
  return ClientCalls(*this).succeeds(calls::Call::commit_offsets, "commit");
}

ShareConsumer::ShareConsumer(Run& run, const std::string& group, const std::vector<std::string>& topics,
                             const ShareConsumerOptions& options)
    : SimulatedClient(run) {
  ClientCalls(*this).start(group, topics, options);
}
ShareConsumer::ShareConsumer(Cluster& cluster, const std::string& group,
                             const std::vector<std::string>& topics, const ShareConsumerOptions& options)
    : SimulatedClient(cluster) {
  ClientCalls(*this).start(group, topics, options);
}

std::vector<Record> ShareConsumer::poll() {
  return ClientCalls(*this).poll(calls::Call::share_poll);
}
std::optional<std::vector<Record>> ShareConsumer::try_poll() {
  return ClientCalls(*this).try_poll(calls::Call::share_poll);
}

namespace {

json::object with_type(json::object fields, ShareConsumer::Acknowledgement type) {
  constexpr std::array kNames = {"accept", "release", "reject"};
  fields["type"] = kNames.at(static_cast<std::size_t>(type));
  return fields;
}

}  // namespace

bool ShareConsumer::acknowledge(Acknowledgement type) {
  return ClientCalls(*this).succeeds(calls::Call::share_acknowledge, "acknowledge", with_type({}, type));
}
bool ShareConsumer::acknowledge(const std::string& value, Acknowledgement type) {
  return ClientCalls(*this).succeeds(calls::Call::share_acknowledge, "acknowledge",
                                     with_type(value_fields(value), type));
}

PulsarProducer::PulsarProducer(Run& run, const std::string& topic, const PulsarProducerOptions& options)
    : SimulatedClient(run), topic_(topic) {
  ClientCalls(*this).start(topic, options);
}
PulsarProducer::PulsarProducer(Cluster& cluster, const std::string& topic,
                               const PulsarProducerOptions& options)
    : SimulatedClient(cluster), topic_(topic) {
  ClientCalls(*this).start(topic, options);
}

std::optional<std::int64_t> PulsarProducer::send(const std::string& value, int partition) {
  return send_record({.value = value, .partition = partition});
}
std::optional<std::int64_t> PulsarProducer::send_record(const TopicRecord& record) {
  return ClientCalls(*this).send(calls::Call::pulsar_send, topic_, record, "entry");
}
bool PulsarProducer::begin() {
  return ClientCalls(*this).succeeds(calls::Call::pulsar_begin, "begin_transaction");
}
bool PulsarProducer::commit() {
  return ClientCalls(*this).succeeds(calls::Call::pulsar_commit, "commit_transaction");
}
bool PulsarProducer::abort() {
  return ClientCalls(*this).succeeds(calls::Call::pulsar_abort, "abort_transaction");
}

PulsarConsumer::PulsarConsumer(Run& run, const std::string& topic, const std::string& subscription,
                               const PulsarConsumerOptions& options)
    : SimulatedClient(run) {
  ClientCalls(*this).start(topic, subscription, options);
}
PulsarConsumer::PulsarConsumer(Cluster& cluster, const std::string& topic, const std::string& subscription,
                               const PulsarConsumerOptions& options)
    : SimulatedClient(cluster) {
  ClientCalls(*this).start(topic, subscription, options);
}

std::vector<Record> PulsarConsumer::poll() {
  return ClientCalls(*this).poll(calls::Call::pulsar_poll);
}
std::optional<std::vector<Record>> PulsarConsumer::try_poll() {
  return ClientCalls(*this).try_poll(calls::Call::pulsar_poll);
}
bool PulsarConsumer::acknowledge(const std::optional<std::string>& value) {
  return ClientCalls(*this).succeeds(calls::Call::pulsar_acknowledge, "acknowledge", value_fields(value));
}
bool PulsarConsumer::negative_acknowledge(const std::optional<std::string>& value) {
  return ClientCalls(*this).succeeds(calls::Call::pulsar_negative_acknowledge, "negative_acknowledge",
                                     value_fields(value));
}

}  // namespace sim
}  // namespace v1
}  // namespace wavetank
