#include "tests/conformance/pulsar/clients.h"

#include <algorithm>

#include "absl/strings/escaping.h"
#include "tests/conformance/pulsar/commands.h"
#include "tests/conformance/runner/step_fields.h"
#include "tests/hex.h"

namespace wt::conformance {
namespace {

constexpr std::int64_t kClientWait_ms = 10'000;
constexpr std::int64_t kTurn_ms = 50;  // that one connection waits while the others may be asked something

ConnectionId id_of(const std::string& name) {
  return {name, 1, Service::pulsar};
}

// "org.apache.pulsar…Exception: why" is why.
std::string without_class(std::string text) {
  constexpr std::string_view kEnd = "Exception: ";
  const std::size_t end = text.find(kEnd);
  const bool is_class = end != std::string::npos && text.find(' ') > end && text.starts_with("org.");
  return is_class ? text.substr(end + kEnd.size()) : text;
}

// What means nothing to clients: the order of lists of topics, the class of an exception, what only a broker
// that is a whole cluster says of itself, and a number that a receipt has left from another one.
json::value without_accidents(const json::value& value, std::string_view field = "") {
  if (value.is_array()) {
    json::array out;
    for (const json::value& inner : value.get_array()) out.push_back(without_accidents(inner));
    if (field.find("topic") == std::string_view::npos) return out;
    std::sort(out.begin(), out.end(),
              [](const json::value& a, const json::value& b) { return a.as_string() < b.as_string(); });
    return out;
  }
  if (value.is_object()) {
    json::object out;
    for (const auto& [key, inner] : value.get_object()) {
      const bool is_left_over = key == "highest_sequence_id" && inner == json::value(-1);
      if (!is_left_over && key != "proxy_through_service_url")
        out[key] = without_accidents(inner, {key.data(), key.size()});
    }
    if (out.contains("brokerServiceUrl") && !value.get_object().contains("proxy_through_service_url"))
      out["proxy_through_service_url"] = "(absent)";
    return out;
  }
  const bool is_sentence = value.is_string() && (field == "message" || field == "error_message");
  return is_sentence ? json::value(json_view(without_class(std::string(view(value.get_string()))))) : value;
}

}  // namespace

absl::Status Clients::say(const std::string& name, const json::object& command) {
  const absl::StatusOr<Slice> frame = encode_command({{"send", command}});
  return frame.ok() ? target_.send(id_of(name), {*frame}) : frame.status();
}

absl::Status Clients::send(const std::string& name, const json::object& step) {
  const json::value* bytes = field(step, "bytes");
  const json::value* command = field(step, "send");
  if (bytes == nullptr && command == nullptr) return absl::OkStatus();
  Connection& connection = connections_[name];
  const bool is_new = !std::exchange(connection.is_open, true);
  if (bytes != nullptr)
    return target_.send(id_of(name), {Slice::copy_of(wt::test::bytes_of_hex(text(step, "bytes").data()))});
  if (is_new && !command->as_object().contains("connect") && !flag(step, "unconnected")) {
    const absl::Status hello =
        say(name, {{"connect", {{"client_version", "conformance"}, {"protocol_version", 21}}}});
    if (!hello.ok()) return hello;
    static_cast<void>(next(name, kClientWait_ms));
  }
  const absl::Status found = look_up(command->get_object());
  if (!found.ok()) return found;
  const absl::StatusOr<Slice> frame = encode_command(step);
  return frame.ok() ? target_.send(id_of(name), {*frame}) : frame.status();
}

absl::Status Clients::look_up(const json::object& command) {
  const json::value* topic = find(command.begin()->value(), "topic");
  if (!command.contains("producer") && !command.contains("subscribe")) return absl::OkStatus();
  const std::string name = "look-up";
  const absl::Status asked = send(name, {{"send", {{"lookupTopic", {{"topic", *topic}}}}}});
  if (asked.ok()) static_cast<void>(next(name, kClientWait_ms));
  return asked;
}

bool Clients::listen(const std::string& name, std::int64_t wait_ms) {
  Connection& connection = connections_[name];
  if (!connection.is_open) return false;
  const Reply reply = target_.receive(id_of(name), wait_ms);
  if (reply.kind == Reply::Kind::kNothing) return false;
  if (reply.kind == Reply::Kind::kClosed) {
    connection.is_open = false;
    connection.answers.emplace_back("closed");
    return true;
  }
  const absl::StatusOr<json::object> answer = decode_command(reply.frame);
  if (!answer.ok()) {
    connection.answers.emplace_back(json_view(std::string(answer.status().message())));
  } else if (answer->contains("ping")) {
    static_cast<void>(say(name, {{"pong", json::object()}}));
  } else {
    connection.answers.push_back(without_accidents(*answer));
  }
  return true;
}

std::optional<json::value> Clients::next(const std::string& name, std::int64_t wait_ms) {
  std::deque<json::value>& answers = connections_[name].answers;
  const std::int64_t give_up_ms = target_.now_ms() + wait_ms;
  while (answers.empty()) {
    const std::int64_t left_ms = give_up_ms - target_.now_ms();
    if (left_ms <= 0 || !connections_[name].is_open) return std::nullopt;
    if (listen(name, std::min(left_ms, kTurn_ms))) continue;
    for (const auto& [other, connection] : connections_) {
      while (other != name && listen(other, 1)) continue;
    }
  }
  json::value first = std::move(answers.front());
  answers.pop_front();
  return first;
}

json::object Clients::rest() {
  json::object out;
  for (auto& [name, connection] : connections_) {
    while (listen(name, 1)) continue;
    if (!connection.answers.empty())
      out[name] = json::array(connection.answers.begin(), connection.answers.end());
  }
  return out;
}

}  // namespace wt::conformance
