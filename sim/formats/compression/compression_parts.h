// The codecs behind compression.h, one pair each. For use by compression*.cc only.
#pragma once

#include <cstdint>
#include <memory>
#include <span>
#include <string_view>
#include <vector>

#include "absl/status/statusor.h"
#include "sim/formats/compression/unpacker.h"

namespace wt::formats::parts {

using Bytes = std::vector<std::uint8_t>;
using View = std::span<const std::uint8_t>;

absl::Status malformed(std::string_view codec, std::string_view what);

// Room for a piece of content, which is not cleared before it is written to.
class Scratch {
 public:
  std::uint8_t* at_least(std::size_t size_bytes) {
    if (size_bytes > size_bytes_) {
      bytes_.reset(new std::uint8_t[size_bytes]);
      size_bytes_ = size_bytes;
    }
    return bytes_.get();
  }

 private:
  std::unique_ptr<std::uint8_t[]> bytes_;
  std::size_t size_bytes_ = 0;
};

Bytes gzip_compress(View content, int level);
std::unique_ptr<Unpacker> gzip_unpack(View compressed, std::size_t limit_bytes);
Bytes snappy_compress(View content);
std::unique_ptr<Unpacker> snappy_unpack(View compressed, std::size_t limit_bytes);
Bytes lz4_compress(View content, int level);
std::unique_ptr<Unpacker> lz4_unpack(View compressed, std::size_t limit_bytes);
Bytes zstd_compress(View content, int level);
std::unique_ptr<Unpacker> zstd_unpack(View compressed, std::size_t limit_bytes);

}  // namespace wt::formats::parts
