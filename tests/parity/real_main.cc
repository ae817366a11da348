// Runs a parity program with the real librdkafka, over sockets. A service is a child process.
#include <librdkafka/rdkafka.h>
#include <spawn.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

#include <array>
#include <csignal>
#include <stdexcept>
#include <thread>

#include "tests/parity/runner.h"

namespace parity {
namespace {

wavetank::Cluster* running_cluster = nullptr;
std::string servers;

}  // namespace

void run_program(const Program& program) {
  wavetank::Cluster own(options_for(program));
  running_cluster = &own;
  servers = own.kafka_bootstrap();
  program.run();
  running_cluster = nullptr;
  if (const auto finding = own.finding()) throw std::runtime_error(finding->message);
}

wavetank::Cluster& cluster() {
  if (running_cluster == nullptr) throw std::runtime_error("A service cannot control the cluster.");
  return *running_cluster;
}

std::string bootstrap() {
  return servers;
}

// The cluster's clock falls behind the wall clock when a busy machine does not run its thread.
void pass_time(int duration_ms) {
  const wavetank::TimePoint end = cluster().now() + std::chrono::milliseconds(duration_ms);
  for (auto now = cluster().now(); now < end; now = cluster().now()) std::this_thread::sleep_for(end - now);
}

std::function<bool()> launch(const Program& service) {
  std::string path = "/proc/self/exe";
  std::string option = "--service";
  std::string name = service.name;
  const std::array<char*, 5> arguments = {path.data(), option.data(), name.data(), servers.data(), nullptr};
  pid_t child = 0;
  if (::posix_spawn(&child, path.c_str(), nullptr, nullptr, arguments.data(), environ) != 0)
    throw std::runtime_error("The service " + name + " could not be started.");
  return [child, name] {
    int status = -1;
    ::waitpid(child, &status, 0);
    if (WIFSIGNALED(status) && WTERMSIG(status) == SIGKILL) return true;
    if (status != 0) throw std::runtime_error("The service " + name + " has failed.");
    return false;
  };
}

}  // namespace parity

int main(int argc, char** argv) {
  const std::string first = argc > 1 ? argv[1] : "";
  if (first == "--version") {
    parity::say("%s", rd_kafka_version_str());
    return 0;
  }
  if (first != "--service" || argc != 4) return parity::run_main(argc, argv);
  // A service must not outlive a program that is ended for taking too long.
  ::prctl(PR_SET_PDEATHSIG, SIGKILL);
  parity::servers = argv[3];
  parity::find_program(argv[2]).run();
  return 0;
}
