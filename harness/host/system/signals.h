// The requests to end the program: Ctrl-C, SIGTERM, and the closing of its terminal.
#pragma once

#include <chrono>

namespace wt::harness {

// From now on such a signal waits for await_ending_signal(). Call it before any thread is started.
void hold_ending_signals();
// Returns whether one has come, and takes it. It may return early without one.
bool await_ending_signal(std::chrono::milliseconds limit);
// Whether Ctrl-C or SIGTERM waits. A closed terminal is no reason to give up a save.
bool is_interrupted_by_signal();
// A write to a pipe that nobody reads then fails, instead of ending the process.
void ignore_broken_pipes();

}  // namespace wt::harness
