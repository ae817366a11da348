// The program's `operator new`, which can serve small objects from free lists.
//
// A simulated run makes tens of thousands of short-lived objects, and malloc takes a sixth of its time. The
// lists never give memory back and never move it to another size. That suits commands that play one scenario
// after the other, but not a server. The library keeps its host's allocator.
#pragma once

namespace wt::harness::cli {

// From now on, the calling thread and its forked children use the lists. Call it once, before any other
// thread exists. It does nothing under sanitizers or with a limit on memory.
void pool_small_objects();

}  // namespace wt::harness::cli
