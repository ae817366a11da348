#include "sim/pulsar/admin/route.h"

#include "sim/formats/http/path_pattern.h"
#include "sim/formats/json/json_writer.h"

namespace wt::pulsar {
namespace {

// What is said of persistent topics holds for the others, too, as far as they have it.
constexpr std::string_view kPersistent = "persistent";
constexpr std::string_view kOtherDomain = "non-persistent";
constexpr std::size_t kDomainSegment = 2;  // in look-ups the next one
constexpr std::size_t kShortestTopicPath = 6;

bool is_about_other_domain(const http::Request& request) {
  return request.path.size() >= kShortestTopicPath &&
         (request.path[kDomainSegment] == kOtherDomain || request.path[kDomainSegment + 1] == kOtherDomain);
}

}  // namespace

std::string_view Call::operator[](std::string_view name) const {
  for (const auto& [known, value] : names) {
    if (known == name) return value;
  }
  return {};
}

std::string Call::name_space() const {
  return std::string((*this)["t"]) + "/" + std::string((*this)["n"]);
}

std::string Call::topic() const {
  const std::string_view domain = is_about_other_domain(request) ? kOtherDomain : kPersistent;
  return std::string(domain) + "://" + name_space() + "/" + std::string((*this)["x"]);
}

std::vector<std::span<const Route>> all_routes() {
  return {broker_routes(),       tenant_routes(),     namespace_routes(),    topic_routes(),
          subscription_routes(), message_routes(),    stats_routes(),        schema_routes(),
          transaction_routes(),  compaction_routes(), switched_off_routes(), policy_routes()};
}

namespace {

// `domain`: what stands for "persistent".
Match find_route(const http::Request& request, std::string_view domain) {
  Match match;
  for (const auto routes : all_routes()) {
    for (const Route& route : routes) {
      if (!http::match_path(route.path, request.path, match.names, {kPersistent, domain})) continue;
      // Whoever asks for the head alone gets that of the whole answer.
      if (route.method == request.method || (route.method == "GET" && request.method == "HEAD")) {
        match.route = &route;
        return match;
      }
      match.other_method = true;
    }
  }
  return match;
}

}  // namespace

Match find_route(const http::Request& request) {
  Match match = find_route(request, kPersistent);
  if (match.route != nullptr || !is_about_other_domain(request)) return match;
  return find_route(request, kOtherDomain);
}

http::Response done() {
  http::Response response;
  response.status = 204;
  return response;
}

http::Response json_reply(std::string json) {
  http::Response response;
  response.content_type = "application/json";
  response.body = std::move(json);
  return response;
}

http::Response refuse(int status, std::string_view reason) {
  JsonWriter out;
  out.begin_object().member("reason", reason).end_object();
  http::Response response = json_reply(out.take());
  response.status = status;
  return response;
}

http::Response error_page(int status) {
  http::Response response;
  response.status = status;
  response.content_type = "text/html;charset=iso-8859-1";
  response.body = "<h2>HTTP ERROR " + std::to_string(status) + " ";
  response.body += http::reason_of(status);
  response.body += "</h2>\n";
  return response;
}

http::Response unreadable() {
  http::Response response;
  response.status = 400;
  response.content_type = "text/plain";
  response.body = "The body is no JSON text of the form that is wanted here";
  return response;
}

}  // namespace wt::pulsar
