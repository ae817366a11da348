// The patterns of routes.
#include "sim/formats/http/path_pattern.h"

#include "tests/catch.h"

namespace wt::http {
namespace {

// Returns the captures as "name=segment;", or "no" without a match.
std::string matched(std::string_view pattern, const std::vector<std::string>& path,
                    const SegmentAlias& alias = {}) {
  PathCaptures captures = {{"left", "over"}};
  if (!match_path(pattern, path, captures, alias)) return "no";
  std::string text;
  for (const auto& [name, segment] : captures) text += std::string(name) + "=" + std::string(segment) + ";";
  return text;
}

TEST_CASE("a plain pattern matches its own path and no shorter or longer one") {
  CHECK(matched("v1/topics", {"v1", "topics"}).empty());
  CHECK(matched("/v1/topics", {"v1", "topics"}).empty());
  CHECK(matched("/", {}).empty());
  CHECK(matched("", {}).empty());
  CHECK(matched("v1/topics", {"v1", "topic"}) == "no");
  CHECK(matched("v1/topics", {"v1"}) == "no");
  CHECK(matched("v1/topics", {"v1/topics"}) == "no");
  CHECK(matched("v1/topics", {"v1", "topics", ""}) == "no");
  CHECK(matched("v1/topics", {"v1", ""}) == "no");
}

TEST_CASE("a capture takes exactly one segment, whatever is in it") {
  CHECK(matched("topics/{name}/x/{}", {"topics", "a/b", "x", "**"}) == "name=a/b;=**;");
  CHECK(matched("*t/*n/*", {"public", "default", "0"}) == "t=public;n=default;=0;");
  CHECK(matched("topics/{name}", {"topics"}) == "no");
  CHECK(matched("topics/{name}", {"topics", "a", "b"}) == "no");
}

TEST_CASE("a pattern can match the beginning of a segment, the rest of the path and an alias") {
  CHECK(matched("0x*", {"0x00_0xff"}).empty());
  CHECK(matched("0x*", {"x0x"}) == "no");
  CHECK(matched("ws/**", {"ws"}).empty());
  CHECK(matched("ws/**", {"ws", "a", "b"}).empty());
  CHECK(matched("ws/**", {"wss", "a"}) == "no");
  const SegmentAlias alias{"persistent", "non-persistent"};
  CHECK(matched("persistent", {"non-persistent"}, alias).empty());
  CHECK(matched("persistent", {"persistent"}, alias).empty());
  CHECK(matched("persistent", {"other"}, alias) == "no");
  CHECK(matched("non-persistent", {"persistent"}, alias) == "no");
  CHECK(matched("other", {"non-persistent"}, alias) == "no");
}

}  // namespace
}  // namespace wt::http
