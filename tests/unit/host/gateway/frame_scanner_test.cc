#include "harness/host/gateway/frame_scanner.h"

#include <vector>

#include "sim/kernel/random.h"
#include "tests/catch.h"

namespace wt::harness {

TEST_CASE("the head of each frame is found, however the bytes are cut") {
  RandomStream random(GENERATE(range<std::uint64_t>(1, 50)));
  std::vector<std::uint8_t> bytes;
  std::vector<FrameScanner::Head> sent;
  for (int frame = 0; frame < 30; ++frame) {
    const auto length = static_cast<std::uint8_t>(random.below(20));
    bytes.insert(bytes.end(), {0, 0, 0, length});
    FrameScanner::Head& head = sent.emplace_back();
    for (std::size_t at = 0; at < length; ++at) {
      bytes.push_back(static_cast<std::uint8_t>(random.below(256)));
      if (at < head.size()) head.at(at) = bytes.back();
    }
  }
  FrameScanner scanner;
  std::vector<FrameScanner::Head> found;
  for (std::span<const std::uint8_t> rest = bytes; !rest.empty();) {
    const std::size_t size = std::min<std::size_t>(rest.size(), random.below(40));
    scanner.add(rest.first(size), [&found](const FrameScanner::Head& head) { found.push_back(head); });
    rest = rest.subspan(size);
  }
  CHECK(found == sent);
  CHECK(!scanner.is_http());
}

TEST_CASE("a request over HTTP is no frame") {
  const std::array<std::uint8_t, 16> bytes = {'G', 'E', 'T', ' '};
  FrameScanner scanner;
  scanner.add(bytes, [](const FrameScanner::Head&) { FAIL("It has found a frame."); });
  CHECK(scanner.is_http());
}

}  // namespace wt::harness
