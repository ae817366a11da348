// The format of the lines that `wavetank fuzz --json` writes and `fuzz --merge` reads (docs/releases.md).
#pragma once

namespace wt::harness::cli {

inline constexpr int kFuzzFormat = 1;

}  // namespace wt::harness::cli
