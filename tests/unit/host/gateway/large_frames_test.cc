// Large frames come in pieces that lie side by side, and no byte is changed for that.

#include "harness/host/gateway/large_frames.h"
#include "sim/formats/byte_writer.h"
#include "sim/kernel/random.h"
#include "sim/network/frame_buffer.h"
#include "tests/catch.h"

namespace wt::harness {

TEST_CASE("a large frame is read to where it stays, however it is cut") {
  constexpr std::uint32_t kLarge_bytes = kReadBlock_bytes + 1000;
  RandomStream random(1);
  for (int round = 0; round < 20; ++round) {
    LargeFrames reader;
    ReadBuffer shared;
    FrameBuffer frames(kLarge_bytes);
    bool has_earned = false;
    for (const std::uint32_t length : {8U, kLarge_bytes, kLarge_bytes, 16U, kLarge_bytes}) {
      ByteWriter sent;
      sent.u32(length);
      while (sent.size() < length) sent.u64(random.next());
      std::vector<Slice> pieces;
      for (auto rest = sent.view(); !rest.empty();) {
        const std::span<std::uint8_t> room = reader.room(shared);
        const std::size_t most_bytes = 1 + random.below(random.below(2) == 0 ? 4 : 100'000);
        const std::size_t size_bytes = std::min({room.size(), rest.size(), most_bytes});
        std::memcpy(room.data(), rest.data(), size_bytes);
        reader.take(shared, size_bytes, pieces);
        rest = rest.subspan(size_bytes);
      }
      for (const Slice& piece : pieces) frames.feed(piece);
      REQUIRE(frames.state() == FrameBuffer::State::ready);
      const Slice frame = frames.pop();
      REQUIRE((frame == sent.to_slice().from(4)));
      const bool is_in_place = frame.data() + length == pieces.back().data() + pieces.back().size();
      if (length == kLarge_bytes) CHECK(is_in_place == std::exchange(has_earned, true));
    }
  }
}

}  // namespace wt::harness
