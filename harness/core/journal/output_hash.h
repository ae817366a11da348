// Hashes (XXH3) of what each connection was sent, as a given format of recordings keeps them.
#pragma once

#include <map>
#include <memory>
#include <vector>

#include "harness/core/journal/entry.h"

struct XXH3_state_s;

namespace wt::harness {

class OutputHashes {
 public:
  explicit OutputHashes(int format = kRecordingFormat);
  OutputHashes(const OutputHashes&) = delete;
  OutputHashes& operator=(const OutputHashes&) = delete;
  ~OutputHashes();

  // Adds one output. Returns the connection's total so far and the hash that the output's mark carries, which
  // does not depend on how `bytes` is cut into slices.
  ConnectionOutput update(std::uint64_t connection, const SliceList& bytes);
  // No more bytes will come: keeps the result and frees the rest.
  void finish(std::uint64_t connection);
  // All connections that were sent anything, ascending.
  std::vector<ConnectionOutput> all() const;

 private:
  struct FreeState {
    void operator()(XXH3_state_s* state) const noexcept;
  };
  using State = std::unique_ptr<XXH3_state_s, FreeState>;
  struct Rolling {
    State state;  // of format 1; null once finished
    ConnectionOutput output;
  };
  static State new_state();

  int format_;
  std::map<std::uint64_t, Rolling> connections_;
  State shared_;  // Later formats hash each output by itself and need only one state.
};

// Of one text, such as an answer.
std::uint64_t hash_bytes(std::string_view text);

}  // namespace wt::harness
