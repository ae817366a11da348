// HTTP/1.1 as a server sees it: requests from bytes, responses to bytes. No sockets, no time.
//
// Reads what the clients of Pulsar's admin interface send: bodies with a length or in chunks, PUT and POST
// without either (an empty body), targets with doubled slashes and encoded names.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace wt::http {

struct Limits {
  std::size_t head_bytes = 16 * 1024;
  std::size_t body_bytes = 8 * 1024 * 1024;
};

// The port through which a request has come.
struct Port {
  std::string listener;  // It is empty unless the port has a name.
  bool tls = false;
};

struct Request {
  std::string method;
  std::string target;                          // path and query as they came
  std::vector<std::string> path;               // segments, decoded; empty ones are left out
  std::map<std::string, std::string> query;    // decoded; of several with one name the last
  std::map<std::string, std::string> headers;  // names in lower case
  std::string body;
  bool keep_alive = true;
  // The server sets these two.
  Port port;
  std::uint64_t connection = 0;

  // Null when there is none; `name` in lower case.
  const std::string* header(std::string_view name) const;
  // Empty when there is none.
  std::string_view parameter(std::string_view name) const;
};

struct Response {
  int status = 200;
  std::string content_type;  // empty: no body is described
  std::map<std::string, std::string> headers;
  std::string body;
};

// Cuts a connection's bytes into requests.
class RequestReader {
 public:
  explicit RequestReader(const Limits& limits = {});
  ~RequestReader();

  enum class State : std::uint8_t {
    incomplete,
    ready,      // take the request with pop()
    bad,        // no HTTP: nothing more can be read
    too_large,  // the same
  };
  State feed(std::string_view bytes);
  State state();
  Request pop();
  // Whether the client waits to be told that it may send its body. True once for each such request.
  bool wants_continue();
  // After that, it is the request without its body.
  const Request& head() const noexcept { return request_; }

 private:
  struct Parser;

  void parse();
  bool take_head();
  bool take_target(std::string_view target);

  Limits limits_;
  std::string unparsed_;
  std::unique_ptr<Parser> parser_;  // It is null between requests.
  State state_ = State::incomplete;
  bool continue_wanted_ = false;
  Request request_;
};

// "a%2Fb" → "a/b"; nothing when a '%' is not followed by two digits. With `form` a '+' is a space.
std::optional<std::string> percent_decode(std::string_view text, bool form);
std::string_view reason_of(int status);
std::string to_bytes(const Response& response, bool keep_alive);

}  // namespace wt::http
