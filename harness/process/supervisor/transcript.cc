#include "harness/process/supervisor/transcript.h"

#include "harness/process/supervisor/problem.h"
#include "sim/kernel/hash.h"

namespace wt::harness::process {

void Transcript::rewind() {
  position_ = 0;
  is_replayed_ = true;
}

void Transcript::resume() {
  if (position_ != entries_.size()) throw_divergence();
  is_replayed_ = false;
}

void Transcript::throw_divergence() {
  throw Problem{"process.start", "no longer follows the schedule of its checkpoint."};
}

void Transcript::add(Entry entry, std::size_t size_bytes) {
  constexpr std::size_t kMostTranscript_bytes = 16 << 20;
  size_bytes_ += sizeof entry + size_bytes;
  is_complete_ = is_complete_ && size_bytes_ <= kMostTranscript_bytes;
  is_complete_ ? entries_.push_back(std::move(entry)) : entries_.clear();
}

// Real paths differ between runs, and so does the freezing.
void Transcript::note_sent(const Message& message) {
  const auto* const resume = message.as<ShimResume>();
  if (message.as<ShimProgram>() != nullptr || message.as<ShimFreeze>() != nullptr ||
      message.as<ShimMove>() != nullptr || (resume != nullptr && resume->now_ns == 0))
    return;
  const std::uint64_t hash = fold64(fold64(message.body.index(), hash_text(message.body_bytes())),
                                    message.as<ShimSetup>() == nullptr ? hash_text(message.payload) : 0);
  if (!is_replayed_) return add(hash, 0);
  if (next<std::uint64_t>() != hash) throw_divergence();
}

void Transcript::note_received(const std::optional<Message>& message) {
  is_complete_ = is_complete_ && message.has_value();
  if (message) add(*message, message->payload.size());
}

void Transcript::note_program(const std::optional<Program>& program) {
  constexpr std::size_t kUsualProgram_bytes = 8192;
  add(program, kUsualProgram_bytes);
}

}  // namespace wt::harness::process
