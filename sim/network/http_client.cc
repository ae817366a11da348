#include "sim/network/http_client.h"

#include <algorithm>
#include <charconv>
#include <string>
#include <string_view>

namespace wt {
namespace {

constexpr std::string_view kLineEnd = "\r\n";

// Resets a connection at a deadline, which wakes its reader.
class ConnectionDeadline {
 public:
  ConnectionDeadline(Process& process, Streams& streams, ConnectionId connection, TimeNs due_ns)
      : process_(process),
        streams_(streams),
        timer_(process.schedule_at(due_ns, TimerKind::protocol, &ConnectionDeadline::expire, this,
                                   connection)) {}
  ConnectionDeadline(const ConnectionDeadline&) = delete;
  ConnectionDeadline& operator=(const ConnectionDeadline&) = delete;
  ~ConnectionDeadline() { process_.cancel(timer_); }

  bool expired() const { return expired_; }

 private:
  static void expire(void* deadline, std::uint64_t connection) {
    auto& self = *static_cast<ConnectionDeadline*>(deadline);
    self.timer_ = {};
    self.expired_ = true;
    self.streams_.reset_connection(connection);
  }

  Process& process_;
  Streams& streams_;
  EventId timer_;
  bool expired_ = false;
};

bool is_one_word(std::string_view text) {
  return !text.empty() && std::none_of(text.begin(), text.end(), [](char byte) {
    return static_cast<unsigned char>(byte) <= ' ' || byte == 0x7f;
  });
}

std::string request_bytes(const http::Request& request) {
  std::string out =
      request.method + " " + request.target + " HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n";
  for (const auto& [name, value] : request.headers)
    out.append(name).append(": ").append(value).append(kLineEnd);
  return out + "Content-Length: " + std::to_string(request.body.size()) + "\r\n\r\n" + request.body;
}

// Reads what `http::to_bytes` writes. The body ends with the connection.
StatusOr<http::Response> parse_response(std::string_view bytes) {
  constexpr std::string_view kVersion = "HTTP/1.1 ";
  const std::size_t head_end = bytes.find("\r\n\r\n");
  if (head_end == std::string_view::npos || !bytes.starts_with(kVersion))
    return make_status(StatusCode::kUnavailable, "the connection was closed without a response");
  http::Response response;
  std::from_chars(bytes.data() + kVersion.size(), bytes.data() + head_end, response.status);
  response.body = bytes.substr(head_end + 2 * kLineEnd.size());
  for (std::size_t at = bytes.find(kLineEnd); at < head_end;) {
    const std::size_t start = at + kLineEnd.size();
    at = bytes.find(kLineEnd, start);
    const std::string_view line = bytes.substr(start, at - start);
    const std::string name(line.substr(0, line.find(": ")));
    const std::string_view value = line.substr(std::min(name.size() + 2, line.size()));
    if (name == "Content-Type") {
      response.content_type = value;
    } else if (name != "Content-Length" && name != "Connection") {
      response.headers[name] = value;
    }
  }
  return response;
}

}  // namespace

Task<StatusOr<http::Response>> send_http_request(Process& process, Streams& streams,
                                                 const HttpDestination& destination,
                                                 const http::Request& request) {
  if (!is_one_word(request.method) || !is_one_word(request.target) || !request.target.starts_with('/')) {
    co_return make_status(
        StatusCode::kInvalidArgument,
        "the path must begin with '/', and neither it nor the method may contain white space");
  }
  const TimeNs due_ns = saturating_add(process.now(), destination.timeout_ns);
  StatusOr<ByteStream> stream = co_await streams.connect(process, destination.from, destination.to,
                                                         destination.timeout_ns, destination.service);
  if (!stream.ok()) co_return stream.status();
  ConnectionDeadline deadline(process, streams, stream->id(), due_ns);
  stream->write_one(Slice::copy_of(request_bytes(request)));
  std::string bytes;
  for (;;) {
    const StatusOr<Slice> more = co_await stream->read(process);
    if (!more.ok() || more->empty()) break;
    bytes += more->text();
  }
  if (bytes.empty() && deadline.expired())
    co_return make_status(StatusCode::kDeadlineExceeded, "no response in time");
  co_return parse_response(bytes);
}

}  // namespace wt
