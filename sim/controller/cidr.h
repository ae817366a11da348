// Ranges of addresses in CIDR notation, such as 10.0.0.0/8, which the host of an ACL may be.
#pragma once

#include <string_view>

namespace wt::controller {

// Whether the text is an IPv4 or an IPv6 range.
bool is_valid_cidr(std::string_view range);
// Clients have IPv4 addresses, so no IPv6 range contains one. Bits of the range behind its prefix are
// ignored.
bool cidr_contains(std::string_view range, std::string_view address);

}  // namespace wt::controller
