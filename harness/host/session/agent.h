// All that a cluster knows of the real processes behind its clients. harness/embed/agent implements it for
// Linux.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "harness/host/session/session.h"

namespace wt::harness {

// Joins a cluster to the exploration below which it starts, if there is one. It must outlive the session.
class Agent {
 public:
  virtual ~Agent() = default;

  // Call it before clients learn the addresses. `fixture` says that the parent process is the test.
  virtual Status attach(Session& session, bool fixture, const std::vector<std::string>& variables) = 0;
  // The same for a cluster of the library, whose own process is the test.
  virtual Status attach_embedded(Session& session) = 0;
  // Call it before the session stops. It returns when explore has let the service finish and has run the
  // check.
  virtual void wait_for_ending() const = 0;
};

// Below an exploration, it changes the options so that the session is recorded to a file.
std::unique_ptr<Agent> make_agent(SessionOptions& options);

// Carries out the rules that kill or pause a client. Call it before the driver starts.
void watch_client_processes(Driver& driver, cluster::Cluster& cluster);

}  // namespace wt::harness
