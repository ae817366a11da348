#include "harness/replay/convert/http_clients.h"

#include <algorithm>
#include <array>
#include <optional>

#include "absl/strings/ascii.h"
#include "harness/core/journal/payloads.h"
#include "sim/formats/text/utf8.h"
#include "sim/network/http_server.h"

namespace wt::harness::convert {
namespace {

// The draft sees these in the metadata, and writes `create_topic` or `delete_topic`. The former cannot make a
// partitioned topic with one partition.
bool creates_or_deletes_topic(const http::Request& request) {
  const std::vector<std::string>& path = request.path;  // admin, v2, persistent, TENANT, NAMESPACE, TOPIC
  if (request.method == "POST" || path.size() < 6 || path[2] != "persistent") return false;
  return path.size() == 6 ||
         (path.size() == 7 && path[6] == "partitions" && absl::StripAsciiWhitespace(request.body) != "1");
}

// Returns nothing for a request that leaves no state, such as one for a token, which holds a secret too.
std::optional<json::object> command_of_request(const http::Request& request) {
  constexpr auto kMethods = std::to_array<std::string_view>({"GET", "POST", "PUT", "DELETE"});
  constexpr auto kRegistryRoots =
      std::to_array<std::string_view>({"subjects", "schemas", "config", "mode", "compatibility", "contexts"});
  constexpr std::string_view kProxy = "/kafka/";
  const std::size_t root = request.target.starts_with(kProxy) ? 1 : 0;
  if (request.path.size() <= root || std::ranges::count(kMethods, request.method) == 0) return std::nullopt;
  const bool is_admin = request.path[0] == "admin";
  if (is_admin ? request.method == "GET" || creates_or_deletes_topic(request)
               : std::ranges::count(kRegistryRoots, request.path[root]) == 0)
    return std::nullopt;
  json::object call{{"do", is_admin ? "pulsar_admin_request" : "registry_request"},
                    {"method", request.method},
                    {"path", request.target.substr(root * (kProxy.size() - 1))}};
  if (!request.body.empty()) call["body"] = request.body;
  return call;
}

}  // namespace

void HttpClients::on_input(const Entry& input) {
  AcceptPayload accepted;
  if (input.kind == EntryKind::accept && decode(input.payload.bytes(), accepted) &&
      accepted.listener < listeners_.size() && pulsar::is_web_service(listeners_[accepted.listener].service))
    draft_.see_http_client();
  if (input.kind == EntryKind::half_close || input.kind == EntryKind::reset) readers_.erase(input.connection);
  if (input.kind != EntryKind::bytes || input.payload.empty()) return;
  const auto [found, is_new] = readers_.try_emplace(input.connection);
  std::optional<http::RequestReader>& reader = found->second;
  // An accept names no connection. A frame of Kafka or Pulsar that began with a letter would exceed 1 GiB.
  if (is_new && absl::ascii_isupper(input.payload.bytes().front())) reader.emplace();
  if (!reader) return;
  for (auto state = reader->feed(input.payload.text()); state == http::RequestReader::State::ready;
       state = reader->state())
    sent_.push_back({input.connection, reader->pop()});
}

void HttpClients::on_record(const TraceRecord& record) {
  if (record.label->hash == ("http.request"_label).hash()) begin(record);
  if (record.label->hash == ("http.answered"_label).hash()) end(record.a, static_cast<int>(record.b));
}

void HttpClients::begin(const TraceRecord& taken) {
  if (std::ranges::count(simulated_.streams().connections_of(simulated_.outside_node()), taken.a) == 0)
    return;
  const auto fits = [&taken](const Sent& one) {
    return hash_text(one.request.method) == taken.b && one.request.body.size() == taken.c;
  };
  auto sent = std::ranges::find_if(
      sent_, [&](const Sent& one) { return fits(one) && one.recorded_connection == taken.a; });
  // In the replay of another release's recording, connections can have other ids.
  if (sent == sent_.end()) sent = std::ranges::find_if(sent_, fits);
  if (sent == sent_.end()) return;
  std::optional<json::object> call = command_of_request(sent->request);
  const bool is_text = is_utf8(sent->request.body) && is_utf8(sent->request.target);
  sent_.erase(sent);
  if (!call) return;
  if (!is_text) return draft_.note("An HTTP request that is not UTF-8 is left out.");
  draft_.begin_request(*std::move(call), taken.a);
}

void HttpClients::end(ConnectionId connection, int status) {
  const std::optional<ActionRef> ended = draft_.end_request(connection);
  if (!ended) return;
  Action& request = **ended;
  request.http_status = status;
  const bool is_denied = status == 401 || status == 403;
  if (is_denied) draft_.note("HTTP requests that lacked a permission are left out.");
  // A look-up matters only to the diagnosis, which names one that has failed until it succeeds.
  const bool is_lookup = text_at(request.call, "method") == "GET";
  has_failed_lookup_ = has_failed_lookup_ || (is_lookup && status >= 400);
  request.has_effect = !is_denied && status != 307 && (!is_lookup || has_failed_lookup_);
}

}  // namespace wt::harness::convert
