// Lets a test play the defect that the judge must find.
#pragma once

#include <functional>
#include <string>
#include <utility>

#include "harness/replay/scenario/play.h"

namespace wt::harness::scenario {

// It does something that no step names, in place of a step `advance { ms: 7 }`.
class SaboteurStage final : public Stage {
 public:
  SaboteurStage(const Scenario& scenario, clients::History& history, std::function<void(Stage&)> sabotage)
      : inner_(simulated_options(scenario), history), sabotage_(std::move(sabotage)) {}

  cluster::Cluster& cluster() override { return inner_.cluster(); }
  void begin() override { inner_.begin(); }
  std::string execute(const cluster::json::object& call) override { return inner_.execute(call); }
  std::string query(const cluster::json::object& question) const override { return inner_.query(question); }
  bool answered(std::uint64_t operation) const override { return inner_.answered(operation); }
  const cluster::Clients& clients() const override { return inner_.clients(); }
  void pass(DurationNs by_ns) override { inner_.pass(by_ns); }
  void wait(const std::function<bool()>& done, TimeNs limit_ns) override { inner_.wait(done, limit_ns); }
  void jump(DurationNs by_ns) override {
    if (by_ns == from_ms(7)) sabotage_(inner_);
    inner_.jump(by_ns);
  }

 private:
  SimulatedStage inner_;
  std::function<void(Stage&)> sabotage_;
};

}  // namespace wt::harness::scenario
