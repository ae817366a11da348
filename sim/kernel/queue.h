// First in, first out, for queues that there are many of and that are mostly empty or short.
//
// An empty std::deque has taken half a kilobyte in two allocations; every partition and connection has
// several queues. This one is a vector whose front moves. References do not outlive a change.
#pragma once

#include <cstddef>
#include <utility>
#include <vector>

namespace wt {

template <class T>
class Queue {
 public:
  Queue() = default;
  Queue(const Queue&) = default;
  Queue(Queue&& other) noexcept : items_(std::move(other.items_)), first_(std::exchange(other.first_, 0)) {}
  Queue& operator=(Queue other) noexcept {
    items_.swap(other.items_);
    first_ = other.first_;
    return *this;
  }

  bool empty() const noexcept { return items_.empty(); }
  std::size_t size() const noexcept { return items_.size() - first_; }
  T& front() { return items_[first_]; }
  const T& front() const { return items_[first_]; }
  T& back() { return items_.back(); }
  const T* begin() const noexcept { return items_.data() + first_; }
  const T* end() const noexcept { return items_.data() + items_.size(); }

  void push_back(T item) { items_.push_back(std::move(item)); }
  void pop_front() {
    items_[first_] = T();
    if (++first_ == items_.size()) return clear();
    if (first_ > kKept && first_ > size()) close_up();
  }
  template <class Predicate>
  void erase_if(const Predicate& predicate) {
    close_up();
    std::erase_if(items_, predicate);
  }
  void clear() noexcept {
    items_.clear();
    first_ = 0;
    if (items_.capacity() > kKept) std::vector<T>().swap(items_);
  }

 private:
  // Room for so many is not worth giving back.
  static constexpr std::size_t kKept = 32;

  void close_up() {
    items_.erase(items_.begin(), items_.begin() + static_cast<std::ptrdiff_t>(std::exchange(first_, 0)));
  }

  std::vector<T> items_;
  std::size_t first_ = 0;  // those before it are gone
};

}  // namespace wt
