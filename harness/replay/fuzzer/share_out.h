// Work on many processes of this machine, so that one that dies takes nothing else along.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>

#include "sim/kernel/status.h"

namespace wt::harness::fuzzer {

// Whether somebody still waits for it; asked several times a second, and for ever false once it was.
using Wanted = std::function<bool()>;

// Does work(0), work(1), … work(count - 1) in `jobs` children and tells each result here, in any order;
// nothing for one that ended its process. What somebody else kills is done again. `result` may come to an
// early end by answering false, and so may `wanted` while the work goes on. Nothing may run in other threads.
// Where the machine has fewer processes to give, those do all; an error says that it has none, and that
// something was left undone. On a system that cannot fork, this process does all the work.
Status share_out(std::uint64_t count, int jobs, const std::function<std::string(std::uint64_t)>& work,
                 const std::function<bool(std::uint64_t, const std::optional<std::string>&)>& result,
                 const Wanted& wanted = nullptr);

}  // namespace wt::harness::fuzzer
