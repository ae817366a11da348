#include <zstd.h>

#include "sim/formats/compression/compression_parts.h"

namespace wt::formats::parts {
namespace {

constexpr std::size_t kPiece_bytes = 64 * 1024;
constexpr std::size_t kMostPiece_bytes = 1024 * 1024;
constexpr std::size_t kMostKept_bytes = 4 * 1024 * 1024;

struct FreeDecoder {
  void operator()(ZSTD_DCtx* decoder) const { ZSTD_freeDCtx(decoder); }
};
using Decoder = std::unique_ptr<ZSTD_DCtx, FreeDecoder>;

// Kept between batches: making one costs more than unpacking most of them.
Decoder& spare_decoder() {
  // thread-ok: one for each driver thread, never observable
  static thread_local Decoder spare;
  return spare;
}

// The decoder takes memory for the window that a frame asks for, at most 128 MiB, as a Java broker's does;
// but only what is written to is there.
class ZstdUnpacker final : public Unpacker {
 public:
  ZstdUnpacker(View compressed, std::size_t limit_bytes)
      : Unpacker(Codec::kZstd, limit_bytes),
        decoder_(std::move(spare_decoder())),
        in_{compressed.data(), compressed.size(), 0} {
    if (decoder_ == nullptr) decoder_.reset(ZSTD_createDCtx());
    // A frame that fits into one piece is unpacked without a window.
    const unsigned long long announced = ZSTD_getFrameContentSize(compressed.data(), compressed.size());
    const bool is_known = announced != ZSTD_CONTENTSIZE_ERROR && announced != ZSTD_CONTENTSIZE_UNKNOWN;
    if (is_known && announced > kPiece_bytes)
      piece_bytes_ = static_cast<std::size_t>(std::min<std::uint64_t>(announced, kMostPiece_bytes));
  }
  ~ZstdUnpacker() override {
    if (decoder_ == nullptr || ZSTD_sizeof_DCtx(decoder_.get()) > kMostKept_bytes) return;
    ZSTD_DCtx_reset(decoder_.get(), ZSTD_reset_session_only);
    spare_decoder() = std::move(decoder_);
  }

 private:
  absl::StatusOr<View> more() override {
    if (decoder_ == nullptr) return absl::InternalError("zstd: no memory for a decoder");
    if (in_.size == 0) return malformed("zstd", "empty");
    while (in_.pos < in_.size || !between_frames_) {
      const bool is_fed = in_.pos < in_.size;
      ZSTD_outBuffer out{scratch_.at_least(piece_bytes_), piece_bytes_, 0};
      const std::size_t result = ZSTD_decompressStream(decoder_.get(), &out, &in_);
      if (ZSTD_isError(result) != 0) return malformed("zstd", ZSTD_getErrorName(result));
      between_frames_ = result == 0;
      if (out.pos > 0) return View(static_cast<const std::uint8_t*>(out.dst), out.pos);
      if (!is_fed && !between_frames_) return malformed("zstd", "truncated");
    }
    return View();
  }

  Decoder decoder_;
  ZSTD_inBuffer in_;
  std::size_t piece_bytes_ = kPiece_bytes;
  bool between_frames_ = false;
  Scratch scratch_;
};

}  // namespace

Bytes zstd_compress(View content, int level) {
  Bytes out(ZSTD_compressBound(content.size()));
  const std::size_t size_bytes = ZSTD_compress(out.data(), out.size(), content.data(), content.size(), level);
  out.resize(ZSTD_isError(size_bytes) != 0 ? 0 : size_bytes);
  return out;
}

std::unique_ptr<Unpacker> zstd_unpack(View compressed, std::size_t limit_bytes) {
  return std::make_unique<ZstdUnpacker>(compressed, limit_bytes);
}

}  // namespace wt::formats::parts
