// What scenarios and C++ have in place of the session's commands, which only HTTP and the fixtures run.
#pragma once

#include <string>
#include <string_view>

namespace wt::harness {

// Returns the response of an embedded cluster. If it rejects such a command, it names the method to use.
std::string with_counterpart(std::string_view request, std::string response);

// Returns the sentence to append to Protobuf's complaint about a step of that name, or nothing.
std::string scenario_counterpart(std::string_view complaint);

}  // namespace wt::harness
