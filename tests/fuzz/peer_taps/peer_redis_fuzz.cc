// Any bytes as the conversation of a service with Redis.
#include "tests/fuzz/peer_taps/conversation.h"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  using namespace std::string_view_literals;
  using namespace wt::harness::process;
  return converse_with_peer("*1\r\n$4\r\nPING\r\n\xF6+PONG\r\n"sv, PeerTap::Protocol::redis, data, size);
}
