// The JSON of Pulsar's schemas.
#include <string>
#include <vector>

#include "absl/strings/escaping.h"
#include "sim/pulsar/schemas/key_value.h"
#include "sim/pulsar/schemas/types.h"
#include "sim/pulsar/schemas/values.h"
#include "sim/registry/protobuf/protobuf.h"
#include "sim/registry/protobuf/wire.h"
#include "tests/catch.h"
#include "tests/hex.h"

namespace wt::pulsar {
namespace {

using Catch::Contains;

// An error stands in the place of the JSON.
std::string decoded(const DecodeValue& decode, const std::string& hex) {
  const StatusOr<std::string> json = decode(wt::test::bytes_of_hex(hex));
  return json.ok() ? *json : std::string(message_of(json.status()));
}

DecodeValue decoder_of(const std::string& type, const std::string& definition = "",
                       const std::vector<KeyValue>& properties = {}) {
  Schema schema = make_schema(type, definition).value();
  schema.properties = properties;
  return decoders_of(schema).value;
}

TEST_CASE("Pulsar's primitive types are decoded") {
  const std::vector<std::array<std::string, 3>> rows = {
      {"STRING", "5a6fc3ab", "\"Zo\xC3\xAB\""},
      {"STRING", "ff", "At $, the string is not UTF-8."},
      {"BOOLEAN", "01", "true"},
      {"INT8", "80", "-128"},
      {"INT16", "0102", "258"},
      {"INT32", "fffffffe", "-2"},
      {"INT32", "00", "The data has 1 bytes, and a value of the type INT32 has 4."},
      {"INT64", "7fffffffffffffff", "9223372036854775807"},
      {"FLOAT", "bdcccccd", "-0.1"},
      {"DOUBLE", "3ff8000000000000", "1.5"},
      {"DATE", "00000000000003e9", R"("1970-01-01T00:00:01.001Z")"},
      {"TIME", "00000000000003e8", R"("1970-01-01T00:00:01Z")"},
      {"TIMESTAMP", "ffffffffffffffff", R"("1969-12-31T23:59:59.999Z")"},
      {"INSTANT", "000000000000000100000002", R"("1970-01-01T00:00:01.000000002Z")"},
      {"LOCAL_DATE", "0000000000004d46", R"("2024-02-29")"},
      {"LOCAL_DATE", "7fffffffffffffff", "The time is out of range."},
      {"LOCAL_TIME", "000000003b9aca00", R"("00:00:01")"},
      {"LOCAL_DATE_TIME", "0000000000004d46000000003b9aca00", R"("2024-02-29T00:00:01")"},
  };
  for (const auto& [type, hex, json] : rows) CHECK(decoded(decoder_of(type), hex) == json);
  CHECK_FALSE(decoder_of("BYTES"));
  CHECK_THAT(decoded(decoder_of("STRING", "", {{"__charset", "UTF-16"}}), "0061"), Contains("UTF-16"));
}

TEST_CASE("Pulsar's structured types are decoded") {
  const std::string record = R"({"type":"record","name":"R","fields":[{"name":"id","type":"int"}]})";
  CHECK(decoded(decoder_of("AVRO", record), "0e") == R"({"id":7})");
  CHECK(decoded(decoder_of("JSON", record), absl::BytesToHexString("{\n \"id\": 7\n}")) == R"({"id":7})");
  CHECK_THAT(decoded(decoder_of("PROTOBUF", record), "0807"), Contains("__PARSING_INFO__"));
  const std::string listed = R"([{"number":1,"name":"id","type":"SINT32","label":"LABEL_OPTIONAL"},
                                 {"number":2,"name":"parts","type":"MESSAGE","label":"LABEL_REPEATED"}])";
  CHECK(decoded(decoder_of("PROTOBUF", record, {{"__PARSING_INFO__", listed}}), "080e12020801") ==
        R"({"id":7,"parts":["CAE="]})");

  const registry::SchemaPtr file =
      registry::parse_protobuf("package p; message A {} message B { optional A a = 1; }", {}).value();
  std::string descriptor;
  REQUIRE(absl::Base64Unescape(file->formatted_text("serialized").value(), &descriptor));
  registry::proto::WireWriter set;
  set.text(1, descriptor);
  const std::string native = R"({"rootFileDescriptorName":"default","rootMessageTypeName":"p.B",)"
                             R"("fileDescriptorSet":")" +
                             absl::Base64Escape(std::string(set.bytes().begin(), set.bytes().end())) + "\"}";
  CHECK(decoded(decoder_of("PROTOBUF_NATIVE", native), "0a00") == R"({"a":{}})");
}

TEST_CASE("a KEY_VALUE schema gives a pair, or a key and a value of their own") {
  Schema schema = make_schema("KEY_VALUE", "").value();
  schema.schema_data = key_value_from_json(R"({"key":"","value":""})").value();
  schema.properties = {{"key.schema.type", "INT8"}};
  const MessageDecoders pair = decoders_of(schema);
  CHECK_FALSE(pair.key);
  CHECK(decoded(pair.value, "000000010700000001ff") == R"({"key":7,"value":"/w=="})");
  CHECK(decoded(pair.value, "ffffffffffffffff") == R"({"key":null,"value":null})");
  CHECK(decoded(pair.value, "0000000107fffffffe") == "In the value of the pair: The data ends early.");
  CHECK(decoded(pair.value, "ffffffffffffffff00") == "The pair ends before the data.");

  schema.properties = {
      {"key.schema.type", "INT8"}, {"value.schema.type", "STRING"}, {"kv.encoding.type", "SEPARATED"}};
  CHECK(decoded(decoders_of(schema).key, "07") == "7");
  CHECK(decoded(decoders_of(schema).value, "61") == R"("a")");
}

}  // namespace
}  // namespace wt::pulsar
