// The JSON forms, the errors and the limits of the three formats of the registry.
#include <string>
#include <vector>

#include "absl/strings/escaping.h"
#include "sim/registry/formats.h"
#include "tests/catch.h"
#include "tests/hex.h"

namespace wt::registry {
namespace {

using Catch::Contains;

// Data is in hex, and an error stands in the place of a result.
class HexCodec {
 public:
  HexCodec(SchemaType type, const std::string& text, const std::vector<ResolvedReference>& references = {})
      : codec_(make_codec(parse_schema(type, text, references).value())) {}

  std::string decode(const std::string& hex) const {
    const StatusOr<DecodedValue> value = codec_->decode(wt::test::bytes_of_hex(hex));
    return value.ok() ? value->json : std::string(message_of(value.status()));
  }
  std::string encode(const std::string& json, const std::string& message = "") const {
    const StatusOr<std::string> data = codec_->encode(parse_json(json).value(), message);
    return data.ok() ? absl::BytesToHexString(*data) : std::string(message_of(data.status()));
  }
  void check_both_ways(const std::string& hex, const std::string& json) const {
    CHECK(decode(hex) == json);
    CHECK(encode(json) == hex);
  }

 private:
  CodecPtr codec_;
};

HexCodec avro_of(const std::string& text) {
  return {SchemaType::avro, text};
}

HexCodec logical(const std::string& type, const std::string& name, const std::string& more = "") {
  return avro_of(R"({"type":")" + type + R"(","logicalType":")" + name + "\"" + more + "}");
}

HexCodec proto3_of(const std::string& text) {
  return {SchemaType::protobuf, R"(syntax = "proto3"; package shop; )" + text};
}

std::string times(int count, const std::string& text) {
  std::string all;
  for (int i = 0; i < count; ++i) all += text;
  return all;
}

TEST_CASE("Avro's numbers are exact in JSON") {
  avro_of(R"("long")").check_both_ways("ffffffffffffffffff01", "-9223372036854775808");
  avro_of(R"("float")").check_both_ways("cdcccc3d", "0.1");
  avro_of(R"("float")").check_both_ways("01000000", "1e-45");
  avro_of(R"("float")").check_both_ways("0000c07f", R"("NaN")");
  avro_of(R"("double")").check_both_ways("0000000000000080", "-0.0");
  avro_of(R"("double")").check_both_ways("000000000000f0ff", R"("-Infinity")");
  CHECK(avro_of(R"("float")").encode("1e-60") == "00000000");
  CHECK(avro_of(R"("float")").encode("1e39") == "At $, 1e39 is not of the type float.");
  CHECK(avro_of(R"("int")").encode("2147483648") == "At $, 2147483648 is not of the type int.");
  CHECK(avro_of(R"("int")").decode("8080808010") == "At $, 2147483648 is not an int.");
}

TEST_CASE("Avro's times and decimals are text") {
  logical("int", "date").check_both_ways("01", R"("1969-12-31")");
  logical("int", "time-millis").check_both_ways("d20f", R"("00:00:01.001")");
  logical("int", "time-millis").check_both_ways("01", "-1");
  logical("long", "timestamp-micros").check_both_ways("01", R"("1969-12-31T23:59:59.999999Z")");
  logical("long", "local-timestamp-nanos")
      .check_both_ways("ffffffffffffffffff01", R"("1677-09-21T00:12:43.145224192")");
  logical("long", "date").check_both_ways("02", "1");
  const HexCodec millis = logical("long", "timestamp-millis");
  CHECK(millis.encode(R"("1970-01-01T01:00:00.5+01:00")") == millis.encode("500"));
  for (const char* wrong : {"2023-02-29T00:00:00Z", "2024-13-01T00:00:00Z", "2024-01-01T24:00:00Z",
                            "2024-01-01T00:00:00", "2024-01-01T00:00:00.0001Z", "0000-12-31T00:00:00Z"})
    CHECK_THAT(millis.encode(quote_json(wrong)), Contains("is not of the type timestamp-millis"));

  const HexCodec price = logical("fixed", "decimal", R"(,"name":"P","size":3,"precision":5,"scale":2)");
  price.check_both_ways("0007c6", R"("19.90")");
  price.check_both_ways("ffff80", R"("-1.28")");
  price.check_both_ways("000000", R"("0.00")");
  CHECK(price.encode("19.9") == "0007c6");
  CHECK_THAT(price.encode("0.001"), Contains("the precision 5 and the scale 2"));
  CHECK_THAT(price.encode("1e999999999"), Contains("the precision 5 and the scale 2"));
  CHECK_THAT(logical("bytes", "decimal", R"(,"precision":9)").decode(times(129, "01")),
             Contains("128 bytes"));
}

TEST_CASE("an Avro record takes defaults, and an error names its field") {
  const HexCodec order = avro_of(R"({"type":"record","name":"Order","fields":[
      {"name":"items","type":{"type":"array","items":{"type":"enum","name":"E","symbols":["A","B"]}}},
      {"name":"tag","type":"bytes","default":"\u00ff"}, {"name":"note","type":["null","string"],"default":null}]})");
  order.check_both_ways("0402000002ff020261", R"({"items":["B","A"],"tag":"/w==","note":"a"})");
  CHECK(order.encode(R"({"items":[]})") == "0002ff00");
  CHECK(order.decode("0102020200000000") == R"({"items":["B","A"],"tag":"","note":null})");
  CHECK(order.encode("{}") == R"(At $, the field "items" is missing and has no default.)");
  CHECK(order.encode(R"({"items":[],"nose":1})") == R"(At $, the record Order has no field "nose".)");
  CHECK(order.encode(R"({"items":["A","C"]})") == R"(At $.items[1], "C" is not a symbol of the enum E.)");
  CHECK(order.decode("0204") == "At $.items[0], the enum has no symbol with the index 2.");
  CHECK(order.decode("0001") == "At $.tag, the data ends early or is malformed.");
  CHECK(order.decode("000004") == "At $.note, the union has no branch with the index 2.");
  CHECK(order.decode("00000202ff") == "At $.note, the string is not UTF-8.");
  CHECK(order.decode("0000000000") == "At $, the value ends 2 bytes before the data.");
}

TEST_CASE("an Avro union takes the branch that keeps the value, or the one that is named") {
  const HexCodec any = avro_of(R"(["bytes","float","double","long","string"])");
  any.check_both_ways("0602", "1");
  any.check_both_ways("04000000000000f03f", "1.0");
  any.check_both_ways("080861626364", R"("abcd")");
  CHECK(any.encode(R"({"bytes":"/w=="})") == "0002ff");
  CHECK(any.encode(R"({"long":"a"})") == R"(At $, "a" is not of the type long.)");
  CHECK_THAT(any.encode("true"), Contains("true is not of the type union [bytes, float"));
}

TEST_CASE("an Avro union names its branch where the bare value would take another") {
  const HexCodec events = avro_of(R"([{"type":"record","name":"Paid","fields":[{"name":"id","type":"int"}]},
      {"type":"record","name":"shop.Cancelled","fields":[{"name":"id","type":"int"}]},
      {"type":"record","name":"Sent","fields":[{"name":"to","type":"int"}]}])");
  events.check_both_ways("000e", R"({"id":7})");
  events.check_both_ways("020e", R"({"shop.Cancelled":{"id":7}})");
  events.check_both_ways("040e", R"({"to":7})");
  const HexCodec mixed = avro_of(R"(["int","long","float","double","string","bytes",
      {"type":"enum","name":"E","symbols":["A"]},{"type":"map","values":"long"}])");
  mixed.check_both_ways("0202", R"({"long":1})");
  mixed.check_both_ways("028080808010", "2147483648");
  mixed.check_both_ways("04cdcccc3d", R"({"float":0.1})");
  mixed.check_both_ways("06000000000000f87f", R"({"double":"NaN"})");
  mixed.check_both_ways("0a02ff", R"({"bytes":"/w=="})");
  mixed.check_both_ways("0c00", R"({"E":"A"})");
  mixed.check_both_ways("0e02086c6f6e670200", R"({"map":{"long":1}})");
  avro_of(R"(["null",{"type":"map","values":"null"}])")
      .check_both_ways("0202086e756c6c00", R"({"map":{"null":null}})");
}

TEST_CASE("types come from references") {
  const SchemaPtr id = parse_schema(SchemaType::avro, R"({"type":"fixed","name":"Id","size":1})", {}).value();
  HexCodec(SchemaType::avro, R"({"type":"map","values":"Id"})", {{"Id", id}})
      .check_both_ways("0202610000", R"({"a":"AA=="})");
  const SchemaPtr state = parse_schema(SchemaType::protobuf, "enum State { OPEN = 1; }", {}).value();
  HexCodec(SchemaType::protobuf, R"(import "s"; message M { optional State state = 1; })", {{"s", state}})
      .check_both_ways("000801", R"({"state":"OPEN"})");
  const SchemaPtr text = parse_schema(SchemaType::json, R"({"type":"string"})", {}).value();
  CHECK_THAT(HexCodec(SchemaType::json, R"({"items":{"$ref":"t"}})", {{"t", text}}).encode("[1]"),
             Contains("At $[0], 1 is not valid"));
}

TEST_CASE("a few bytes cannot cause unbounded work") {
  const HexCodec nulls = avro_of(R"({"type":"array","items":"null"})");
  nulls.check_both_ways("0400", "[null,null]");
  CHECK_THAT(nulls.decode("feffffffffffffffff01"), Contains("exceeds its limit of 75776 bytes"));
  CHECK_THAT(nulls.decode("ffffffffffffffffff0100"), Contains("exceeds its limit"));
  const HexCodec endless = avro_of(R"({"type":"record","name":"R","fields":[{"name":"r","type":"R"}]})");
  CHECK(endless.decode("") == "The value is nested more than 100 levels deep.");

  const HexCodec chain =
      avro_of(R"({"type":"record","name":"R","fields":[{"name":"r","type":["null","R"]}]})");
  chain.check_both_ways(times(99, "02") + "00", times(100, R"({"r":)") + "null" + times(100, "}"));
  CHECK_THAT(chain.decode(times(100, "02") + "00"), Contains("100 levels"));
  CHECK_THAT(chain.encode(times(101, R"({"r":)") + "null" + times(101, "}")), Contains("100 levels"));
  CHECK_THAT(proto3_of("message M { M m = 1; }").decode("00" + times(5000, "0b") + times(5000, "0c")),
             Contains("100 levels"));
  CHECK_THAT(HexCodec(SchemaType::json, "{}").decode(times(200, "5b")), Contains("levels"));
  CHECK_THAT(HexCodec(SchemaType::json, R"({"allOf":[{"$ref":"#"}]})").encode("1"),
             Contains("400 subschemas"));

  // Both branches fail only at the bottom, so each level doubles the attempts.
  const HexCodec twins = avro_of(R"({"type":"record","name":"R","fields":[{"name":"r","type":["R",
      {"type":"record","name":"S","fields":[{"name":"r","type":["R","S"]}]}]}]})");
  CHECK_THAT(twins.encode(times(60, R"({"r":)") + "1" + times(60, "}")), Contains("exceeds its limit"));
}

TEST_CASE("Protobuf's fields have their declared names, and those without presence are always there") {
  const HexCodec order = proto3_of(R"(message Order { uint64 order_id = 1; repeated sint32 steps = 2;
      optional string note = 3; oneof pay { bool cash = 4; Order earlier = 5; } map<int32, bytes> tags = 6; })");
  order.check_both_ways("00", R"({"order_id":0,"steps":[],"tags":{}})");
  order.check_both_ways(
      "0008ffffffffffffffffff01120201041a002000320508011201ff",
      R"({"order_id":18446744073709551615,"steps":[-1,2],"note":"","cash":false,"tags":{"1":"/w=="}})");
  order.check_both_ways("003801", R"({"order_id":0,"steps":[],"tags":{},"@unknown":"OAE="})");
  CHECK(order.encode(R"({"orderId":"7","note":null})") == "000807");
  // The last member of a oneof counts, the parts of a message are merged, and numbers need not be packed.
  CHECK(order.decode("0020012a0208072a021001") ==
        R"({"order_id":0,"steps":[],"earlier":{"order_id":7,"steps":[-1],"tags":{}},"tags":{}})");
  CHECK(order.encode(R"({"order_id":-1})") == "At $.order_id, -1 is not of the type uint64.");
  CHECK(order.encode(R"({"total":1})") == R"(At $, the message has no field "total".)");
  CHECK_THAT(order.encode(R"({"cash":true,"earlier":{}})"), Contains("are in one oneof"));
  CHECK_THAT(order.encode(R"({"order_id":1,"orderId":2})"), Contains("both of its names"));
  CHECK_THAT(order.encode(R"({"@unknown":"OA=="})"), Contains("encoded fields"));
  CHECK(order.decode("002a0108") == "At $.earlier, the data ends early or is malformed.");
  CHECK(order.decode("00120180") == "At $.steps, the packed numbers end early or are malformed.");
}

TEST_CASE("indexes choose the Protobuf message, and proto2 has groups and required fields") {
  const HexCodec file(SchemaType::protobuf, R"(package shop; message A {} message B { message C {
      required int32 id = 1; repeated group Line = 2 { repeated bool on = 3; } } })");
  CHECK(file.decode("040200080113180114") == R"({"id":1,"line":[{"on":[true]}]})");
  CHECK(file.encode(R"({"id":1,"line":[{"on":[true]}]})", "B.C") == "040200080113180114");
  CHECK(file.encode("{}", "shop.B") == "0202");
  CHECK(file.encode("{}", "B.C") == R"(At $, the required field "id" is missing.)");
  CHECK(file.encode("{}", "D") == R"(The schema has no message "D".)");
  for (const char* wrong : {"", "0204", "01", "04", "feffffffffffffffff01"})
    CHECK(file.decode(wrong) == "The message indexes name no message of the schema.");
}

TEST_CASE("Protobuf's well-known types need no reference") {
  const HexCodec known =
      proto3_of(R"(message M { google.protobuf.Timestamp at = 1; google.protobuf.Duration took = 2;
      google.protobuf.Int32Value count = 3; google.protobuf.Value any = 4; google.protobuf.Api api = 5; })");
  known.check_both_ways("000a05080110e807", R"({"at":"1970-01-01T00:00:01.000001Z"})");
  known.check_both_ways("00120b1080b6ca91feffffffff01", R"({"took":"-0.500s"})");
  known.check_both_ways("000a0b10ffffffffffffffffff01", R"({"at":{"seconds":0,"nanos":-1}})");
  known.check_both_ways("001a0022020800", R"({"count":0,"any":null})");
  known.check_both_ways("00220f2a0d0a0b0a0161120632040a022001", R"({"any":{"a":[true]}})");
  known.check_both_ways("002a020801", R"({"api":{"@unknown":"CAE="}})");
}

TEST_CASE("Protobuf is written from every form of its JSON mapping") {
  const HexCodec order = proto3_of(R"(message M { float sum = 1; google.protobuf.Any detail = 2;
      google.protobuf.FieldMask mask = 3; google.type.DayOfWeek day = 4; optional google.protobuf.NullValue none = 5;
      google.type.Interval when = 6; } message N { string text = 1; })");
  CHECK(order.encode(R"({"sum":"1.5"})") == "000d0000c03f");
  CHECK(order.encode(R"({"detail":{"@type":"/shop.N","text":"a"}})") == "00120e0a072f73686f702e4e12030a0161");
  CHECK(order.encode(R"({"detail":{"@type":"/shop.N"}})") == "0012090a072f73686f702e4e");
  CHECK(order.encode(R"({"detail":{"@type":"/google.protobuf.Duration","value":"1s"}})") ==
        order.encode(R"({"detail":{"type_url":"/google.protobuf.Duration","value":"CAE="}})"));
  CHECK_THAT(order.encode(R"({"detail":{"@type":"/shop.O"}})"), Contains("a message that the schema knows"));
  CHECK(order.encode(R"({"mask":"aB,c"})") == "001a080a03615f620a0163");
  CHECK(order.encode(R"({"day":"2","none":null})") == "0020022800");
  order.check_both_ways("00200132020a00",
                        R"({"sum":0.0,"day":"MONDAY","when":{"start_time":"1970-01-01T00:00:00Z"}})");
}

TEST_CASE("JSON is validated when it is encoded, and shown in any case") {
  const HexCodec order(SchemaType::json, R"({"properties":{"total":{"minimum":0.5}},"required":["total"]})");
  order.check_both_ways(absl::BytesToHexString(R"({"total":19.90})"), R"({"total":19.90})");
  CHECK(order.decode(absl::BytesToHexString("{ }")) == "{}");
  CHECK_THAT(order.decode("7b"), Contains("not valid JSON"));
  CHECK(order.encode("{}") == R"(At $, the required property "total" is missing.)");
  CHECK(order.encode(R"({"total":0.4})") == R"(At $.total, 0.4 is not valid by the keyword "minimum": 0.5.)");
  CHECK_THAT(HexCodec(SchemaType::json, R"x({"not":{"pattern":"(?=a)"}})x").encode(R"("a")"),
             Contains("RE2 cannot match"));
}

}  // namespace
}  // namespace wt::registry
