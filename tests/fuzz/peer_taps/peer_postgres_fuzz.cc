// Any bytes as the conversation of a service with PostgreSQL.
#include "tests/fuzz/peer_taps/conversation.h"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  using namespace std::string_view_literals;
  using namespace wt::harness::process;
  return converse_with_peer("\0\0\0\x09\0\3\0\0\0\xF6Z\0\0\0\5I"sv, PeerTap::Protocol::postgres, data, size);
}
