// Asks the kernel for the sockets of this network namespace, through the netlink interface that `ss` uses.
#pragma once

#include <vector>

#include "harness/skip/peers.h"

namespace wt::harness::skip {

// Returns the TCP, UDP and Unix stream sockets. The error is a clause that says what failed.
StatusOr<std::vector<Socket>> read_socket_table();

}  // namespace wt::harness::skip
