// Asks the kernel for the sockets of this network namespace, through the netlink interface that `ss` uses.
#pragma once

#include <vector>

#include "harness/frozen/skip/peers.h"

namespace wt::harness::skip {

// Turns a `sun_path` into text. An abstract name begins with a zero byte, for which tools print an at sign.
std::string unix_path_text(std::string_view name);

// Returns the TCP, UDP and Unix stream sockets. The error is a clause that says what failed.
StatusOr<std::vector<Socket>> read_socket_table();

}  // namespace wt::harness::skip
