// The folder in which failed tests, campaigns and scenarios leave their recordings.
// packages/node/wasm/recordings.js does the same for the WebAssembly module.
#pragma once

#include <filesystem>
#include <string>
#include <string_view>

#include "sim/kernel/status.h"

namespace wt::harness {

// A search of `wavetank test` has its runs record here. The folder exists only inside such a run.
inline constexpr const char* kTestSearchFolder = "/wavetank/.search";

// Creates and returns the folder that save_recording() uses.
std::filesystem::path recordings_folder(const std::string& given, std::error_code& error);

// Writes a new file with `name` in its name, and returns its absolute path. Without `folder`, it goes to that
// of WAVETANK_RECORDINGS, whose oldest recordings make room. An error is a clause.
StatusOr<std::string> save_recording(std::string_view bytes, std::string_view name,
                                     const std::string& folder = {});

// Deletes the oldest recordings beside `newest` until they are within WAVETANK_RECORDINGS_MIB.
void prune_recordings(const std::string& newest);

// Returns the lines that say how to replay and show a recording.
std::string recording_commands(const std::string& path);

}  // namespace wt::harness
