// Cluster: coordinators, leaders, round trips, ports, versions and the list of requests.
#include "harness/core/journal/json_access.h"
#include "harness/core/simulation/rule_request.h"
#include "harness/embed/api/cluster_impl.h"
#include "sim/cluster/json_fields.h"

namespace wavetank {
inline namespace v1 {

namespace json = wt::cluster::json;

using wt::harness::json_access::number_at;
using wt::harness::json_access::text_at;

namespace {

json::string text(std::string_view from) {
  return json::string(from.data(), from.size());
}

json::object request_to(const char* verb, const char* what) {
  json::object request;
  request[verb] = what;
  return request;
}

Request request_from(const json::object& from) {
  Request request;
  request.number = number_at<std::uint64_t>(from, "number", 0);
  request.time = detail::to_time_point(number_at<std::int64_t>(from, "time_ns", 0));
  request.broker = number_at<int>(from, "broker", -1);
  request.connection = number_at<std::uint64_t>(from, "connection", 0);
  request.api_key = number_at<int>(from, "api_key", -1);
  request.api = text_at(from, "api");
  request.version = number_at<int>(from, "version", -1);
  request.client_id = text_at(from, "client_id");
  request.topic = text_at(from, "topic");
  request.partition = number_at<int>(from, "partition", -1);
  request.group = text_at(from, "group");
  request.transactional_id = text_at(from, "transactional_id");
  request.error_code =
      wt::harness::json_access::optional_number<int>(wt::harness::json_access::member(from, "error_code"));
  request.error = text_at(from, "error");
  return request;
}

}  // namespace

void Cluster::move_coordinator(std::string_view type, std::string_view key, int to) {
  const auto impl = impl_;
  json::object request = request_to("do", "move_coordinator");
  request["type"] = text(type);
  request["key"] = text(key);
  request["to"] = to;
  impl->tell(request);
}

int Cluster::coordinator(std::string_view type, std::string_view key) const {
  const auto impl = impl_;
  json::object question = request_to("get", "coordinator");
  question["type"] = text(type);
  question["key"] = text(key);
  return impl->ask(question).at("broker").to_number<int>();
}

std::size_t Cluster::move_leaders(const std::string& topic) {
  const auto impl = impl_;
  json::object request = request_to("do", "move_leaders");
  request["topic"] = topic;
  return impl->tell(request).at("moved").to_number<std::size_t>();
}

void Cluster::set_round_trip(int broker, Duration delay) {
  const auto impl = impl_;
  json::object request = request_to("do", "set_round_trip");
  request["broker"] = broker;
  request["delay_us"] = std::chrono::duration_cast<std::chrono::microseconds>(delay).count();
  impl->tell(request);
}

void Cluster::close_port(int broker) {
  const auto impl = impl_;
  json::object request = request_to("do", "close_port");
  request["broker"] = broker;
  impl->tell(request);
}

void Cluster::open_port(int broker) {
  const auto impl = impl_;
  json::object request = request_to("do", "open_port");
  request["broker"] = broker;
  impl->tell(request);
}

void Cluster::set_api_versions(std::string_view api, int min, int max) {
  const auto impl = impl_;
  const auto key = wt::harness::api_key_from_name(api);
  if (!key) throw Error(ErrorCode::invalid_argument, "There is no Kafka API '" + std::string(api) + "'.");
  json::object request = request_to("do", "set_api_versions");
  request["api_key"] = *key;
  request["min"] = min;
  request["max"] = max;
  impl->tell(request);
}

void Cluster::reset_api_versions() {
  const auto impl = impl_;
  impl->tell(request_to("do", "reset_api_versions"));
}

void Cluster::track_requests(std::size_t limit) {
  const auto impl = impl_;
  json::object request = request_to("do", "track_requests");
  request["on"] = limit > 0;
  if (limit > 0) request["limit"] = limit;
  impl->tell(request);
}

std::vector<Request> Cluster::requests() const {
  const auto impl = impl_;
  std::vector<Request> all;
  const json::object answer = impl->ask("requests");
  for (const json::value& one : answer.at("requests").as_array())
    all.push_back(request_from(one.as_object()));
  return all;
}

void Cluster::clear_requests() {
  const auto impl = impl_;
  impl->tell(request_to("do", "clear_requests"));
}

}  // namespace v1
}  // namespace wavetank
