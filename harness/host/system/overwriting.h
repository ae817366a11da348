// Replaces the contents of a file that cannot be renamed onto, such as one that is mounted by itself.
//
// The new contents are first written behind the old ones, and then moved to the front. Meanwhile the file
// ends in a trailer that says where its whole contents are, so neither a crash nor a full disk costs them.
// packages/node/wasm/output_file.js does the same.
#pragma once

namespace wt::harness {

// Both take descriptors that can be read, and return false with errno set.
bool overwrite_file(int target, int source);
// Completes or undoes what a crash has interrupted. It leaves any other file alone.
bool settle_overwriting(int target);

}  // namespace wt::harness
