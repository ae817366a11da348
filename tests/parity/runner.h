// What the two runners share, and the little that each defines for itself.
#pragma once

#include <string>

#include "tests/parity/stage.h"
#include "wavetank/cluster.h"

namespace parity {

// Throws if there is no program or service of that name.
const Program& find_program(const std::string& name);
wavetank::Options options_for(const Program& program);
// Implements the command line: one program's name, or --list.
int run_main(int argc, char** argv);

// Each runner defines these, and also bootstrap() and pass_time().
void run_program(const Program& program);
wavetank::Cluster& cluster();
// Returns a function that waits for the service's end and tells whether it was killed.
std::function<bool()> launch(const Program& service);

}  // namespace parity
