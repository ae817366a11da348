// Compressed content piece by piece. compression.h says what each codec accepts.
//
// Memory is taken as bytes are produced or after a declared size has been checked against the limit, never
// because an input announces a large size.
#pragma once

#include <cstdint>
#include <memory>
#include <span>

#include "absl/status/statusor.h"
#include "sim/formats/compression/compression.h"

namespace wt::formats {

// Whoever finds something wrong in the content need not unpack the rest.
class Unpacker {
 public:
  virtual ~Unpacker() = default;
  Unpacker(const Unpacker&) = delete;
  Unpacker& operator=(const Unpacker&) = delete;

  // The next piece, which lives until the next call; empty behind the last one. After an error there is
  // nothing more to ask for. kResourceExhausted: the content is larger than the limit. kInvalidArgument: it
  // is no valid content of this codec.
  absl::StatusOr<std::span<const std::uint8_t>> next();

 protected:
  Unpacker(Codec codec, std::size_t limit_bytes)
      : codec_(codec), limit_bytes_(limit_bytes), left_bytes_(limit_bytes) {}
  virtual absl::StatusOr<std::span<const std::uint8_t>> more() = 0;
  // kOk when so many bytes more are within the limit.
  absl::Status admit(std::size_t size_bytes) const;

 private:
  Codec codec_;
  std::size_t limit_bytes_;
  std::size_t left_bytes_;
};
// `compressed` must outlive it.
std::unique_ptr<Unpacker> unpack(Codec codec, std::span<const std::uint8_t> compressed,
                                 std::size_t limit_bytes);

}  // namespace wt::formats
