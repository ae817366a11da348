// Every query parameter has its effect or gets a warning.
#include <string>

#include "tests/catch.h"
#include "tests/unit/registry/rest_driver.h"

namespace wt::registry::test {
namespace {

using Catch::Contains;

std::string warning_of(const Reply& reply) {
  REQUIRE(reply.response.status == 200);
  const auto found = reply.response.headers.find("Warning");
  return found == reply.response.headers.end() ? "" : found->second;
}

std::string warning_about(const std::string& parameter) {
  return "299 - \"The parameter " + parameter + " has no effect.\"";
}

TEST_CASE("a verbose compatibility check reports an invalid schema as a reason") {
  RestDriver rest;
  REQUIRE(rest.add("s", R"("int")").code() == 200);
  for (const std::string path :
       {"POST /compatibility/subjects/s/versions", "POST /compatibility/subjects/s/versions/1"}) {
    CHECK(rest.send(path, with_schema("{")).code() == 42201);
    const Reply verbose = rest.send(path + "?verbose=true", with_schema("{"));
    CHECK(verbose.field("is_compatible") == "false");
    CHECK_THAT(verbose.field("messages"), Contains("not valid JSON"));
  }
  CHECK(rest.send("POST /compatibility/subjects/s/versions/2?verbose=true", with_schema("{")).code() ==
        40402);
}

TEST_CASE("deletedAsNegative lists all versions in their order") {
  RestDriver rest;
  for (const char* schema : {R"("int")", R"("long")", R"("double")"})
    REQUIRE(rest.add("s", schema).code() == 200);
  REQUIRE(rest.send("DELETE /subjects/s/versions/2").code() == 200);
  CHECK(rest.send("GET /subjects/s/versions?deletedAsNegative=true").body() == "[1,-2,3]");
  CHECK(rest.send("GET /subjects/s/versions?deletedAsNegative=true&deletedOnly=true").body() == "[1,-2,3]");
}

TEST_CASE("references can be shown with their context, and referrers with the deleted ones") {
  RestDriver rest;
  REQUIRE(rest.add(":.team:a", avro_record("", "A")).id() == 1);
  REQUIRE(rest.add(":.team:b", R"("A")", R"(,"references":[{"name":"A","subject":"a","version":1}])").id() ==
          2);
  for (const std::string path :
       {"GET /subjects/:.team:b/versions/1?", "GET /schemas/ids/2?subject=:.team:&"}) {
    CHECK_THAT(rest.send(path).field("references"), Contains(R"("subject":"a")"));
    CHECK_THAT(rest.send(path + "referenceFormat=qualified").field("references"),
               Contains(R"("subject":":.team:a")"));
  }
  REQUIRE(rest.send("DELETE /subjects/:.team:b").code() == 200);
  CHECK(rest.send("GET /subjects/:.team:a/versions/1/referencedby").body() == "[]");
  CHECK(rest.send("GET /subjects/:.team:a/versions/1/referencedby?deleted=true").body() == "[2]");
}

TEST_CASE("a recursive deletion removes the modes of one context's subjects") {
  RestDriver rest;
  for (const std::string scope : {"a", ":.team:a"})
    REQUIRE(rest.send("PUT /mode/" + scope, R"({"mode":"READONLY"})").code() == 200);
  CHECK(rest.send("DELETE /mode/:.team:").code() == 40401);
  CHECK(rest.send("DELETE /mode/:.team:?recursive=true").code() == 200);
  CHECK(rest.send("GET /mode/:.team:a").code() == 40409);
  CHECK(rest.send("GET /mode/a").code() == 200);
  CHECK(rest.send("DELETE /mode?recursive=true").code() == 200);
  CHECK(rest.records().empty());
}

TEST_CASE("a parameter without an effect gets a warning") {
  RestDriver rest;
  const std::string body = with_schema(R"("int")");
  CHECK(warning_of(rest.send("POST /subjects/s/versions?normalise=true", body)) ==
        warning_about("normalise"));
  REQUIRE(rest.add("s", R"("long")").code() == 200);
  for (const std::string name :
       {"aliases", "ruleType", "resourceType", "associationType", "lifecycle", "format"})
    CHECK(warning_of(rest.send("GET /schemas?" + name + "=true")) == warning_about(name));
  CHECK(warning_of(rest.send("GET /schemas/ids/1?findTags=PII")) == warning_about("findTags"));
  CHECK(warning_of(rest.send("GET /schemas/ids/1?referenceFormat=x")) == warning_about("referenceFormat"));
  CHECK(warning_of(rest.send("GET /config?limit=1")) == warning_about("limit"));
  CHECK(warning_of(rest.send("GET /subjects?a%0D%0A%22b=1")) == warning_about("a???b"));
  CHECK_THAT(warning_of(rest.send("PUT /config", R"({"compatibilityLevel":"FULL"})")),
             Contains("compatibilityLevel"));

  CHECK(warning_of(rest.send("GET /schemas?aliases=False&ruleType=&latestOnly=true&format=default")).empty());
  CHECK(warning_of(rest.send("POST /subjects/s/versions?normalize=true&format=resolved", body)).empty());
  CHECK(warning_of(rest.send("GET /associations/resources/-/s?resourceType=topic&associationType=value"))
            .empty());
}

}  // namespace
}  // namespace wt::registry::test
