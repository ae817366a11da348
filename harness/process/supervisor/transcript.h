// All that has passed between the supervisor and one instance. An instance is a function of what it is sent,
// so in a run that sends the same, its transcript can stand in for it.
#pragma once

#include <cstdint>
#include <optional>
#include <variant>
#include <vector>

#include "harness/process/supervisor/channel.h"
#include "harness/process/supervisor/program.h"

namespace wt::harness::process {

class Transcript {
 public:
  // These two functions begin and end a replay. Until its end, the others throw a Problem when the run takes
  // another course.
  void rewind();
  void resume();
  bool is_replayed() const { return is_replayed_; }
  // It is not once it has outgrown its limit, or if the instance has ended without a word.
  bool is_complete() const { return is_complete_; }

  void note_sent(const Message& message);
  void note_received(const std::optional<Message>& message);
  // The file of a program that an instance has made is not there during a replay.
  void note_program(const std::optional<Program>& program);
  Message next_received() { return next<Message>(); }
  std::optional<Program> next_program() { return next<std::optional<Program>>(); }

 private:
  // A message that was sent has only its hash.
  using Entry = std::variant<std::uint64_t, Message, std::optional<Program>>;

  void add(Entry entry, std::size_t size_bytes);
  template <class Value>
  Value next() {
    if (position_ == entries_.size() || !std::holds_alternative<Value>(entries_[position_]))
      throw_divergence();
    return std::get<Value>(entries_[position_++]);
  }
  [[noreturn]] static void throw_divergence();

  std::vector<Entry> entries_;
  std::size_t size_bytes_ = 0;
  std::size_t position_ = 0;
  bool is_replayed_ = false;
  bool is_complete_ = true;
};

}  // namespace wt::harness::process
