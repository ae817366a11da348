// Reads and writes Protobuf's binary format field by field.
//
// Descriptors do not use the field tables of sim/formats/schema/protobuf.h: they nest without bound, and the
// tables' decoder would recurse as deep as a client wishes. Here the caller opens one level at a time.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <string_view>
#include <vector>

#include "sim/formats/byte_writer.h"

namespace wt::registry::proto {

// One level of an encoded message. It points into the bytes that it was read from.
class WireMessage {
 public:
  // Returns nothing if the bytes are malformed. Fields of fixed width and groups are skipped.
  static std::optional<WireMessage> read(std::string_view bytes);

  // These return the last value of a field, as Protobuf does for one that is not repeated.
  std::optional<std::uint64_t> varint(std::uint32_t number) const;
  std::optional<std::string_view> text(std::uint32_t number) const;
  // These return all values of a repeated field. The numbers may be packed.
  std::vector<std::string_view> texts(std::uint32_t number) const;
  std::vector<std::uint64_t> varints(std::uint32_t number) const;

 private:
  struct Entry {
    std::uint64_t number = 0;
    bool is_delimited = false;
    std::uint64_t varint = 0;
    std::string_view bytes;
  };

  std::vector<Entry> entries_;
};

class WireWriter {
 public:
  void varint(std::uint32_t number, std::int64_t value);
  void text(std::uint32_t number, std::string_view value);
  // Writes a nested message whose fields `write_fields` writes to this writer.
  template <class WriteFields>
  void message(std::uint32_t number, const WriteFields& write_fields) {
    text(number, "");
    const std::size_t start = out_.size();
    write_fields();
    out_.patch_varint(start - 1, out_.size() - start);
  }

  std::span<const std::uint8_t> bytes() const { return out_.view(); }

 private:
  ByteWriter out_;
};

}  // namespace wt::registry::proto
