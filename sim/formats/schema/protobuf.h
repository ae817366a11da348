// Protobuf's binary form over field tables (schema/schema.h): measure, encode, decode.
//
// A table for Protobuf numbers its fields with required() and maybe(). A required field is always written,
// and a message without it is refused; any other is written when it differs from the default-constructed
// struct. Nested messages that appear twice are merged, numbers may come packed or one by one.
//
// Fields that a table does not know are kept in the order in which they came and written behind the known
// ones: UnknownTag::tag is Protobuf's key (number * 8 + wire type), UnknownTag::bytes the value without it.
#pragma once

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "sim/formats/byte_writer.h"
#include "sim/formats/schema/schema.h"
#include "sim/formats/slice.h"

namespace wt::protobuf {

std::size_t encoded_size(const schema::Table& table, const void* object);
void encode_into(ByteWriter& out, const schema::Table& table, const void* object);
// … with its size in front, and without measuring it first.
void encode_delimited(ByteWriter& out, const schema::Table& table, const void* object);
// Reads `bytes` over the struct at `object`. Strings are copies; bytes and unknown fields share the slice. On
// an error (InvalidArgument that names the field) the struct holds a part; throw it away.
absl::Status decode_into(const schema::Table& table, void* object, const Slice& bytes);

template <class T>
std::size_t encoded_size(const T& message) {
  return encoded_size(T::kTable, &message);
}
template <class T>
Slice encode(const T& message) {
  ByteWriter out(encoded_size(message));
  encode_into(out, T::kTable, &message);
  return out.to_slice();
}
template <class T>
absl::StatusOr<T> decode(const Slice& bytes) {
  T message{};
  absl::Status status = decode_into(T::kTable, &message, bytes);
  if (!status.ok()) return status;
  return message;
}

// Base-128 numbers of up to 64 bits, the building stone of the format.
std::size_t varint_size(std::uint64_t value);
void put_varint(ByteWriter& out, std::uint64_t value);

}  // namespace wt::protobuf
