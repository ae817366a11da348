// The simulated clients of a campaign's run (include/wavetank/campaign.h).
#include <utility>

#include "harness/api/campaign_run.h"

namespace wavetank {
inline namespace v1 {
namespace sim {
namespace {

// Clients give up long before a run ends for want of an answer.
constexpr std::int64_t kDeliveryTimeout_ms = 20'000;
constexpr std::int64_t kSessionTimeout_ms = 6'000;
constexpr std::int64_t kTransactionTimeout_ms = 20'000;

std::string text_at(const json::object& from, const char* name) {
  const json::value* text = from.if_contains(name);
  return text != nullptr && text->is_string() ? std::string(wt::cluster::view(text->get_string())) : "";
}

std::vector<Record> records_in(const json::object& answer) {
  std::vector<Record> records;
  for (const json::value& one : answer.at("records").as_array()) {
    const json::object& from = one.as_object();
    Record& record = records.emplace_back();
    record.partition = from.at("partition").to_number<int>();
    record.offset = from.at("offset").to_number<std::int64_t>();
    record.key = text_at(from, "key");
    record.value = text_at(from, "value");
  }
  return records;
}

}  // namespace

std::vector<Record> Run::records(const std::string& topic) {
  const auto answer = impl_.call({{"do", "read_records"}, {"topic", topic}});
  return answer ? records_in(*answer) : std::vector<Record>();
}

Producer::Producer(Run& run, const std::string& transactional_id) : run_(run.impl_) {
  json::object options{{"delivery_timeout_ms", kDeliveryTimeout_ms}};
  if (!transactional_id.empty()) {
    options["transactional_id"] = transactional_id;
    options["transaction_timeout_ms"] = kTransactionTimeout_ms;
  }
  name_ = run_.add_client("kafka_producer", std::move(options));
}
Producer::~Producer() {
  run_.remove_client(name_);
}

std::optional<std::int64_t> Producer::send(const std::string& topic, const std::string& value,
                                           int partition) {
  const auto answer =
      run_.call("send", name_, error_,
                {{"topic", topic}, {"partition", partition}, {"value", json::array{json::value(value)}}});
  if (!answer) return std::nullopt;
  return answer->at("base_offset").to_number<std::int64_t>();
}
bool Producer::begin() {
  return run_.call("begin_transaction", name_, error_).has_value();
}
bool Producer::commit() {
  return run_.call("commit_transaction", name_, error_).has_value();
}
bool Producer::abort() {
  return run_.call("abort_transaction", name_, error_).has_value();
}
bool Producer::send_offset(const std::string& group, const std::string& topic, int partition,
                           std::int64_t offset) {
  const json::object request{
      {"group", group}, {"topic", topic}, {"partition", partition}, {"offset", offset}};
  return run_.call("send_offset", name_, error_, request).has_value();
}

Consumer::Consumer(Run& run, const std::string& group, const std::vector<std::string>& topics)
    : run_(run.impl_) {
  json::object options{{"group", group}, {"isolation", "read_committed"}};
  options["session_timeout_ms"] = kSessionTimeout_ms;
  options["topics"] = json::array(topics.begin(), topics.end());
  name_ = run_.add_client("kafka_consumer", std::move(options));
}
Consumer::~Consumer() {
  run_.remove_client(name_);
}

std::vector<Record> Consumer::poll() {
  const auto answer = run_.call("poll", name_, error_);
  return answer ? records_in(*answer) : std::vector<Record>();
}
bool Consumer::commit() {
  return run_.call("commit", name_, error_).has_value();
}

}  // namespace sim
}  // namespace v1
}  // namespace wavetank
