// A `wavetank serve` in a process of its own as the target of conformance rows, such as the WebAssembly host.
#pragma once

#include <sys/types.h>

#include <memory>
#include <string>
#include <vector>

#include "tests/conformance/runner/row.h"
#include "tests/conformance/runner/socket_target.h"

namespace wt::conformance {

class ProgramTarget final : public SocketTarget {
 public:
  // The status is Unimplemented if the program refuses the settings, or warns that it cannot read the row's
  // keys.
  static absl::StatusOr<std::unique_ptr<ProgramTarget>> start(std::vector<std::string> program,
                                                              const Row& row);
  ~ProgramTarget() override;

  std::int64_t now_ms() override;
  void sleep_ms(std::int64_t duration_ms) override;
  absl::Status crash_broker(int broker) override;
  absl::Status restart_broker(int broker) override;
  absl::Status move_leader(std::string_view topic, std::int32_t partition, int broker) override;
  // Returns what a row must not leave behind: a violated invariant, or a program that does not respond.
  std::string finding() const;

 private:
  ProgramTarget(pid_t process, Address control, std::vector<Address> brokers);
  absl::StatusOr<json::object> call(std::string_view route, const json::object& body = {}) const;

  const pid_t process_;
  const Address control_;
};

}  // namespace wt::conformance
