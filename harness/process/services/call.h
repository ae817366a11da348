// An HTTP call that a test makes to a service.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "harness/process/readers/http_reader.h"

namespace wt::harness::process {

struct Call {
  enum class End : std::uint8_t { none, closed, reset };

  // The method and the path, with '#' for each segment that has a digit. It is empty for another protocol.
  std::string name;
  std::size_t nth = 0;     // among the calls of this name
  int status = 0;          // 0: there was no response, or one of success broke off
  std::string response{};  // Only a failure's is kept.
  End end = End::none;     // The service's side has ended the link before the next call.
  std::string data{};      // See RunEvent.
  // With these, a call can be made again. Of the safe calls only the first has them, and of the others those
  // within a limit on their size.
  std::string request{};
  std::int64_t port = 0;

  bool is_safe() const { return is_safe_method(name); }
  std::string text() const { return name + " #" + std::to_string(nth); }
};

// It makes the calls of a run without faults fail as they did in another run.
struct CallScript {
  struct Failure {
    Call call;
    bool arrives = false;  // The service handles the call, and only its response is replaced.
  };
  std::vector<Failure> failures{};
  std::size_t most_calls = SIZE_MAX;  // The test ends before it makes more.
  bool counts_safe_calls = false;
};

}  // namespace wt::harness::process
