#include "harness/core/journal/output_hash.h"

#include <xxhash.h>

#include "sim/kernel/hash.h"

namespace wt::harness {

void OutputHashes::FreeState::operator()(XXH3_state_s* state) const noexcept {
  XXH3_freeState(state);
}

OutputHashes::OutputHashes(int format) : format_(format), shared_(new_state()) {}
OutputHashes::~OutputHashes() = default;

OutputHashes::State OutputHashes::new_state() {
  State state(XXH3_createState());
  XXH3_64bits_reset(state.get());
  return state;
}

ConnectionOutput OutputHashes::update(std::uint64_t connection, const SliceList& bytes) {
  auto [found, added] = connections_.try_emplace(connection);
  Rolling& rolling = found->second;
  rolling.output.connection = connection;
  const bool cumulative = format_ == 1;
  if (added && cumulative) rolling.state = new_state();
  XXH3_state_s* const state = cumulative ? rolling.state.get() : shared_.get();
  if (state == nullptr) return rolling.output;
  if (!cumulative) XXH3_64bits_reset(state);
  for (const Slice& slice : bytes) {
    XXH3_64bits_update(state, slice.data(), slice.size());
    rolling.output.total_bytes += slice.size();
  }
  const std::uint64_t hash = XXH3_64bits_digest(state);
  rolling.output.hash = cumulative ? hash : fold64(rolling.output.hash, hash);
  return {connection, rolling.output.total_bytes, hash};
}

void OutputHashes::finish(std::uint64_t connection) {
  const auto found = connections_.find(connection);
  if (found != connections_.end()) found->second.state.reset();
}

std::vector<ConnectionOutput> OutputHashes::all() const {
  std::vector<ConnectionOutput> outputs;
  outputs.reserve(connections_.size());
  for (const auto& [connection, rolling] : connections_) outputs.push_back(rolling.output);
  return outputs;
}

std::uint64_t hash_bytes(std::string_view text) {
  return XXH3_64bits(text.data(), text.size());
}

}  // namespace wt::harness
