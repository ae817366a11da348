// What `wavetank serve` tells its user, in the native program and in the WebAssembly
// module alike. Nothing here needs a thread or a socket.
#pragma once

#include <cstddef>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>

#include "harness/cli/arguments.h"

namespace wt::harness::cli {

// Prints the sentence to standard error, and returns the code.
int complain(std::string_view sentence, int code = 1);
// Prints why the cluster cannot start, and returns the exit code.
int refuse_start(const Status& status);

// `tls_client` is the file of a generated client certificate, or empty.
std::string ready_line(cluster::json::object addresses, const CoreOptions& options,
                       const std::string& control_url, const std::string& tls_client);
// A fixture cannot know the users of a JAAS config or a config file, so it gets a login with the ready line.
std::string with_login(const std::string& line, const cluster::SecurityOptions& security);
// It does nothing for an empty path.
Status write_ready_file(const std::string& path, const std::string& line);

struct Problems {
  std::optional<Finding> finding;
  Status recording;
  std::map<ConnectionId, std::string> confused;  // These clients speak another protocol than the listener.
  std::set<std::string> waited_for;              // Clients have waited for these in vain.
};

// Returns those that the simulation knows of. The host adds the others.
Problems problems_of(SimulatedCluster& simulated);
// `why` is the name of a refusal, such as "gateway.refused.plain_text".
std::string tls_complaint(const SimulatedCluster& simulated, std::size_t listener, const std::string& why);

// Prints each problem once.
class ProblemTeller {
 public:
  void tell(const Problems& problems);

 private:
  std::set<ConnectionId> confused_;
  std::set<std::string> waited_for_;
  bool is_finding_told_ = false;
  bool is_recording_told_ = false;
};

// Returns false after a finding, and after a warning that fails a strict run, which it prints.
bool has_ended_well(Kernel& kernel);

}  // namespace wt::harness::cli
