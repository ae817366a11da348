// Protobuf's wire form over a table declared here: what random messages do not reach.
#include "sim/formats/schema/protobuf.h"

#include "tests/catch.h"

namespace wt::protobuf {
namespace {

using Bytes = std::vector<std::uint8_t>;

struct Inner {
  std::uint32_t a = 0;
  std::uint32_t b = 0;
  WT_HAS_TABLE;
};
struct Sample {
  std::int32_t number = 0;
  std::int32_t partition = -1;
  std::vector<std::int64_t> list;
  std::optional<Inner> inner;
  std::optional<std::string> text;
  WT_HAS_TABLE;
};
// clang-format off
WT_STRUCT(Inner, WT_FIELD(a).maybe(1), WT_FIELD(b).maybe(2));
WT_STRUCT(Sample,
    WT_FIELD(number).required(1),
    WT_FIELD(partition).maybe(2),
    WT_FIELD(list).maybe(3),
    WT_FIELD(inner).maybe(4),
    WT_FIELD(text).maybe(5));
// clang-format on

Bytes bytes_of(const Sample& sample) {
  const Slice slice = encode(sample);
  return {slice.bytes().begin(), slice.bytes().end()};
}
absl::StatusOr<Sample> read(Bytes bytes) {
  return decode<Sample>(Slice::copy_of(bytes));
}

TEST_CASE("required fields are always sent, others when they say something") {
  Sample sample;
  CHECK(bytes_of(sample) == Bytes{0x08, 0});
  sample.number = -1;  // ten bytes
  CHECK(bytes_of(sample) == Bytes{0x08, 0xFF, 0xFF, 0xFF, 0xFF, 0xFF, 0xFF, 0xFF, 0xFF, 0xFF, 1});
  sample.number = 300;
  sample.partition = 0;
  sample.text = "";
  CHECK(bytes_of(sample) == Bytes{0x08, 0xAC, 2, 0x10, 0, 0x2A, 0});
}

TEST_CASE("numbers may come packed or one by one, and nested messages in parts") {
  const auto sample = read({0x08, 1, 0x1A, 3, 5, 0x96, 1, 0x18, 7, 0x22, 2, 0x08, 1, 0x22, 2, 0x10, 2});
  REQUIRE(sample.ok());
  CHECK(sample->list == std::vector<std::int64_t>{5, 150, 7});
  REQUIRE(sample->inner);
  CHECK(sample->inner->a == 1);
  CHECK(sample->inner->b == 2);
}

TEST_CASE("fields that nobody knows are kept and written again") {
  const Bytes bytes = {0x08, 1, 0x50, 9, 0x5A, 2, 'h', 'i', 0x65, 1, 2, 3, 4, 0x69, 1, 2, 3, 4, 5, 6, 7, 8};
  const auto sample = read(bytes);
  REQUIRE(sample.ok());
  CHECK(sample->unknown_tags.size() == 4);
  CHECK(bytes_of(*sample) == bytes);
  // A known number in a form that does not fit is one of them.
  const auto odd = read({0x08, 1, 0x12, 1, 5});
  REQUIRE(odd.ok());
  CHECK(odd->partition == -1);
  CHECK(odd->unknown_tags.size() == 1);
}

TEST_CASE("broken bytes are refused by name") {
  const auto why = [](Bytes bytes) { return std::string(read(std::move(bytes)).status().message()); };
  CHECK(why({}) == "Sample.number: required, but missing");
  CHECK(why({0x08}) == "Sample.number: longer than its message");
  CHECK(why({0x08, 1, 0x2A, 5, 'x'}) == "Sample.text: longer than its message");
  CHECK(why({0x08, 1, 0x1A, 2, 5, 0x96, 1}) == "Sample.list: a packed number ends outside");
  CHECK(why({0x08, 1, 0x00}) == "Sample: no field begins here");
  CHECK(why({0x08, 1, 0x53}) == "Sample: unknown wire type");
  CHECK(why({0x08, 0xFF, 0xFF, 0xFF, 0xFF, 0xFF, 0xFF, 0xFF, 0xFF, 0xFF, 0xFF, 1}) ==
        "Sample.number: longer than its message");
}

}  // namespace
}  // namespace wt::protobuf
