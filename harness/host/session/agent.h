// All that a cluster knows of the real processes behind its clients. harness/embed/agent implements it for
// Linux.
#pragma once

#include <memory>

#include "harness/host/session/session.h"

namespace wt::harness {

// Injects the faults of `wavetank test --faults` into one cluster. It must outlive the session.
class Agent {
 public:
  virtual ~Agent() = default;

  // Call it before clients learn the addresses.
  virtual void join(Session& session) = 0;
};

// Returns null outside such a search. Otherwise it changes the options so that the session is recorded to a
// file.
std::unique_ptr<Agent> make_agent(SessionOptions& options);

// Carries out the rules that kill or pause a client. Call it before the driver starts.
void watch_client_processes(Driver& driver, cluster::Cluster& cluster);
// The same for `wavetank serve`, whose rules spare its command. The clients of a fixture descend from the
// server's parent.
Status watch_clients_of_server(Session& session, bool is_fixture);

}  // namespace wt::harness
