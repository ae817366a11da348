#include "sim/network/http_server.h"

#include <utility>

#include "sim/formats/http/origin.h"
#include "sim/network/events.h"
#include "sim/network/idle_watch.h"

namespace wt {
namespace {

void send(ByteStream& stream, std::string_view text) {
  SliceList bytes;
  bytes.push_back(Slice::copy_of(text));
  stream.write(std::move(bytes));
}

http::Response refusal_of(http::RequestReader::State state) {
  http::Response refusal;
  refusal.status = state == http::RequestReader::State::too_large ? 413 : 400;
  return refusal;
}

// Only browsers send Origin or Sec-Fetch-Site, so any other client may use any name for the host.
std::optional<http::Response> refuse_foreign_origin(const http::Request& request, std::string_view own_name) {
  const auto header = [&request](std::string_view name) {
    const std::string* const value = request.header(name);
    return value == nullptr ? std::string_view() : std::string_view(*value);
  };
  const http::RequestSource source{header("host"), header("origin"), header("sec-fetch-site"),
                                   header("sec-fetch-mode")};
  if ((source.origin.empty() && source.fetch_site.empty()) || !http::is_from_foreign_page(source, own_name))
    return std::nullopt;
  http::Response refusal;
  refusal.status = 403;
  refusal.content_type = "text/plain";
  refusal.body = "Pages of other hosts cannot call this port.\n";
  return refusal;
}

}  // namespace

void HttpServer::on_accept(ByteStream stream) {
  if (connections_ >= options_.max_connections) {
    process_.trace("http.connection.limit"_label, stream.id(), connections_);
    return;  // closed by its destructor
  }
  ++connections_;
  process_.spawn(serve(std::move(stream)));
}

Task<void> HttpServer::serve(ByteStream stream) {
  http::RequestReader reader(options_.limits);
  bool go_on = true;
  bool silent = false;
  while (go_on) {
    std::optional<http::Request> request = co_await next(stream, reader);
    if (!request) break;
    if (silent) continue;  // The client would take a response for the one that was withheld.
    request->port = options_.port;
    request->connection = stream.id();
    process_.trace("http.request"_label, stream.id(), hash_text(request->method), request->body.size());
    observe(process_, events::HttpRequest{*request});
    std::optional<http::Response> response = refuse_foreign_origin(*request, options_.own_name);
    if (!response) response = co_await handler_.answer(*request);
    if (!response) break;
    silent = response->status == kWithheldResponse;
    if (silent) continue;
    process_.trace("http.answered"_label, stream.id(), response->status, response->body.size());
    observe(process_, events::HttpResponse{stream.id(), response->status});
    go_on = request->keep_alive;
    std::string bytes = http::to_bytes(*response, go_on);
    // The length of what a GET would have brought, and nothing of it.
    if (request->method == "HEAD") bytes.resize(bytes.find("\r\n\r\n") + 4);
    send(stream, bytes);
  }
  --connections_;
}

Task<std::optional<http::Request>> HttpServer::next(ByteStream& stream, http::RequestReader& reader) {
  IdleWatch idle(process_, streams_, stream.id(), options_.max_idle_ns, "http.connection.idle"_label);
  http::RequestReader::State state = reader.state();
  while (state == http::RequestReader::State::incomplete) {
    if (reader.wants_continue()) send(stream, "HTTP/1.1 100 Continue\r\n\r\n");
    const StatusOr<Slice> bytes = co_await stream.read(process_);
    if (!bytes.ok() || bytes->empty()) co_return std::nullopt;
    idle.touch();
    state = reader.feed(bytes->text());
  }
  if (state == http::RequestReader::State::ready) co_return reader.pop();
  process_.trace("http.refused"_label, stream.id(), state);
  send(stream, http::to_bytes(refusal_of(state), false));
  co_return std::nullopt;
}

}  // namespace wt
