// The running process: its identity, its standard streams and its limits.
#pragma once

#include <filesystem>
#include <functional>
#include <optional>
#include <string>

namespace wt::harness {

int process_id();
// Returns the path of the program `wavetank` that was built or installed with this library, if there is one.
std::optional<std::string> program_of_library();
// Returns a function that says whether the parent has ended. On Linux that also ends await_ending_signal().
std::function<bool()> watch_parent();

// The program calls it first, so that its streams carry the same bytes on every system. Each line of
// standard output leaves at once, or else a warning could land amid a line in a log of both streams.
void prepare_standard_streams();
bool is_error_output_terminal();
// Whether standard output is a pipe or a socket.
bool is_output_piped();

// Returns the number that no descriptor reaches, if there is one.
std::optional<int> descriptor_limit();
// Each connection takes a descriptor, and the usual limit is there for programs that cannot count further.
void raise_descriptor_limit();

}  // namespace wt::harness
