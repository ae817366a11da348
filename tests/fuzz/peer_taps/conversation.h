// Plays any bytes as the rest of a conversation with a peer. The byte 0xF5 begins a request, and 0xF6 a
// response.
#pragma once

#include <cstdlib>
#include <utility>

#include "harness/core/text/text.h"
#include "harness/process/supervisor/peer_tap.h"

namespace wt::harness::process {

inline int converse_with_peer(std::string_view opening, PeerTap::Protocol protocol, const std::uint8_t* data,
                              std::size_t size) {
  const auto require = [](bool condition) {
    if (!condition) std::abort();
  };
  PeerTap tap;
  std::vector<PeerStep> steps;
  bool is_open = false;
  const auto play = [&](std::string_view text) {
    for (bool is_request = true; !text.empty(); is_request = take_bytes(text, 1) == "\xF5") {
      const std::string_view bytes = take_bytes(text, text.find_first_of("\xF5\xF6"));
      if (!bytes.empty() && is_request) {
        const PeerTap::Request request = tap.on_request(bytes);
        require(request.begins_exchange != std::exchange(is_open, true));
        require(request.begun.steps.empty() == request.begun.names.empty());
        steps.insert(steps.end(), request.begun.steps.begin(), request.begun.steps.end());
      } else if (!bytes.empty() && tap.on_response(bytes)) {
        require(std::exchange(is_open, false));
      }
    }
  };
  play(opening);
  require(tap.protocol() == protocol);
  play({reinterpret_cast<const char*>(data), size});
  for (const PeerStep& step : steps) {
    const std::string shown = step->name + step->text + step->brief + step->result;
    require(printable(shown) == shown && step->name.find(" + ") == std::string::npos);
  }
  return 0;
}

}  // namespace wt::harness::process
