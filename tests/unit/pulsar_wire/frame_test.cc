// Pulsar's frames, byte by byte.

#include "sim/pulsar/wire/frame.h"
#include "sim/formats/crc32c.h"
#include "sim/formats/schema/protobuf.h"
#include "sim/pulsar/wire/commands_connect.h"
#include "sim/pulsar/wire/commands_lookup.h"
#include "sim/pulsar/wire/commands_publish.h"
#include "tests/catch.h"

namespace wt::pulsar {
namespace {

using Bytes = std::vector<std::uint8_t>;

Bytes bytes_of(const SliceList& slices) {
  const Slice whole = flatten(slices);
  return {whole.bytes().begin(), whole.bytes().end()};
}
// The frame without its total size, which must be right.
Slice frame_of(const SliceList& slices) {
  const Slice whole = flatten(slices);
  const std::uint32_t size = static_cast<std::uint32_t>(whole.data()[2]) << 8 | whole.data()[3];
  REQUIRE(size == whole.size() - 4);
  return whole.from(4);
}

TEST_CASE("a command is wrapped under its own number") {
  SliceList out;
  append_frame(out, CommandPing{});
  // total 9, command 5: field 1 = 18, field 18 = {} (its key takes two bytes)
  CHECK(bytes_of(out) == Bytes{0, 0, 0, 9, 0, 0, 0, 5, 0x08, 18, 0x92, 0x01, 0});
  out.clear();
  CommandConnected connected;
  connected.server_version = "x";
  connected.protocol_version = 19;
  append_frame(out, connected);
  CHECK(bytes_of(out) == Bytes{0, 0, 0, 13, 0, 0, 0, 9, 0x08, 3, 0x1A, 5, 0x0A, 1, 'x', 0x10, 19});
}

TEST_CASE("every command comes back from its frame") {
  for (const CommandInfo& info : all_commands()) {
    INFO(info.name);
    SliceList out;
    const schema::AnyMessage message(*info.table);
    append_frame(out, info.type, *info.table, message.object());
    const auto frame = parse_frame(frame_of(out));
    REQUIRE(frame.ok());
    CHECK(frame->type == static_cast<std::int32_t>(info.type));
    CHECK(frame->message.empty());
    schema::AnyMessage back(*info.table);
    CHECK(protobuf::decode_into(*info.table, back.object(), frame->command).ok());
    CHECK(schema::equal(*info.table, message.object(), back.object(), 0));
  }
}

TEST_CASE("a message travels behind its command, with and without a checksum") {
  formats::MessageMetadata metadata;
  metadata.producer_name = "p";
  const Slice entry = formats::make_pulsar_payload(metadata, Slice::copy_of("hello"));
  const std::uint32_t crc = formats::crc32c(entry.bytes());
  CommandSend send;
  send.producer_id = 7;
  SliceList out;
  append_message_frame(out, CommandType::send, CommandSend::kTable, &send, crc, entry);
  const auto frame = parse_frame(frame_of(out));
  REQUIRE(frame.ok());
  const auto message = parse_message(frame->message);
  REQUIRE(message.ok());
  CHECK(message->checksum == crc);
  CHECK(message->entry == entry);
  CHECK(message->payload.text() == "hello");

  const auto bare = parse_message(entry);
  REQUIRE(bare.ok());
  CHECK_FALSE(bare->checksum);
  CHECK(bare->payload.text() == "hello");
}

TEST_CASE("bytes that are no frame are refused") {
  const auto refused = [](Bytes bytes) { return !parse_frame(Slice::copy_of(bytes)).ok(); };
  CHECK(refused({}));
  CHECK(refused({0, 0, 0}));
  CHECK(refused({0, 0, 0, 9, 8, 18}));           // longer than what came
  CHECK(refused({0, 0, 0, 0}));                  // no type
  CHECK(refused({0, 0, 0, 4, 8, 18, 0x92, 1}));  // ends inside a field
  CHECK_FALSE(parse_message(Slice::copy_of(Bytes{0, 0, 1, 0, 1})).ok());
  CHECK_FALSE(parse_message({}).ok());
}

TEST_CASE("a number that nobody knows is a frame all the same") {
  const auto frame = parse_frame(Slice::copy_of(Bytes{0, 0, 0, 3, 8, 0xE7, 0x07}));
  REQUIRE(frame.ok());
  CHECK(frame->type == 999);
  CHECK(find_command(999) == nullptr);
}

}  // namespace
}  // namespace wt::pulsar
