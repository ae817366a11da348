// Pulsar's compressed payloads, as each client writes them. The size of the content comes with the metadata.
//
// The Java client never finishes a ZLIB stream. The Rust client writes Snappy's framing format, and its older
// releases write LZ4 frames and announce no size.
#include <lz4.h>
#include <snappy.h>
#include <zlib.h>

#include <algorithm>
#include <optional>
#include <string_view>
#include <utility>
#include <vector>

#include "sim/formats/compression/compression.h"
#include "sim/formats/records/pulsar_entry.h"

namespace wt::formats {
namespace {

using Bytes = std::vector<std::uint8_t>;

// A client could announce 4 GiB in a few bytes; no message of a broker is so large.
constexpr std::uint32_t kLimit_bytes = 64U << 20;
constexpr std::string_view kLz4Frame = "\x04\x22\x4d\x18";
constexpr std::string_view kSnappyFrames("\xff\x06\x00\x00sNaPpY", 10);

std::optional<Bytes> as_in_kafka(Codec codec, const Slice& compressed, std::size_t limit_bytes) {
  absl::StatusOr<Bytes> content = decompress(codec, compressed.bytes(), limit_bytes);
  if (!content.ok()) return std::nullopt;
  return std::move(*content);
}

std::optional<Bytes> lz4_block(std::string_view in, std::size_t size_bytes) {
  Bytes content(size_bytes + 1);
  const int written = LZ4_decompress_safe(in.data(), reinterpret_cast<char*>(content.data()),
                                          static_cast<int>(in.size()), static_cast<int>(content.size()));
  if (written < 0) return std::nullopt;
  content.resize(static_cast<std::size_t>(written));
  return content;
}

// A stream without an end counts only if the caller can check its size.
std::optional<Bytes> inflated(const Slice& compressed, std::size_t limit_bytes, bool is_announced) {
  constexpr std::size_t kStep_bytes = 16 << 10;
  z_stream stream{};
  if (inflateInit(&stream) != Z_OK) return std::nullopt;
  stream.next_in = const_cast<std::uint8_t*>(compressed.data());
  stream.avail_in = static_cast<uInt>(compressed.size());
  Bytes content;
  int result = Z_OK;
  while (result == Z_OK && content.size() <= limit_bytes) {
    const std::size_t written = content.size();
    content.resize(written + kStep_bytes);
    stream.next_out = content.data() + written;
    stream.avail_out = static_cast<uInt>(kStep_bytes);
    result = inflate(&stream, Z_SYNC_FLUSH);
    content.resize(content.size() - stream.avail_out);
  }
  inflateEnd(&stream);
  const bool is_whole = result == Z_STREAM_END || (result == Z_BUF_ERROR && is_announced);
  if (!is_whole || content.size() > limit_bytes) return std::nullopt;
  return content;
}

bool append_snappy_block(std::string_view in, std::size_t limit_bytes, Bytes& content) {
  std::size_t size_bytes = 0;
  const std::size_t written = content.size();
  if (!snappy::GetUncompressedLength(in.data(), in.size(), &size_bytes) || written + size_bytes > limit_bytes)
    return false;
  content.resize(written + size_bytes);
  return size_bytes == 0 ||
         snappy::RawUncompress(in.data(), in.size(), reinterpret_cast<char*>(content.data() + written));
}

// A chunk has a type and a length of three bytes. Data chunks begin with a checksum, which is not verified,
// because the entry has its own.
std::optional<Bytes> snappy_content(std::string_view in, std::size_t limit_bytes) {
  constexpr std::size_t kHead_bytes = 4;
  constexpr std::size_t kChecksum_bytes = 4;
  constexpr std::size_t kFirstSkippable = 0x80;
  Bytes content;
  if (!in.starts_with(kSnappyFrames)) {
    if (!append_snappy_block(in, limit_bytes, content)) return std::nullopt;
    return content;
  }
  while (!in.empty()) {
    if (in.size() < kHead_bytes) return std::nullopt;
    const auto byte = [&in](std::size_t at) { return std::size_t{static_cast<std::uint8_t>(in[at])}; };
    const std::size_t type = byte(0);
    const std::size_t length = byte(1) | byte(2) << 8 | byte(3) << 16;
    if (length > in.size() - kHead_bytes) return std::nullopt;
    std::string_view data = in.substr(kHead_bytes, length);
    in.remove_prefix(kHead_bytes + length);
    if (type >= kFirstSkippable) continue;
    if (type > 1 || length < kChecksum_bytes) return std::nullopt;
    data.remove_prefix(kChecksum_bytes);
    if (type == 1) content.insert(content.end(), data.begin(), data.end());
    if (type == 0 && !append_snappy_block(data, limit_bytes, content)) return std::nullopt;
  }
  return content;
}

std::optional<Bytes> content_of(PulsarCodec codec, const Slice& compressed, std::uint32_t announced_bytes) {
  const std::size_t limit_bytes = announced_bytes == 0 ? kLimit_bytes : announced_bytes;
  switch (codec) {
    case PulsarCodec::none:
      break;
    case PulsarCodec::lz4:
      // No block can begin like a frame, because its first match would lie before the content.
      if (compressed.text().starts_with(kLz4Frame)) return as_in_kafka(Codec::kLz4, compressed, limit_bytes);
      return lz4_block(compressed.text(), announced_bytes);
    case PulsarCodec::zlib: {
      // Java's flush of an empty payload has the header and one empty block.
      constexpr std::size_t kEmptyFlush_bytes = 7;
      return inflated(compressed, limit_bytes, announced_bytes > 0 || compressed.size() == kEmptyFlush_bytes);
    }
    case PulsarCodec::zstd:
      return as_in_kafka(Codec::kZstd, compressed, limit_bytes);
    case PulsarCodec::snappy:
      return snappy_content(compressed.text(), limit_bytes);
  }
  return std::nullopt;
}

}  // namespace

absl::StatusOr<Slice> decompress_pulsar(PulsarCodec codec, const Slice& compressed,
                                        std::optional<std::uint32_t> declared_size) {
  if (codec == PulsarCodec::none) return compressed;
  const std::uint32_t uncompressed_size = declared_size.value_or(0);
  if (uncompressed_size > kLimit_bytes) return absl::ResourceExhaustedError("the content is too large");
  const std::optional<Bytes> content = content_of(codec, compressed, uncompressed_size);
  if (!content || (uncompressed_size != 0 && content->size() != uncompressed_size))
    return absl::InvalidArgumentError("the payload cannot be decompressed");
  return Slice::copy_of(*content);
}

}  // namespace wt::formats
