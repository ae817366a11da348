// When a request's schema is one that a subject has, and which checks a new one gets. The right values follow
// from the source of Confluent Schema Registry 8.3.1.
#include <string>

#include "tests/catch.h"
#include "tests/unit/registry/rest_driver.h"

namespace wt::registry::test {
namespace {

const std::string kInt = R"("int")";
const std::string kLong = R"("long")";
const std::string kOwned = R"(,"metadata":{"properties":{"owner":"shop"}})";
const std::string kBadDefault = avro_record(R"({"name":"note","type":"string","default":null})");

Reply look_up(RestDriver& rest, const std::string& schema, const std::string& more = "") {
  return rest.send("POST /subjects/s", with_schema(schema, more));
}

std::string numbered(int version) {
  return R"({"properties":{"confluent:version":")" + std::to_string(version) + "\"}}";
}

TEST_CASE("a look-up is repeated with the metadata that a registration would get") {
  RestDriver rest;
  REQUIRE(rest.add("s", kInt, kOwned).version() == 1);
  REQUIRE(rest.add("s", kLong).version() == 2);
  CHECK(look_up(rest, kInt).version() == 1);
  CHECK(look_up(rest, kLong).version() == 2);
  CHECK(look_up(rest, kInt, R"(,"metadata":{"properties":{"owner":"bank"}})").code() == 40403);

  REQUIRE(rest.send("PUT /config", R"({"defaultMetadata":{"properties":{"team":"a"}}})").code() == 200);
  CHECK(look_up(rest, kLong).code() == 40403);
  CHECK(rest.add("s", kLong, kOwned).version() == 3);
  CHECK(rest.add("s", kLong, kOwned).version() == 3);
  CHECK(look_up(rest, kLong).version() == 3);
}

TEST_CASE("the version -1 matches only the latest version, and numbers the metadata") {
  RestDriver rest;
  REQUIRE(rest.send("PUT /config", R"({"compatibility":"NONE"})").code() == 200);
  REQUIRE(rest.add("s", kInt).version() == 1);
  REQUIRE(rest.add("s", kLong).version() == 2);
  CHECK(rest.add("s", kLong, R"(,"version":-1)").version() == 2);
  const Reply third = rest.add("s", kInt, R"(,"version":-1)");
  CHECK(third.version() == 3);
  CHECK(third.field("metadata") == numbered(3));
  CHECK(rest.add("s", kInt, R"(,"version":-1)").body() == third.body());
  CHECK(rest.add("s", R"("string")").field("metadata") == numbered(4));

  REQUIRE(rest.restart());
  CHECK(look_up(rest, R"("string")").version() == 4);
  CHECK(rest.add("s", R"("string")").version() == 4);
  CHECK(look_up(rest, kInt).version() == 1);
  CHECK(look_up(rest, kInt, R"(,"metadata":)" + numbered(3)).version() == 3);
  CHECK(look_up(rest, kLong, R"(,"metadata":)" + numbered(2)).version() == 2);
  CHECK(look_up(rest, kLong, R"(,"metadata":)" + numbered(3)).code() == 40403);
}

TEST_CASE("a registration may name only the next version") {
  RestDriver rest;
  CHECK(rest.add("s", kInt, R"(,"version":2)").code() == 42201);
  CHECK(rest.add("s", kInt, R"(,"version":1)").field("metadata") == numbered(1));
  CHECK(rest.add("s", kInt, R"(,"version":1)").code() == 42201);
  CHECK(rest.add("s", kInt, R"(,"version":2)").field("metadata") == numbered(2));
}

TEST_CASE("Avro schemas differ in a default that normalization would drop") {
  const auto with = [](const std::string& value) {
    return avro_record(R"({"name":"a","type":["null","int"],"default":)" + value + "}");
  };
  RestDriver rest;
  CHECK(rest.add("s", with("1")).version() == 1);
  CHECK(look_up(rest, with("2")).code() == 40403);
  CHECK(rest.add("s", with("2")).version() == 2);
}

TEST_CASE("an equivalent schema is not found once its version is deleted") {
  const std::string z_first = R"({"type":"int","z":1,"y":2})";
  const std::string y_first = R"({"type":"int","y":2,"z":1})";
  RestDriver rest;
  REQUIRE(rest.add("s", z_first).version() == 1);
  REQUIRE(rest.add("s", kLong).version() == 2);
  CHECK(look_up(rest, y_first).version() == 1);
  REQUIRE(rest.send("DELETE /subjects/s/versions/1").code() == 200);
  CHECK(look_up(rest, y_first).code() == 40403);
  CHECK(rest.send("POST /subjects/s?deleted=true", with_schema(y_first)).version() == 1);
  REQUIRE(rest.send("DELETE /subjects/s/versions/1?permanent=true").code() == 200);
  CHECK(rest.send("POST /subjects/s?deleted=true", with_schema(y_first)).code() == 40403);
}

TEST_CASE("an import and a look-up take an Avro schema that would be invalid as a new one") {
  RestDriver rest;
  REQUIRE(rest.add("s", avro_record("")).code() == 200);
  CHECK(rest.add("s", kBadDefault).code() == 42201);
  CHECK(rest.add("s", avro_record(R"({"name":"größe","type":"int","default":0})")).code() == 42201);
  CHECK(look_up(rest, kBadDefault).code() == 40403);
  REQUIRE(rest.send("PUT /mode?force=true", R"({"mode":"IMPORT"})").code() == 200);
  CHECK(rest.add("s", kBadDefault, R"(,"id":100,"version":2)").id() == 100);
  REQUIRE(rest.send("DELETE /mode").code() == 200);
  REQUIRE(rest.restart());
  CHECK(look_up(rest, kBadDefault).id() == 100);
  CHECK(rest.add("s", kBadDefault).id() == 100);
  CHECK(rest.add("other", kBadDefault).code() == 42201);
  CHECK(rest.add("s", avro_record(R"({"name":"note","type":"string"})")).version() == 3);
}

TEST_CASE("the setting validateNewSchemas is stored and inherited") {
  RestDriver rest;
  const Reply set = rest.send("PUT /config", R"({"validateNewSchemas":false})");
  CHECK(set.field("validateNewSchemas") == "false");
  CHECK(set.response.headers.empty());
  REQUIRE(rest.send("PUT /config/strict", R"({"validateNewSchemas":true})").code() == 200);
  REQUIRE(rest.restart());
  CHECK(rest.send("GET /config").field("validateNewSchemas") == "false");
  CHECK(rest.add("s", kBadDefault).code() == 200);
  CHECK(rest.add("strict", kBadDefault).code() == 42201);
  CHECK(rest.send("POST /compatibility/subjects/s/versions", with_schema(kBadDefault)).code() == 200);
  CHECK(rest.send("POST /compatibility/subjects/strict/versions", with_schema(kBadDefault)).code() == 42201);
}

}  // namespace
}  // namespace wt::registry::test
