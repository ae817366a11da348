// The options of a session behind real sockets, which flags, config files and the libraries fill in.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "harness/core/runner/core_options.h"
#include "harness/host/gateway/driver.h"

namespace wt::harness {

struct SessionOptions : CoreOptions {
  Drive drive = Drive::thread;
  // Each list has one port for each broker. Any free port is taken where it is 0 or missing.
  std::vector<std::uint16_t> ports;
  std::vector<std::uint16_t> pulsar_ports;
  std::vector<std::uint16_t> admin_ports;
  std::uint16_t registry_port = 0;
  std::string listen = "127.0.0.1";  // An IPv4 address of this machine.
  std::string advertise;             // The HOST or HOST:PORT that clients are told, if it is not `listen`.
  int spare_descriptors = 0;         // How many of the process's descriptors connections leave to others.
  bool holds_clients = false;        // No client is accepted before Driver::admit_clients().
  bool has_default_brokers = false;  // Nobody has chosen their number, so an image's variables make it 1.
  TlsOptions tls;                    // These apply when the security protocol has TLS.
  std::vector<std::string> notes;    // These warnings are only printed, so they fail no strict run.
};

// Takes one line of a server.properties or a broker.conf. A setting without effect goes to the cluster's
// `warnings`. "ID:broker.rack" is the rack of one broker; set the number of brokers first. It returns
// InvalidArgument with a sentence for an unknown name, or for a value that a real broker rejects.
Status apply_broker_config(SessionOptions& options, const std::string& key, const std::string& value);

}  // namespace wt::harness
