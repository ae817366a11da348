// Sockets and files that a forked child must not keep.
//
// A child of the host process gets copies of all descriptors, but not the cluster's thread: clients could
// connect to a port that nobody serves, and would not learn that a connection has ended. So a child closes
// what is listed here as soon as it begins, and the cluster that it has inherited says that it has stopped.
#pragma once

#include <cstdint>
#include <functional>

namespace wt::harness {

// Opens a descriptor by `open` and lists it; no other thread forks in between. Gives what `open` gives, with
// its errno.
int open_own(const std::function<int()>& open);
// Closes it, and takes it from the list.
void close_own(int descriptor) noexcept;

// How many forks lie between the first process and this one: what was made at another count is another
// process's.
std::uint64_t forks() noexcept;

}  // namespace wt::harness
