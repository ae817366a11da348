// An idle Gradle daemon keeps the locks on the user's caches until another Gradle asks for them over UDP. So
// a Gradle that runs inside with real files needs this one datagram to get out.
#pragma once

#include <sys/types.h>

#include <cstdint>
#include <string>
#include <vector>

namespace wt::harness::process {

bool is_gradle_unlock_request(const std::string& datagram);
bool has_gradle(const std::vector<pid_t>& processes);
// Sends the request, and gives the daemon some real time to release the lock.
void ask_gradle_to_unlock(std::int64_t port, const std::string& request);

}  // namespace wt::harness::process
