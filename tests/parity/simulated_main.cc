// Runs a parity program with wavetank::rdkafka, in one run of a campaign that adds no faults of its own.
#include <memory>
#include <stdexcept>

#include "tests/parity/runner.h"
#include "wavetank/rdkafka.h"

namespace parity {
namespace {

constexpr int kKilled = 137;

wavetank::sim::Run* current_run = nullptr;
int launches = 0;

}  // namespace

void run_program(const Program& program) {
  wavetank::sim::Campaign campaign;
  campaign.cluster = options_for(program);
  const wavetank::sim::Result result = campaign.run_with(
      [&program](wavetank::sim::Run& run) {
        current_run = &run;
        program.run();
      },
      {});
  current_run = nullptr;
  if (!result.ok()) throw std::runtime_error(result.report());
}

wavetank::Cluster& cluster() {
  return current_run->cluster();
}

std::string bootstrap() {
  return "127.0.0.1:1";
}

// Unlike an advance, this wait also lets the services run.
void pass_time(int duration_ms) {
  const auto never = [] { return false; };
  (void)wavetank::rdkafka::wait_until(*current_run, never, std::chrono::milliseconds(duration_ms));
}

std::function<bool()> launch(const Program& service) {
  wavetank::rdkafka::ServiceOptions options;
  options.restarts = false;
  const std::string name = service.name + std::to_string(++launches);
  return [name,
          process = std::make_shared<wavetank::rdkafka::Service>(*current_run, name, service.run, options)] {
    const std::optional<int> code = process->wait();
    if (code == kKilled) return true;
    if (code != 0) throw std::runtime_error("The service " + name + " has failed or does not end.");
    return false;
  };
}

}  // namespace parity

int main(int argc, char** argv) {
  return parity::run_main(argc, argv);
}
