#include "sim/formats/text/utf8.h"

#include "tests/catch.h"

namespace utf8_test {

using namespace wt;

TEST_CASE("text is shown as UTF-8, whatever a client sent") {
  CHECK(as_utf8("").empty());
  CHECK(as_utf8("caf\xC3\xA9") == "caf\xC3\xA9");
  CHECK(as_utf8("caf\xE9!") == "caf\xEF\xBF\xBD!");
  CHECK(as_utf8("\xF0\x9F\x8C\x8A\xFF\xFF") == "\xF0\x9F\x8C\x8A\xEF\xBF\xBD\xEF\xBF\xBD");
  CHECK(as_utf8("\xED\xA0\x80") == "\xEF\xBF\xBD\xEF\xBF\xBD\xEF\xBF\xBD");  // half a surrogate pair
}

}  // namespace utf8_test
