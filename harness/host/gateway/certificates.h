// A certificate authority of our own, for clusters that are given no certificate: made anew at every start.
#pragma once

#include <string>
#include <vector>

#include "sim/kernel/status.h"

namespace wt::harness {

// All as PEM text.
struct Certificates {
  std::string ca;
  std::string server_certificate;  // for localhost, 127.0.0.1, ::1 and the hosts that were asked for
  std::string server_key;
  std::string client_certificate;  // for clients that are asked for one
  std::string client_key;
};

// Each host is a name or an IPv4 address.
StatusOr<Certificates> make_certificates(const std::vector<std::string>& hosts);

}  // namespace wt::harness
