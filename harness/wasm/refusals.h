// What the native program can do and the WebAssembly module cannot, each with its reason.
#pragma once

#include <string>
#include <vector>

#include "harness/cli/arguments.h"

namespace wt::harness::wasm {

// These return InvalidArgument with a sentence for what the module cannot do.
Status check_command(const std::vector<std::string>& words);
Status check_request(const std::string& request);

}  // namespace wt::harness::wasm
