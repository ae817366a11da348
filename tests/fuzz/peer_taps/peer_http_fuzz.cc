// Any bytes as the conversation of a service with an HTTP peer.
#include "tests/fuzz/peer_taps/conversation.h"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  using namespace std::string_view_literals;
  using namespace wt::harness::process;
  return converse_with_peer("GET / HTTP/1.1\r\n\r\n"sv, PeerTap::Protocol::http, data, size);
}
