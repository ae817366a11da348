// How much one answer tells of things that the request has named before.
//
// A name takes a few bytes, and what there is to tell of it may take thousands. A real broker tells of it as
// often as it is named, until its memory is full. Here whatever is named for the first time is told of, so
// that an answer is bounded by what there is, and the rest as long as all of it together is small. More names
// than any cluster has things are not even looked up: each may take turns of a coordinator.
#pragma once

#include <cstddef>
#include <set>
#include <string>

#include "sim/kafka/wire/codec.h"

namespace wt::kafka {

class AnswerRoom {
 public:
  explicit AnswerRoom(Version version) : version_(version) {}

  // False: this was named before, and there is no room to tell of it again; or too much was named.
  bool admits(std::string name) {
    if (named_.size() == kMostNamed && !named_.contains(name)) return false;
    is_repeated_ = !named_.insert(std::move(name)).second;
    return !is_repeated_ || repeated_bytes_ < kMostRepeated_bytes;
  }
  // What is told of the one that was admitted last.
  template <class Told>
  void told(const Told& answer) {
    if (is_repeated_) repeated_bytes_ += kLeast_bytes + size_of(Told::kTable, &answer);
  }

 private:
  static constexpr std::size_t kMostNamed = 100'000;
  static constexpr std::size_t kMostRepeated_bytes = 4 * 1024 * 1024;
  static constexpr std::size_t kLeast_bytes = 256;  // finding out takes time, also when it is little

  std::size_t size_of(const Table& table, const void* answer) const;

  Version version_;
  std::set<std::string> named_;
  bool is_repeated_ = false;
  std::size_t repeated_bytes_ = 0;
};

}  // namespace wt::kafka
