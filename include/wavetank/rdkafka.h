// Runs code that was written for librdkafka inside a campaign. Link wavetank::rdkafka in place of librdkafka.
//
//   void billing_bills_every_order(wavetank::sim::Run& run) {
//     run.cluster().create_topic("orders");
//     run.cluster().write("orders", {{"order 1"}, {"order 2"}});
//     Ledger ledger;  // What must survive a crash lives outside the service.
//     wavetank::rdkafka::Service billing(run, "billing", [&] { return billing_main(&ledger); });
//     wavetank::rdkafka::settle(run);
//     run.expect(ledger.size() == 2, "order.lost");
//   }
//
// Everything runs on the calling thread and in virtual time. The function of the campaign may also call
// librdkafka itself, but only a Service can crash. docs/reference/rdkafka.md is the guide.
#pragma once

#include <chrono>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <type_traits>
#include <utility>

#include "wavetank/campaign.h"

namespace wavetank {
inline namespace v1 {
namespace rdkafka {

struct ServiceOptions {
  // The campaign may crash the service before or after a call of librdkafka.
  bool crashes = true;
  // The campaign may stall a group member or a transactional producer, and start a successor beside it.
  bool stalls = true;
  // The service is started again after a crash, an exit code other than 0 or an uncaught std::exception.
  bool restarts = true;
  Duration restart_delay = std::chrono::seconds(1);
  // A stall takes this long. It must exceed session.timeout.ms for the successor to get the partitions.
  Duration stall = std::chrono::seconds(60);
};

// A simulated process with a stack of its own, which runs `main` whenever the test waits. It may run for
// ever. A crash abandons that stack, so no destructor runs and nothing is thrown through the service's code.
class WAVETANK_API Service {
 public:
  // `main` returns an exit code or nothing. The name appears in the faults, so it must be unique in the run.
  template <class Main>
  Service(sim::Run& run, const std::string& name, Main main, const ServiceOptions& options = {}) {
    if constexpr (std::is_void_v<std::invoke_result_t<Main&>>) {
      launch(run, name, options, [main = std::move(main)]() mutable {
        main();
        return 0;
      });
    } else {
      launch(run, name, options, std::move(main));
    }
  }
  Service(const Service&) = delete;
  Service& operator=(const Service&) = delete;
  // Kills every instance.
  ~Service();

  // Waits until no instance runs or is about to be restarted, and returns the exit code of the last one. That
  // is 137 after a crash and 134 after an exception. Returns nothing if the virtual time is over first.
  [[nodiscard]] std::optional<int> wait(Duration timeout = std::chrono::minutes(10));
  // Returns how many instances have been started.
  int starts() const;

  // Crashes every instance now. ServiceOptions::restarts decides whether another one follows.
  void crash();
  // These stop and continue every instance together with its heartbeats, like SIGSTOP and SIGCONT.
  void pause();
  void resume();
  // Starts one more instance. The earlier ones go on, but are no longer restarted.
  void start();

  struct State;

 private:
  void launch(sim::Run& run, const std::string& name, const ServiceOptions& options,
              std::function<int()> main);

  std::shared_ptr<State> state_;
};

// Lets the services run until `condition` holds. Returns false if the virtual time is over first.
[[nodiscard]] WAVETANK_API bool wait_until(sim::Run& run, const std::function<bool()>& condition,
                                           Duration timeout);

// Lets the services work under the run's faults, heals the cluster, and returns once no client has written,
// read or committed anything for `quiet`. The run fails as "liveness.service" if that does not happen.
WAVETANK_API void settle(sim::Run& run, Duration quiet = std::chrono::seconds(10));

}  // namespace rdkafka
}  // namespace v1
}  // namespace wavetank
