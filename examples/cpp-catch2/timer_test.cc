// An Asio service with the timers of production.
#include <wavetank/catch2.h>
#include <wavetank/cluster.h>

#include <boost/asio/io_context.hpp>
#include <boost/asio/steady_timer.hpp>

#include "till.h"

namespace {

using namespace std::chrono_literals;

// Sends a standing order every 30 seconds.
class StandingOrder {
 public:
  StandingOrder(boost::asio::io_context& io, Till& till) : timer_(io), till_(till) {
    schedule();
  }

 private:
  void schedule() {
    timer_.expires_after(30s);
    timer_.async_wait([this](const boost::system::error_code& error) {
      if (error) return;
      till_.send("milk");
      schedule();
    });
  }

  boost::asio::steady_timer timer_;
  Till& till_;
};

}  // namespace

// sample: long_timers
TEST_CASE("A standing order goes on after a failover") {
  wavetank::Cluster tank;
  tank.create_topic("orders");
  Till till(tank.client_config(), true);  // Till uses librdkafka.
  boost::asio::io_context io;
  StandingOrder milk(io, till);  // It orders every 30 seconds.

  io.run_for(45s);
  tank.crash_leader("orders");
  io.run_for(60s);

  CHECK(tank.records("orders").size() == 3);
}
// end of sample
