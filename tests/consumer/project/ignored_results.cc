// Each call ignores a result that decides whether a test has passed. run.cmake counts the compiler's errors.
#include <wavetank/cluster.h>

void ignore_results(wavetank::Cluster& sim, const wavetank::Rule& rule) {
  sim.wait_until(nullptr);
  rule.wait();
  rule.wait_held();
  wavetank::replay_file("run.wtj");
  wavetank::replay_bytes("");
}
