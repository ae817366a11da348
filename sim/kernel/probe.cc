#include "sim/kernel/probe.h"

#include <utility>

namespace wt {
namespace {

constinit const Probe* latest_probe = nullptr;
// thread-ok: clusters on other threads must not write into a watch, and no run can observe it.
thread_local constinit ProbeNames* watched_probes = nullptr;

}  // namespace

Probe::Probe(std::string_view name) noexcept : name_(name), next_(std::exchange(latest_probe, this)) {}

void Probe::reach() const {
  if (watched_probes != nullptr) watched_probes->insert(name_);
}

ProbeNames Probe::all() {
  ProbeNames names;
  for (const Probe* probe = latest_probe; probe != nullptr; probe = probe->next_) names.insert(probe->name_);
  return names;
}

ProbeWatch::ProbeWatch() : outer_(std::exchange(watched_probes, &reached_)) {}

ProbeWatch::~ProbeWatch() {
  watched_probes = outer_;
}

}  // namespace wt
