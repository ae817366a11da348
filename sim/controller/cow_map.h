// Ordered map whose copies are cheap: what snapshots of the metadata are made of.
//
// Entries live in sorted chunks that copies share. A copy costs one pointer; the first change after it copies
// the list of chunks, and the chunk that the entry is in. What copies still share needs no comparison: the
// difference between two maps costs what was changed.
#pragma once

#include <algorithm>
#include <cstddef>
#include <memory>
#include <utility>
#include <vector>

namespace wt::controller {

// A shared value that is copied before it is changed when somebody else holds it too.
template <class T>
class CowPtr {
 public:
  // All that are empty share one value, which nobody owns: most stay so, or are replaced at once.
  CowPtr() : value_(std::shared_ptr<T>(), const_cast<T*>(&nothing())) {}
  explicit CowPtr(T value) : value_(std::make_shared<T>(std::move(value))) {}
  const T& operator*() const noexcept { return *value_; }
  const T* operator->() const noexcept { return value_.get(); }
  T& change() {
    if (value_.use_count() != 1) value_ = std::make_shared<T>(*value_);
    return *value_;
  }
  // Whether both share one value. Values that are equal by chance do not count.
  friend bool operator==(const CowPtr& a, const CowPtr& b) noexcept { return a.value_ == b.value_; }

 private:
  static const T& nothing() {
    static const T* const kNothing = new T();  // clusters may outlive the end of main()
    return *kNothing;
  }

  std::shared_ptr<T> value_;
};

template <class Key, class Value>
class CowMap {
 public:
  using Entry = std::pair<Key, Value>;
  static constexpr std::size_t kMaxChunk = 64;

  std::size_t size() const noexcept { return size_; }
  bool empty() const noexcept { return size_ == 0; }

  // Pointer to the value of `key`, or null. Valid until the map changes.
  template <class Lookup>
  const Value* find(const Lookup& key) const {
    const std::size_t at = chunk_of(key);
    if (at == chunks_->size()) return nullptr;
    const Chunk& chunk = *(*chunks_)[at];
    const auto it = lower(chunk, key);
    return it != chunk.end() && it->first == key ? &it->second : nullptr;
  }

  // The value to change, or null. Copies the chunk when it is shared.
  template <class Lookup>
  Value* change(const Lookup& key) {
    const std::size_t at = chunk_of(key);
    if (at == chunks_->size()) return nullptr;
    Chunk& chunk = chunks_.change()[at].change();
    const auto it = lower(chunk, key);
    return it != chunk.end() && it->first == key ? &it->second : nullptr;
  }

  void set(Key key, Value value) {
    const std::size_t place = chunk_of(key);
    Chunks& chunks = chunks_.change();
    if (chunks.empty()) chunks.emplace_back();
    const std::size_t at = std::min(place, chunks.size() - 1);
    Chunk& chunk = chunks[at].change();
    const auto it = lower(chunk, key);
    if (it != chunk.end() && it->first == key) {
      it->second = std::move(value);
      return;
    }
    chunk.insert(it, Entry(std::move(key), std::move(value)));
    ++size_;
    if (chunk.size() > kMaxChunk) split(at);
  }

  template <class Lookup>
  bool erase(const Lookup& key) {
    if (find(key) == nullptr) return false;
    const std::size_t at = chunk_of(key);
    Chunks& chunks = chunks_.change();
    Chunk& chunk = chunks[at].change();
    chunk.erase(lower(chunk, key));
    if (chunk.empty()) chunks.erase(chunks.begin() + static_cast<std::ptrdiff_t>(at));
    --size_;
    return true;
  }

  // Calls `visit(key, value)` in order of the keys.
  template <class Visit>
  void for_each(Visit&& visit) const {
    for (const auto& chunk : *chunks_) {
      for (const Entry& entry : *chunk) visit(entry.first, entry.second);
    }
  }

  // Calls `visit(key, const Value* before, const Value* now)` in order of the keys for every entry that the
  // maps do not have in common; null: it is not in that map.
  template <class Visit>
  static void for_each_difference(const CowMap& before, const CowMap& now, Visit&& visit) {
    if (before.chunks_ == now.chunks_) return;
    Walk a(*before.chunks_);
    Walk b(*now.chunks_);
    while (!a.over() || !b.over()) {
      if (a.skip_with(b)) continue;
      const bool from_a = b.over() || (!a.over() && !(b.entry().first < a.entry().first));
      const bool from_b = a.over() || (!b.over() && !(a.entry().first < b.entry().first));
      const Value* old_value = from_a ? &a.entry().second : nullptr;
      const Value* value = from_b ? &b.entry().second : nullptr;
      const bool same = from_a && from_b && *old_value == *value;
      if (!same) visit(from_a ? a.entry().first : b.entry().first, old_value, value);
      if (from_a) a.next();
      if (from_b) b.next();
    }
  }

 private:
  using Chunk = std::vector<Entry>;  // never empty
  using Chunks = std::vector<CowPtr<Chunk>>;

  // A walk over the entries of one map.
  class Walk {
   public:
    explicit Walk(const Chunks& chunks) : chunks_(chunks) {}
    bool over() const noexcept { return chunk_ == chunks_.size(); }
    const Entry& entry() const { return (*chunks_[chunk_])[entry_]; }
    void next() {
      if (++entry_ < chunks_[chunk_]->size()) return;
      entry_ = 0;
      ++chunk_;
    }
    // Passes a chunk that both walks are about to enter.
    bool skip_with(Walk& other) {
      if (over() || other.over() || entry_ != 0 || other.entry_ != 0) return false;
      if (!(chunks_[chunk_] == other.chunks_[other.chunk_])) return false;
      ++chunk_;
      ++other.chunk_;
      return true;
    }

   private:
    const Chunks& chunks_;
    std::size_t chunk_ = 0;
    std::size_t entry_ = 0;
  };

  // The first chunk whose last key is not smaller.
  template <class Lookup>
  std::size_t chunk_of(const Lookup& key) const {
    const auto it =
        std::partition_point(chunks_->begin(), chunks_->end(),
                             [&key](const CowPtr<Chunk>& chunk) { return chunk->back().first < key; });
    return static_cast<std::size_t>(it - chunks_->begin());
  }
  template <class ChunkType, class Lookup>
  static auto lower(ChunkType& chunk, const Lookup& key) {
    return std::partition_point(chunk.begin(), chunk.end(),
                                [&key](const Entry& entry) { return entry.first < key; });
  }
  void split(std::size_t at) {
    Chunks& chunks = chunks_.change();
    Chunk& low = chunks[at].change();
    const auto middle = low.begin() + static_cast<std::ptrdiff_t>(low.size() / 2);
    Chunk high(std::make_move_iterator(middle), std::make_move_iterator(low.end()));
    low.erase(middle, low.end());
    chunks.insert(chunks.begin() + static_cast<std::ptrdiff_t>(at) + 1, CowPtr<Chunk>(std::move(high)));
  }

  CowPtr<Chunks> chunks_;
  std::size_t size_ = 0;
};

}  // namespace wt::controller
