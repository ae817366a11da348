// Knows the clusters whose recordings a failed C++ test keeps (detail::failure_recordings).
#pragma once

#include "harness/embed/api/cluster_impl.h"

namespace wavetank {
inline namespace v1 {
namespace detail {

void watch_recording(ClusterImpl& cluster);
// Stops the session. During a test, the recording stays in memory until the next cluster starts, because the
// test may still fail. If an exception is destroying the cluster, its recording and timeline stay until the
// test ends, because a property tries further cases before the test framework sees the failure.
void retire_cluster(ClusterImpl& cluster) noexcept;
std::string take_unwound_timeline();

}  // namespace detail
}  // namespace v1
}  // namespace wavetank
