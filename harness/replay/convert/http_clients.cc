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
}

void HttpClients::on_http_request(const events::HttpRequest& event) {
  const http::Request& request = event.request;
  if (!simulated_.streams().is_external(request.connection)) return;
  std::optional<json::object> call = command_of_request(request);
  if (!call) return;
  if (!is_utf8(request.body) || !is_utf8(request.target))
    return draft_.note("An HTTP request that is not UTF-8 is left out.");
  draft_.begin_request(*std::move(call), request.connection);
}

void HttpClients::on_http_response(const events::HttpResponse& response) {
  const int status = response.status;
  const std::optional<ActionRef> ended = draft_.end_request(response.connection);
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
