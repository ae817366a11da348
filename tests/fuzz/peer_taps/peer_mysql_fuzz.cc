// Any bytes as the conversation of a service with MySQL.
#include "tests/fuzz/peer_taps/conversation.h"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  using namespace std::string_view_literals;
  using namespace wt::harness::process;
  return converse_with_peer("\xF6\x17\0\0\0\n8\0-------------\xFF\xFF---\xFF\xFF"sv, PeerTap::Protocol::mysql,
                            data, size);
}
