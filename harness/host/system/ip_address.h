// Checks an address as sockets do. It opens none, so the WebAssembly module has it too.
#pragma once

#include <string>

namespace wt::harness {

bool is_ipv4_address(const std::string& text);

}  // namespace wt::harness
