// Reads along on one direction of an HTTP/1 connection, with Beast's parser.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

namespace wt::harness::process {

struct HttpMessage {
  std::string method;
  std::string target;
  int status = 0;
  std::optional<std::uint64_t> length;
  bool ends_with_connection = false;
  std::string body;  // its beginning

  // Without the query and the host, which may hold a login.
  std::string path() const;
  // "POST /v1/orders/#"
  std::string name() const;
  bool switches_protocol() const { return status == 101; }
  bool is_interim() const { return status < 200 && !switches_protocol(); }
};

// HTTP promises that such a method has no effect. It takes a method or the name of a request.
bool is_safe_method(std::string_view name);
// A request line may come in pieces, so the parser alone would wait for more of any short text.
bool may_begin_request(std::string_view bytes);
// Replaces each segment that has a digit with '#', except for a version such as v2.
std::string without_ids(std::string_view name, char separator);

class HttpReader {
 public:
  enum class Direction : std::uint8_t { requests, responses };
  struct Piece {
    std::string_view bytes;
    bool ends_head = false;
    bool ends_message = false;
  };

  explicit HttpReader(Direction direction);
  HttpReader(HttpReader&&) noexcept;
  HttpReader& operator=(HttpReader&&) noexcept;
  ~HttpReader();

  // Takes the bytes up to the end of the current message. A response needs the name of its request.
  Piece read(std::string_view& bytes, std::string_view request = "");
  // The latest message whose head is complete.
  const HttpMessage& message() const;
  // The bytes are not HTTP/1.
  bool is_lost() const;

 private:
  struct State;
  std::unique_ptr<State> state_;
};

}  // namespace wt::harness::process
