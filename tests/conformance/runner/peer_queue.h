// What the other end of a loopback connection has not read yet.
#pragma once

#include <cstddef>

namespace wt::conformance {

// Returns 0 also if the kernel does not know that end, as for a broker on another machine, and outside Linux.
std::size_t unread_by_peer_bytes(int descriptor);

}  // namespace wt::conformance
