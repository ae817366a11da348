#include <zlib.h>

#include <optional>

#include "sim/formats/compression/compression_parts.h"

namespace wt::formats::parts {
namespace {

constexpr int kGzipWindowBits = 15 + 16;
constexpr std::size_t kChunk_bytes = 16 * 1024;
// The smallest member is a 10-byte header, a 2-byte empty block and an 8-byte trailer; the Java
// reader does not look for another member in fewer bytes than header and trailer.
constexpr std::size_t kMinMember_bytes = 18;

// zlib's state, ended on every way out.
class Inflater {
 public:
  Inflater() { ready_ = inflateInit2(&stream_, kGzipWindowBits) == Z_OK; }
  ~Inflater() {
    if (ready_) inflateEnd(&stream_);
  }
  Inflater(const Inflater&) = delete;
  Inflater& operator=(const Inflater&) = delete;
  bool ready() const { return ready_; }
  z_stream& stream() { return stream_; }

 private:
  z_stream stream_{};
  bool ready_ = false;
};

// The size of a gzip member's header when one can be read at the start of `bytes`, else 0.
std::size_t member_header_size(View bytes) {
  constexpr std::uint8_t kHasHeaderCrc = 2, kHasExtra = 4, kHasName = 8, kHasComment = 16;
  if (bytes.size() < 10 || bytes[0] != 0x1F || bytes[1] != 0x8B || bytes[2] != 8) return 0;
  const std::uint8_t flags = bytes[3];
  std::size_t at = 10;
  if ((flags & kHasExtra) != 0) {
    if (bytes.size() < at + 2) return 0;
    at += 2 + (bytes[at] | std::size_t{bytes[at + 1]} << 8);
  }
  const int texts = ((flags & kHasName) != 0 ? 1 : 0) + ((flags & kHasComment) != 0 ? 1 : 0);
  for (int i = 0; i < texts; ++i) {
    while (at < bytes.size() && bytes[at] != 0) ++at;
    ++at;
  }
  if ((flags & kHasHeaderCrc) != 0) at += 2;
  return at <= bytes.size() ? at : 0;
}

// One member after the other.
class GzipUnpacker final : public Unpacker {
 public:
  GzipUnpacker(View compressed, std::size_t limit_bytes)
      : Unpacker(Codec::kGzip, limit_bytes), rest_(compressed) {}

 private:
  absl::StatusOr<View> more() override {
    for (;;) {
      if (!inflater_) {
        const bool is_first = !std::exchange(begun_, true);
        const bool is_member = member_header_size(rest_) != 0;
        if (is_first && !is_member) return malformed("gzip", "not a gzip stream");
        if (!is_first && (!is_member || rest_.size() <= kMinMember_bytes)) return View();
        if (absl::Status status = begin_member(); !status.ok()) return status;
      }
      const absl::StatusOr<View> piece = inflate_piece();
      if (!piece.ok() || !piece->empty()) return piece;
    }
  }

  absl::Status begin_member() {
    inflater_.emplace();
    if (!inflater_->ready()) return absl::InternalError("gzip: no memory for a decoder");
    fed_bytes_ = std::min<std::size_t>(rest_.size(), 1U << 30);
    inflater_->stream().next_in = const_cast<Bytef*>(rest_.data());
    inflater_->stream().avail_in = static_cast<uInt>(fed_bytes_);
    return absl::OkStatus();
  }

  // May be empty at the end of a member.
  absl::StatusOr<View> inflate_piece() {
    z_stream& stream = inflater_->stream();
    stream.next_out = chunk_;
    stream.avail_out = kChunk_bytes;
    const int code = inflate(&stream, Z_NO_FLUSH);
    const View piece(chunk_, kChunk_bytes - stream.avail_out);
    if (code == Z_STREAM_END) {
      rest_ = rest_.subspan(fed_bytes_ - stream.avail_in);
      inflater_.reset();
    } else if (code == Z_BUF_ERROR) {
      return malformed("gzip", "truncated");
    } else if (code != Z_OK) {
      return malformed("gzip", stream.msg != nullptr ? stream.msg : "corrupt stream");
    }
    return piece;
  }

  View rest_;  // from the member on that is being unpacked
  bool begun_ = false;
  std::optional<Inflater> inflater_;
  std::size_t fed_bytes_ = 0;
  std::uint8_t chunk_[kChunk_bytes];
};

}  // namespace

Bytes gzip_compress(View content, int level) {
  z_stream stream{};
  if (deflateInit2(&stream, level, Z_DEFLATED, kGzipWindowBits, 8, Z_DEFAULT_STRATEGY) != Z_OK) return {};
  // zlib would name the system that it was built for, and a run must have the same bytes on all of them.
  constexpr int kUnix = 3;
  gz_header header{.os = kUnix};
  deflateSetHeader(&stream, &header);
  Bytes out(deflateBound(&stream, content.size()));
  stream.next_in = const_cast<Bytef*>(content.data());
  stream.avail_in = static_cast<uInt>(content.size());
  stream.next_out = out.data();
  stream.avail_out = static_cast<uInt>(out.size());
  deflate(&stream, Z_FINISH);
  out.resize(stream.total_out);
  deflateEnd(&stream);
  return out;
}

std::unique_ptr<Unpacker> gzip_unpack(View compressed, std::size_t limit_bytes) {
  return std::make_unique<GzipUnpacker>(compressed, limit_bytes);
}

}  // namespace wt::formats::parts
