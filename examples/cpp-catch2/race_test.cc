// A state machine in which librdkafka's sends race with failovers. No rule places the
// crash.
#include <rapidcheck.h>
#include <rapidcheck/state.h>
#include <wavetank/catch2.h>
#include <wavetank/cluster.h>

#include <thread>

#include "till.h"

namespace {

struct System {
  wavetank::Cluster& tank;
  Till& till;
};
using Command = rc::state::Command<std::size_t, System>;  // The model counts the orders.

struct Send : Command {
  int pause_ms = *rc::gen::resize(rc::kNominalSize, rc::gen::inRange(0, 30));

  void apply(std::size_t& orders) const override { ++orders; }
  void run(const std::size_t& orders, System& system) const override {
    system.till.send(std::to_string(orders));
    std::this_thread::sleep_for(std::chrono::milliseconds(pause_ms));
  }
  void show(std::ostream& out) const override {
    out << "Send, and wait " << pause_ms << " ms";
  }
};

struct Failover : Command {
  void run(const std::size_t& orders, System& system) const override {
    system.tank.restart(system.tank.crash_leader("orders"));
    system.till.flush();
    RC_ASSERT(system.tank.records("orders").size() == orders);
  }
  void show(std::ostream& out) const override { out << "Failover"; }
};

bool stores_each_order_once(bool is_idempotent) {
  return rc::check([is_idempotent] {
    wavetank::Options options;
    options.real_delays = true;
    wavetank::Cluster tank(options);
    tank.create_topic("orders");
    Till till(tank.client_config(), is_idempotent);
    till.send("0");
    till.flush();
    System system{tank, till};
    rc::state::check(std::size_t{1}, system,
                     rc::state::gen::execOneOfWithArgs<Send, Failover>());
  });
}

}  // namespace

TEST_CASE("An idempotent producer stores each order once") {
  CHECK(stores_each_order_once(true));
}

// The dot hides this test, which fails.
TEST_CASE("A plain producer stores each order once", "[.duplicate]") {
  CHECK(stores_each_order_once(false));
}
