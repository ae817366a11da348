// Requests as clients really send them, and bytes that are none.
#include "sim/formats/http/http.h"

#include "tests/catch.h"

namespace wt::http {
namespace {

using State = RequestReader::State;

Request read(std::string_view bytes) {
  RequestReader reader;
  REQUIRE(reader.feed(bytes) == State::ready);
  return reader.pop();
}

TEST_CASE("a request is the same however its bytes are cut") {
  const std::string bytes =
      "POST //admin/v2/persistent/public/default/a%2Fb%20c?force=true&x=1+2&flag HTTP/1.1\r\n"
      "Host: localhost\r\nContent-Type:  application/json \r\ncontent-length: 5\r\n\r\nhello"
      "GET / HTTP/1.1\r\n\r\n";
  for (std::size_t size = 1; size <= bytes.size(); size += 7) {
    RequestReader reader;
    std::vector<Request> requests;
    for (std::size_t at = 0; at < bytes.size(); at += size) {
      reader.feed(std::string_view(bytes).substr(at, size));
      while (reader.state() == State::ready) requests.push_back(reader.pop());
    }
    REQUIRE(requests.size() == 2);
    const Request& first = requests[0];
    CHECK(first.method == "POST");
    CHECK(first.path == std::vector<std::string>{"admin", "v2", "persistent", "public", "default", "a/b c"});
    CHECK(first.parameter("force") == "true");
    CHECK(first.parameter("x") == "1 2");
    CHECK(first.query.contains("flag"));
    CHECK(*first.header("content-type") == "application/json");
    CHECK(first.body == "hello");
    CHECK(requests[1].path.empty());
  }
}

TEST_CASE("chunks make one body; a PUT without a length has none") {
  const Request chunked = read(
      "PUT /x HTTP/1.1\r\nTransfer-Encoding: chunked\r\n\r\n5;a=b\r\nhello\r\n6\r\n world\r\n0\r\nTrailer: "
      "x\r\n\r\n");
  CHECK(chunked.body == "hello world");
  CHECK(read("PUT /x HTTP/1.1\r\n\r\n").body.empty());
}

TEST_CASE("a chunked request may arrive byte by byte") {
  const std::string chunks = GENERATE("", "2\r\nok\r\n");
  RequestReader reader;
  for (const char byte : "PUT /x HTTP/1.1\r\nTransfer-Encoding: chunked\r\n\r\n" + chunks + "0\r\n\r")
    REQUIRE(reader.feed({&byte, 1}) == State::incomplete);
  REQUIRE(reader.feed("\n") == State::ready);
  CHECK(reader.pop().body == (chunks.empty() ? "" : "ok"));
}

TEST_CASE("who waits to be told to go on is told once") {
  RequestReader reader;
  CHECK(reader.feed("PUT /x HTTP/1.1\r\nExpect: 100-continue\r\nContent-Length: 2\r\n\r\n") ==
        State::incomplete);
  CHECK(reader.wants_continue());
  CHECK_FALSE(reader.wants_continue());
  CHECK(reader.feed("ok") == State::ready);
  CHECK(reader.pop().body == "ok");
}

TEST_CASE("connections stay or end as the client wants") {
  CHECK(read("GET / HTTP/1.1\r\n\r\n").keep_alive);
  CHECK_FALSE(read("GET / HTTP/1.1\r\nConnection: Close\r\n\r\n").keep_alive);
  CHECK_FALSE(read("GET / HTTP/1.0\r\n\r\n").keep_alive);
  CHECK(read("GET http://localhost:8080/metrics HTTP/1.1\r\n\r\n").path ==
        std::vector<std::string>{"metrics"});
}

TEST_CASE("what is no request ends the reading") {
  const auto state = [](std::string_view bytes, const Limits& limits = {}) {
    RequestReader reader(limits);
    reader.feed(bytes);
    return reader.feed("GET / HTTP/1.1\r\n\r\n");
  };
  CHECK(state("nonsense\r\n\r\n") == State::bad);
  CHECK(state("GET / HTTP/2\r\n\r\n") == State::bad);
  CHECK(state("GET /%zz HTTP/1.1\r\n\r\n") == State::bad);
  CHECK(state("GET / HTTP/1.1\r\nno colon\r\n\r\n") == State::bad);
  CHECK(state("POST / HTTP/1.1\r\nContent-Length: -1\r\n\r\n") == State::bad);
  CHECK(state("POST / HTTP/1.1\r\nContent-Length: 1\r\nTransfer-Encoding: chunked\r\n\r\n") == State::bad);
  CHECK(state("POST / HTTP/1.1\r\nTransfer-Encoding: chunked\r\n\r\nxyz\r\n") == State::bad);
  CHECK(state("POST / HTTP/1.1\r\nContent-Length: 99\r\n\r\n", {.head_bytes = 100, .body_bytes = 98}) ==
        State::too_large);
  CHECK(state(std::string(200, 'x'), {.head_bytes = 100, .body_bytes = 98}) == State::too_large);
  CHECK(state("POST / HTTP/1.1\r\nTransfer-Encoding: chunked\r\n\r\nffffffffffffffff\r\n") ==
        State::too_large);
}

TEST_CASE("responses say how long they are") {
  Response response;
  response.content_type = "application/json";
  response.body = "{}";
  CHECK(to_bytes(response, true) ==
        "HTTP/1.1 200 OK\r\nContent-Type: application/json\r\nContent-Length: 2\r\n\r\n{}");
  response = {};
  response.status = 204;
  CHECK(to_bytes(response, false) == "HTTP/1.1 204 No Content\r\nConnection: close\r\n\r\n");
}

}  // namespace
}  // namespace wt::http
