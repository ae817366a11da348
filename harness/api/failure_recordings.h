// Knows the clusters whose recordings a failed C++ test keeps (detail::failure_recordings).
#pragma once

#include "harness/api/cluster_impl.h"

namespace wavetank {
inline namespace v1 {
namespace detail {

void watch_recording(ClusterImpl& cluster);
// Call it after the session has stopped. During a test, the recording stays in memory until the next cluster
// starts, because the test may still fail.
void retire_recording(ClusterImpl& cluster) noexcept;
// A test begins or ends.
void forget_retired_recording();

}  // namespace detail
}  // namespace v1
}  // namespace wavetank
