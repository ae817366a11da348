#include "sim/formats/compression/compression.h"

#include "sim/formats/compression/compression_parts.h"

namespace wt::formats {

namespace parts {

absl::Status malformed(std::string_view codec, std::string_view what) {
  return absl::InvalidArgumentError(std::string(codec) + ": " + std::string(what));
}

}  // namespace parts

namespace {

// What was not compressed, or by nobody knows what.
class PlainUnpacker final : public Unpacker {
 public:
  PlainUnpacker(Codec codec, parts::View content, std::size_t limit_bytes)
      : Unpacker(codec, limit_bytes), known_(codec == Codec::kNone), content_(content) {}

 private:
  absl::StatusOr<parts::View> more() override {
    if (!known_) return absl::InvalidArgumentError("unknown codec");
    return std::exchange(content_, parts::View());
  }

  bool known_;
  parts::View content_;
};

}  // namespace

std::string_view codec_name(Codec codec) noexcept {
  switch (codec) {
    case Codec::kNone:
      return "none";
    case Codec::kGzip:
      return "gzip";
    case Codec::kSnappy:
      return "snappy";
    case Codec::kLz4:
      return "lz4";
    case Codec::kZstd:
      return "zstd";
  }
  return "unknown";
}

absl::Status Unpacker::admit(std::size_t size_bytes) const {
  if (size_bytes <= left_bytes_) return absl::OkStatus();
  return absl::ResourceExhaustedError(std::string(codec_name(codec_)) + ": content exceeds " +
                                      std::to_string(limit_bytes_) + " bytes");
}

absl::StatusOr<std::span<const std::uint8_t>> Unpacker::next() {
  absl::StatusOr<std::span<const std::uint8_t>> piece = more();
  if (!piece.ok()) return piece;
  if (absl::Status admitted = admit(piece->size()); !admitted.ok()) return admitted;
  left_bytes_ -= piece->size();
  return piece;
}

std::unique_ptr<Unpacker> unpack(Codec codec, std::span<const std::uint8_t> compressed,
                                 std::size_t limit_bytes) {
  switch (codec) {
    case Codec::kGzip:
      return parts::gzip_unpack(compressed, limit_bytes);
    case Codec::kSnappy:
      return parts::snappy_unpack(compressed, limit_bytes);
    case Codec::kLz4:
      return parts::lz4_unpack(compressed, limit_bytes);
    case Codec::kZstd:
      return parts::zstd_unpack(compressed, limit_bytes);
    case Codec::kNone:
      break;
  }
  return std::make_unique<PlainUnpacker>(codec, compressed, limit_bytes);
}

absl::StatusOr<std::vector<std::uint8_t>> decompress(Codec codec, std::span<const std::uint8_t> compressed,
                                                     std::size_t limit_bytes) {
  const std::unique_ptr<Unpacker> unpacker = unpack(codec, compressed, limit_bytes);
  std::vector<std::uint8_t> content;
  for (;;) {
    const absl::StatusOr<std::span<const std::uint8_t>> piece = unpacker->next();
    if (!piece.ok()) return piece.status();
    if (piece->empty()) return content;
    content.insert(content.end(), piece->begin(), piece->end());
  }
}

std::vector<std::uint8_t> compress(Codec codec, std::span<const std::uint8_t> content,
                                   const CompressionLevels& levels) {
  switch (codec) {
    case Codec::kGzip:
      return parts::gzip_compress(content, levels.gzip);
    case Codec::kSnappy:
      return parts::snappy_compress(content);
    case Codec::kLz4:
      return parts::lz4_compress(content, levels.lz4);
    case Codec::kZstd:
      return parts::zstd_compress(content, levels.zstd);
    case Codec::kNone:
      break;
  }
  return parts::Bytes(content.begin(), content.end());
}

}  // namespace wt::formats
