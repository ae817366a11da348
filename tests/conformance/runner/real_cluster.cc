#include "tests/conformance/runner/real_cluster.h"

#include <spawn.h>
#include <sys/wait.h>
#include <unistd.h>

#include "absl/strings/str_cat.h"
#include "sim/kafka/server/listeners.h"

extern char** environ;

namespace wt::conformance {

absl::StatusOr<std::string> run_program(const std::vector<std::string>& words) {
  if (words.empty()) return absl::InvalidArgumentError("no program");
  int ends[2];
  if (pipe(ends) != 0) return absl::InternalError("no pipe");
  posix_spawn_file_actions_t actions;
  posix_spawn_file_actions_init(&actions);
  posix_spawn_file_actions_adddup2(&actions, ends[1], 1);
  posix_spawn_file_actions_addclose(&actions, ends[0]);
  posix_spawn_file_actions_addclose(&actions, ends[1]);
  std::vector<char*> arguments;
  arguments.reserve(words.size() + 1);
  for (const std::string& word : words) arguments.push_back(const_cast<char*>(word.c_str()));
  arguments.push_back(nullptr);
  pid_t pid = 0;
  const int failed = posix_spawnp(&pid, arguments[0], &actions, nullptr, arguments.data(), environ);
  posix_spawn_file_actions_destroy(&actions);
  ::close(ends[1]);
  std::string out;
  char piece[4096];
  for (ssize_t n = 0; failed == 0 && (n = ::read(ends[0], piece, sizeof piece)) > 0;) {
    out.append(piece, static_cast<std::size_t>(n));
  }
  ::close(ends[0]);
  int status = 0;
  if (failed != 0) return absl::InternalError(absl::StrCat("cannot run ", words[0]));
  if (waitpid(pid, &status, 0) != pid || !WIFEXITED(status) || WEXITSTATUS(status) != 0) {
    return absl::InternalError(absl::StrCat(words[0], " failed"));
  }
  return out;
}

SocketTarget::Control control_by_command(std::vector<std::string> command) {
  return [command = std::move(command)](std::string_view action, int broker) {
    std::vector<std::string> words = command;
    words.emplace_back(action);
    words.push_back(std::to_string(broker));
    return run_program(words).status();
  };
}

absl::StatusOr<std::unique_ptr<RealCluster>> RealCluster::start(const std::string& starter,
                                                                const std::string& folder, int port,
                                                                const ClusterSpec& spec) {
  auto cluster = std::unique_ptr<RealCluster>(new RealCluster({starter, "--dir", folder}));
  std::vector<std::string> words = cluster->command_;
  for (const char* word : {"start", "--brokers"}) words.emplace_back(word);
  words.push_back(std::to_string(spec.brokers));
  words.emplace_back("--port");
  words.push_back(std::to_string(port));
  for (const auto& [name, password] : spec.users) {
    words.emplace_back("--user");
    words.push_back(absl::StrCat(name, "=", password));
  }
  for (const auto& [name, protocol] : spec.listeners) {
    words.emplace_back("--listener");
    words.push_back(absl::StrCat(name, ":", protocol));
  }
  cluster->further_listeners_ = spec.listeners.size();
  if (spec.single_controller) words.emplace_back("--single-controller");
  for (std::string& setting : spec.resolved_settings()) words.push_back(std::move(setting));
  absl::StatusOr<std::string> printed = run_program(words);
  if (!printed.ok()) return printed.status();
  while (!printed->empty() && printed->back() == '\n') printed->pop_back();
  absl::StatusOr<std::vector<Address>> addresses = parse_addresses(*printed);
  if (!addresses.ok()) return addresses.status();
  cluster->addresses_ = *std::move(addresses);
  cluster->target_ = cluster->new_target();
  return cluster;
}

std::unique_ptr<SocketTarget> RealCluster::new_target() const {
  auto target = std::make_unique<SocketTarget>(addresses_, control_by_command(command_));
  // The ports of the main listener are followed by the controllers' and then by those of the other listeners.
  const int brokers = target->broker_count();
  for (std::size_t listener = 1; listener <= further_listeners_; ++listener) {
    const int first_port = addresses_.front().port + static_cast<int>(listener + 1) * brokers;
    target->add(kafka::service_of_listener(listener), consecutive_addresses(first_port, brokers));
  }
  return target;
}

RealCluster::~RealCluster() {
  target_.reset();
  std::vector<std::string> words = command_;
  words.emplace_back("end");
  static_cast<void>(run_program(words));
}

}  // namespace wt::conformance
