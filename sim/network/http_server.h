// The HTTP port of a simulated process: requests in, one at a time for each connection, answers out.
//
// Knows nothing of what is asked. A client that sends what is no HTTP gets its error and loses the
// connection; nobody else notices.
#pragma once

#include <optional>

#include "sim/formats/http/http.h"
#include "sim/kernel/process.h"
#include "sim/network/byte_stream.h"

namespace wt {

// The port of a node that speaks HTTP, beside those of its own protocols.
inline constexpr Service kHttpService{2};

// A response with this status is never sent. The connection stays open and silent until the client closes it.
inline constexpr int kWithheldResponse = 0;

class HttpHandler {
 public:
  virtual ~HttpHandler() = default;
  // Nothing: the connection ends without an answer.
  virtual Task<std::optional<http::Response>> answer(const http::Request& request) = 0;
};

struct HttpServerOptions {
  std::size_t max_connections = 2'048;  // more are closed at once
  DurationNs max_idle_ns = 5 * kMinute_ns;
  http::Limits limits;
  http::Port port;
  std::string own_name;  // The host under which the port is advertised.
};

class HttpServer final : public ProcessPart, public Acceptor {
 public:
  // The handler is a part of the same process.
  HttpServer(Process& process, Streams& streams, HttpHandler& handler, const HttpServerOptions& options)
      : process_(process), streams_(streams), handler_(handler), options_(options) {}

  void on_accept(ByteStream stream) override;

 private:
  Task<void> serve(ByteStream stream);
  // What the client sends next; nothing when there will be nothing more that could be answered.
  Task<std::optional<http::Request>> next(ByteStream& stream, http::RequestReader& reader);

  Process& process_;
  Streams& streams_;
  HttpHandler& handler_;
  HttpServerOptions options_;
  std::size_t connections_ = 0;
};

}  // namespace wt
