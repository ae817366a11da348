// Runs the shop at the path in its argument under three faults, so that its coverage counts can be added up.
#include <wavetank/process.h>

#include <string>

namespace sim = wavetank::sim;

int main(int count, char** arguments) {
  if (count != 2) return 2;
  const std::string command = std::string(arguments[1]) + " stays; true";
  const auto program = [&command](sim::Run& run) {
    const sim::Process shop(run, "shop", {"sh", "-c", command});
    sim::Process::settle(run);
  };
  for (const char* fault : {"refuse Produce #1", "refuse Produce #1", "disconnect before Produce #1"}) {
    if (!sim::Campaign().run_with(program, {{fault}}).ok()) return 1;
  }
}
