#include <snappy.h>

#include "sim/formats/byte_reader.h"
#include "sim/formats/byte_writer.h"
#include "sim/formats/compression/compression.h"
#include "sim/formats/compression/compression_parts.h"

namespace wt::formats {
namespace parts {
namespace {

constexpr std::uint8_t kXerialMagic[] = {0x82, 'S', 'N', 'A', 'P', 'P', 'Y', 0};
constexpr std::uint32_t kXerialMagicHead = 0x82534E41;
constexpr std::size_t kXerialHeader_bytes = 16;
constexpr std::int32_t kXerialVersion = 1;
constexpr std::size_t kXerialBlock_bytes = 32 * 1024;
// No snappy element yields more than 64 bytes, and the shortest takes two; a block that declares
// more than this many times its size cannot be valid, so nothing is allocated for it.
constexpr std::size_t kMaxExpansion = 64;

bool has_xerial_header(View bytes) {
  return bytes.size() >= kXerialHeader_bytes &&
         std::memcmp(bytes.data(), kXerialMagic, sizeof kXerialMagic) == 0;
}

absl::Status check_xerial_header(ByteReader& reader) {
  reader.take(sizeof kXerialMagic);
  const std::int32_t version = reader.i32();
  reader.i32();  // oldest version able to read it: the Java reader does not look
  if (!reader.ok() || version < kXerialVersion) return malformed("snappy", "unsupported framing version");
  return absl::OkStatus();
}

class SnappyUnpacker final : public Unpacker {
 public:
  SnappyUnpacker(View compressed, std::size_t limit_bytes)
      : Unpacker(Codec::kSnappy, limit_bytes), stream_(compressed), reader_(compressed) {}

 private:
  absl::StatusOr<View> more() override {
    if (!std::exchange(begun_, true)) {
      if (!has_xerial_header(stream_)) return unpack_block(reader_.take(reader_.remaining()));
      if (absl::Status status = check_xerial_header(reader_); !status.ok()) return status;
    }
    // Fewer bytes than a block's length field end the stream, as they do for the Java reader.
    while (reader_.remaining() >= 4) {
      const View rest = stream_.subspan(reader_.position());
      const std::uint32_t size_bytes = reader_.u32();
      if (size_bytes == kXerialMagicHead) {
        if (!has_xerial_header(rest)) return malformed("snappy", "bad header of a further stream");
        reader_ = ByteReader(stream_ = rest);
        if (absl::Status status = check_xerial_header(reader_); !status.ok()) return status;
        continue;
      }
      const View block = reader_.take(size_bytes);
      if (!reader_.ok()) return malformed("snappy", "truncated block");
      const absl::StatusOr<View> piece = unpack_block(block);
      if (!piece.ok() || !piece->empty()) return piece;
    }
    return View();
  }

  absl::StatusOr<View> unpack_block(View block) {
    const char* data = reinterpret_cast<const char*>(block.data());
    std::size_t size_bytes = 0;
    if (!snappy::GetUncompressedLength(data, block.size(), &size_bytes))
      return malformed("snappy", "bad length");
    if (absl::Status admitted = admit(size_bytes); !admitted.ok()) return admitted;
    if (size_bytes / kMaxExpansion > block.size()) return malformed("snappy", "block cannot hold its length");
    // One byte more, so that an empty block still has an address to decode to.
    std::uint8_t* const room = scratch_.at_least(size_bytes + 1);
    if (!snappy::RawUncompress(data, block.size(), reinterpret_cast<char*>(room)))
      return malformed("snappy", "corrupt block");
    return View(room, size_bytes);
  }

  View stream_;  // with its header; others may follow behind it
  ByteReader reader_;
  bool begun_ = false;
  Scratch scratch_;
};

}  // namespace

Bytes snappy_compress(View content) {
  ByteWriter out;
  out.bytes(kXerialMagic);
  out.i32(kXerialVersion);
  out.i32(kXerialVersion);
  while (!content.empty()) {
    const View block = content.first(std::min(content.size(), kXerialBlock_bytes));
    const Bytes packed = compress_raw_snappy(block);
    out.i32(static_cast<std::int32_t>(packed.size()));
    out.bytes(packed);
    content = content.subspan(block.size());
  }
  return out.take();
}

std::unique_ptr<Unpacker> snappy_unpack(View compressed, std::size_t limit_bytes) {
  return std::make_unique<SnappyUnpacker>(compressed, limit_bytes);
}

}  // namespace parts

std::vector<std::uint8_t> compress_raw_snappy(std::span<const std::uint8_t> content) {
  std::vector<std::uint8_t> out(snappy::MaxCompressedLength(content.size()));
  std::size_t size_bytes = 0;
  snappy::RawCompress(reinterpret_cast<const char*>(content.data()), content.size(),
                      reinterpret_cast<char*>(out.data()), &size_bytes);
  out.resize(size_bytes);
  return out;
}

}  // namespace wt::formats
