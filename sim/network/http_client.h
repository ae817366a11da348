// Sends one HTTP request from a simulated process to an `HttpServer`, over a connection of its own.
#pragma once

#include "sim/formats/http/http.h"
#include "sim/network/byte_stream.h"

namespace wt {

struct HttpDestination {
  NodeId from = 0;
  NodeId to = 0;
  Service service{};
  DurationNs timeout_ns = 0;
};

// It sends the request's method, target, headers and body. The status is InvalidArgument if HTTP cannot carry
// the method or the target, Unavailable if the connection is refused or ends without a response, and
// DeadlineExceeded after the timeout.
Task<StatusOr<http::Response>> send_http_request(Process& process, Streams& streams,
                                                 const HttpDestination& destination,
                                                 const http::Request& request);

}  // namespace wt
