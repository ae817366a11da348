// HTTP/1.1 in front of the control API: sockets, limits and time-outs. Boost.Beast stays in http_server.cc.
//
// One thread for the sockets and a few that carry out calls; whoever waits for a rule or for an answer keeps
// none of them. A malformed, slow or oversized request is answered or dropped on its own connection and
// disturbs nothing else. When there are too many connections, the one that is longest without a whole request
// has to go.
//
// Only programs on this side may call: a web page from elsewhere is refused, by the Origin that its browser
// names, and by a Host that is a public name.
#pragma once

#include <cstdint>
#include <memory>
#include <string>

#include "harness/core/control/api.h"

namespace wt::harness {

struct HttpServerOptions {
  std::string host = "127.0.0.1";
  std::uint16_t port = 0;  // 0: any free one
  // The name by which clients know this machine, if they were told one: as a host it is no page's trick.
  std::string advertised_host;
  std::size_t max_body_bytes = 1024 * 1024;
  std::size_t max_header_bytes = 16 * 1024;
  std::size_t max_connections = 256;
  std::int64_t read_limit_ms = 30'000;  // for one whole request, and between two
  int workers = 32;                     // calls carried out at the same time
};

class HttpServer {
 public:
  // The backend must outlive the server.
  static StatusOr<std::unique_ptr<HttpServer>> start(ControlBackend& backend,
                                                     const HttpServerOptions& options);
  HttpServer(const HttpServer&) = delete;
  HttpServer& operator=(const HttpServer&) = delete;
  ~HttpServer();

  std::uint16_t port() const noexcept;
  std::string url() const;
  // Waits for calls that the backend is carrying out, and until they are answered: stop whatever they wait
  // for first. Clients that do not take their answer are given a second.
  void stop();

 private:
  class Impl;
  explicit HttpServer(std::unique_ptr<Impl> impl);
  std::unique_ptr<Impl> impl_;
};

}  // namespace wt::harness
