// Random schemas with random values. A value survives encoding and decoding, and damaged data gives JSON or
// a reason.
#include <array>
#include <string>
#include <vector>

#include "sim/formats/text/calendar.h"
#include "sim/kernel/random.h"
#include "sim/registry/formats.h"
#include "sim/registry/values/scalars.h"
#include "tests/catch.h"
#include "tests/property/seeds.h"

namespace wt::registry {
namespace {

// A type in the notation of its format, with a value in the JSON that decoding gives.
struct Sample {
  std::string type;
  std::string json;
};

class Samples {
 public:
  explicit Samples(std::uint64_t seed) : random_(seed) {}

  Sample avro(int depth) {
    const std::uint64_t kind = random_.below(depth == 0 ? 9 : 14);
    if (kind < 9) return avro_scalar(kind);
    const std::string name = new_name();
    const Sample inner = avro(depth - 1);
    if (kind == 9)
      return {R"({"type":"array","items":)" + inner.type + "}", "[" + repeated(inner.json) + "]"};
    if (kind == 10)
      return {R"({"type":"map","values":)" + inner.type + "}", "{" + text() + ":" + inner.json + "}"};
    const Sample other = avro(depth - 1);
    const std::string optional = other.type == R"("null")" ? other.type : R"(["null",)" + other.type + "]";
    return {R"({"type":"record","name":")" + name + R"(","fields":[{"name":"a","type":)" + inner.type +
                R"(},{"name":"b","type":)" + optional + "}]}",
            R"({"a":)" + inner.json + R"(,"b":)" + (kind == 11 ? "null" : other.json) + "}"};
  }

  // The type is the name of a message. Its declaration comes before those that were in `file`.
  Sample message(int depth, std::string& file) {
    std::string fields;
    std::string members;
    std::int64_t number = 0;
    for (std::uint64_t count = random_.below(6); count > 0; --count) {
      number += random_.between(1, 3000);
      const Sample inner = depth > 0 && random_.below(3) == 0 ? message(depth - 1, file) : protobuf_scalar();
      const std::string name = new_name();
      const std::array<Sample, 4> forms = {
          {{"optional " + inner.type, inner.json},
           {"repeated " + inner.type, "[" + repeated(inner.json) + "]"},
           {"map<sint64, " + inner.type + ">", R"({"-7":)" + inner.json + "}"},
           inner}};
      const Sample& form = forms.at(random_.below(forms.size()));
      fields += form.type + " " + name + " = " + std::to_string(number) + "; ";
      members += (members.empty() ? "" : ",") + quote_json(name) + ":" + form.json;
    }
    const std::string name = new_name();
    file.insert(0, "message " + name + " { " + fields + "} ");
    return {name, "{" + members + "}"};
  }

  std::string damaged(std::string data) {
    const auto at = static_cast<std::size_t>(random_.below(data.size() + 1));
    const std::uint64_t removed = random_.below(3);
    return data.replace(at, static_cast<std::size_t>(removed), bytes());
  }

 private:
  std::string new_name() { return "n" + std::to_string(++names_); }

  // All magnitudes are equally likely.
  std::int64_t integer(int bits) {
    const auto whole = static_cast<std::int64_t>(random_.next());
    return whole >> random_.between(64 - bits, 63);
  }
  std::string bytes() {
    const std::uint64_t bits = random_.next();
    return little_endian_bytes(bits, static_cast<std::size_t>(random_.below(6)));
  }
  std::string text() {
    constexpr std::array<std::string_view, 6> kParts = {"a",  "\"",       "\\",
                                                        "\n", "\xC3\xAB", "\xF0\x9F\x8C\x8A"};
    std::string made;
    for (std::uint64_t count = random_.below(5); count > 0; --count)
      made += kParts.at(random_.below(kParts.size()));
    return quote_json(made);
  }
  std::string repeated(const std::string& json) {
    std::string items;
    for (std::uint64_t count = random_.below(4); count > 0; --count)
      items += (items.empty() ? "" : ",") + json;
    return items;
  }
  std::string instant() {
    return quote_json(moment_text(moment_of_ticks(integer(46), 3), TimeForm::instant, 3));
  }

  Sample avro_scalar(std::uint64_t kind) {
    switch (kind) {
      case 0:
        return {R"("null")", "null"};
      case 1:
        return {R"("int")", std::to_string(integer(32))};
      case 2:
        return {R"("long")", std::to_string(integer(64))};
      case 3:
        return {R"("float")", floating_json(random_.next(), 4)};
      case 4:
        return {R"("double")", floating_json(random_.next(), 8)};
      case 5:
        return {R"("string")", text()};
      case 6:
        return {R"({"type":"fixed","size":3,"name":")" + new_name() + "\"}",
                base64_json(little_endian_bytes(random_.next(), 3))};
      case 7:
        return {R"({"type":"long","logicalType":"timestamp-millis"})", instant()};
      default:
        return {R"({"type":"bytes","logicalType":"decimal","precision":30,"scale":2})",
                quote_json(std::to_string(integer(64)) + ".05")};
    }
  }

  Sample protobuf_scalar() {
    constexpr std::array<const char*, 3> kSigned = {"int", "sint", "sfixed"};
    const std::string prefix = kSigned.at(random_.below(kSigned.size()));
    switch (random_.below(8)) {
      case 0:
        return {prefix + "32", std::to_string(integer(32))};
      case 1:
        return {prefix + "64", std::to_string(integer(64))};
      case 2:
        return {"uint64", std::to_string(static_cast<std::uint64_t>(integer(64)))};
      case 3:
        return {"fixed32", std::to_string(static_cast<std::uint32_t>(integer(32)))};
      case 4:
        return {"float", floating_json(random_.next(), 4)};
      case 5:
        return {"google.protobuf.DoubleValue", floating_json(random_.next(), 8)};
      case 6:
        return {"string", text()};
      default:
        return {"bytes", base64_json(bytes())};
    }
  }

  RandomStream random_;
  int names_ = 0;
};

void check_sample(SchemaType type, const std::string& schema, const std::string& json, Samples& samples) {
  INFO(schema << "\n" << json);
  const CodecPtr codec = make_codec(parse_schema(type, schema, {}).value());
  const StatusOr<std::string> data = codec->encode(parse_value(json).value(), "");
  REQUIRE(message_of(data.status()).empty());
  REQUIRE(codec->decode(*data).value().json == json);
  for (int round = 0; round < 10; ++round) {
    const StatusOr<DecodedValue> other = codec->decode(samples.damaged(*data));
    REQUIRE((other.ok() ? parse_value(other->json).ok() : message_of(other.status()).ends_with('.')));
  }
}

TEST_CASE("a value survives encoding and decoding in each format") {
  for (const std::uint64_t seed : wt::test::drawn_seeds(300)) {
    INFO("seed " << seed);
    Samples samples(seed);
    const Sample avro = samples.avro(4);
    check_sample(SchemaType::avro, avro.type, avro.json, samples);
    check_sample(SchemaType::json, "{}", avro.json, samples);
    std::string file;
    const Sample message = samples.message(3, file);
    check_sample(SchemaType::protobuf, R"(syntax = "proto3"; )" + file, message.json, samples);
  }
}

}  // namespace
}  // namespace wt::registry
