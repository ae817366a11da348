// The peers of one run, behind sim::Peers and the options of `explore`.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "harness/campaign/campaign_processes.h"
#include "harness/campaign/process_api/supervised_processes.h"
#include "harness/process/supervisor/postgres.h"
#include "wavetank/peers.h"

namespace wavetank {
inline namespace v1 {
namespace sim {

// The result of PeerOptions::prepare.
struct Preparation {
  std::shared_ptr<const wt::harness::process::RunFolder> files;
  std::set<std::string> warnings;
};

class PeerGroup {
 public:
  using Command = std::vector<std::string>;

  // `common_folder` names a folder of the run that exists from its start, unless it is empty.
  PeerGroup(RunImpl& run, PeerOptions options, std::string common_folder = "");

  // Starts the peers from the prepared files, and waits until they listen.
  void start();
  // Runs a command to its end. `variables` are added to those of the options.
  search::CheckOutput check(const Command& command, const wt::harness::process::Variables& variables = {});
  const wt::harness::process::Service* find(const std::string& name) const;

 private:
  using Service = wt::harness::process::Service;

  wt::harness::process::Supervisor& supervisor() const;
  void guard(const std::string& name, const std::function<void()>& action);
  void begin();
  void start_servers();
  void start_server(const Peer& peer, bool is_durable);
  void await_postgres();
  void stop_server(Service& server);
  Service& start_tool(const std::string& name, const Command& command,
                      const wt::harness::process::Variables& variables = {});
  bool await(const std::function<bool()>& condition, Duration timeout);
  std::shared_ptr<Preparation> preparation();
  std::shared_ptr<Preparation> prepare_in_own_run();
  void prepare(Preparation& result);
  // Returns what the command has printed.
  std::string prepare_with(const std::string& name, const Command& command);

  RunImpl& run_;
  const PeerOptions options_;
  const std::string common_folder_;
  std::optional<wt::harness::process::Postgres> postgres_;
  std::vector<Service*> servers_;
};

}  // namespace sim
}  // namespace v1
}  // namespace wavetank
