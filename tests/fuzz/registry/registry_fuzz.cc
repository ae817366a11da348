// Each line of the input is a request to one registry: "METHOD TARGET BODY". No request may violate an
// invariant or cause a server error, a rejected request changes nothing, and a restart restores the same
// contents.
#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <cstdlib>
#include <string>
#include <string_view>

#include "sim/formats/text/utf8.h"
#include "tests/unit/registry/rest_driver.h"

namespace {

using wt::registry::test::Reply;
using wt::registry::test::RestDriver;

void require(bool condition) {
  if (!condition) std::abort();
}

void play(RestDriver& rest, std::string_view line) {
  const std::size_t end_of_target = std::min(line.find(' ', line.find(' ') + 1), line.size());
  const auto before = rest.records();
  const Reply reply =
      rest.send(std::string(line.substr(0, end_of_target)), std::string(line.substr(end_of_target)));
  require(reply.response.status < 500 && wt::is_utf8(reply.body()));
  if (reply.response.status >= 400) require(rest.records() == before && reply.code() >= 400);
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  std::string_view input(reinterpret_cast<const char*>(data), size);
  RestDriver rest;
  while (!input.empty()) {
    const std::string_view line = input.substr(0, input.find('\n'));
    input.remove_prefix(std::min(line.size() + 1, input.size()));
    play(rest, line);
  }
  const std::string everything = "GET /schemas?subjectPrefix=:*:&deleted=true&format=resolved";
  const Reply contents = rest.send(everything);
  const std::size_t size_bytes = rest.subjects().size_bytes();
  require(contents.response.status == 200 && rest.restart());
  require(rest.send(everything).body() == contents.body() && rest.subjects().size_bytes() == size_bytes);
  return 0;
}
