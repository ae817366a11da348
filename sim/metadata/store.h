// The metadata store: a durable service with versioned keys, compare-and-set, atomic batches and lists. Never
// killed; every call to it can be refused, slow, or lose its answer.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "sim/metadata/key_table.h"
#include "sim/metadata/messages.h"
#include "sim/network/calls.h"

namespace wt::metadata {

struct StoreLimits {
  std::size_t max_key_bytes = 1024;
  std::size_t max_value_bytes = 4 << 20;
  std::size_t max_operations = 4096;
  std::int32_t max_list = 4096;  // items in one answer, or erased by one call; a greater limit is cut to this
};

// Keys that are kept outside the store in a shorter form, until somebody names them. Whoever keeps them tells
// the store of their changes by note(), so that revisions and digest are those of ordinary writes.
class KeyFamily {
 public:
  virtual ~KeyFamily() = default;
  // Gives this key, or the first `limit` of those in [from, to), to the store by restore(). Returns how many.
  virtual void hand_over(std::string_view key) = 0;
  virtual std::size_t hand_over(std::string_view from, std::string_view to, std::size_t limit) = 0;
  virtual bool holds(std::string_view from, std::string_view to) = 0;
  // Forgets at most `limit` keys in [from, to).
  virtual EraseRangeResponse erase_range(std::string_view from, std::string_view to, std::int32_t limit) = 0;
};

class MetadataStore final : public DurableService {
 public:
  explicit MetadataStore(const StoreLimits& limits = {}) : limits_(limits) {}
  MetadataStore(const MetadataStore&) = delete;
  MetadataStore& operator=(const MetadataStore&) = delete;

  StatusOr<BodyPtr> execute(NodeId from, MessageBody& request) override;

  // What a user of the store sees, for inspection and models; nothing when absent.
  std::optional<KeyValue> find(std::string_view key) const;
  std::size_t size() const;
  // This leaves out what a family keeps, and so takes nothing over from it.
  std::size_t own_size() const { return items_.size(); }
  // All keys with this prefix, ascending; for inspection.
  std::vector<KeyValue> items(std::string_view prefix) const;
  // Changes a key behind everybody's back, for tests of lost and damaged metadata.
  void overwrite(const std::string& key, Slice value);
  void remove(std::string_view key);
  // Folds every change made so far; equal histories have equal digests.
  std::uint64_t digest() const noexcept { return digest_; }
  // The listener gets each key that is about to change, except those of a family. It must change nothing.
  void set_listener(std::function<void(std::string_view key)> listener) { listener_ = std::move(listener); }

  // --- for a family ---
  // At most one; it must outlive the store's use, and leave with null.
  void set_family(KeyFamily* family) noexcept { family_ = family; }
  // The version of a key that is not kept by a family; kAbsent when there is none.
  Version version_of(std::string_view key) const noexcept;
  // A write, known by its mark, whose keys the family keeps. Returns their version.
  Version note(std::uint64_t mark) noexcept;
  // Puts a key in its place as it was written: no change that anybody could see.
  void restore(std::string key, Slice value, Version version);

 private:
  using Item = KeyTable::Item;
  // The item of each operation's key before the write; null: absent.
  using Found = absl::InlinedVector<Item*, 4>;

  StatusOr<GetResponse> get(const GetRequest& request) const;
  StatusOr<WriteResponse> write(WriteRequest& request);
  StatusOr<ListResponse> list(const ListRequest& request) const;
  StatusOr<EraseRangeResponse> erase_range(const EraseRangeRequest& request);

  Status validate(const WriteRequest& request) const;
  Status check(const WriteRequest& request, Found& found);
  void put(Item& item, Slice value);
  void fold(std::string_view key, std::string_view value, OperationKind kind) noexcept;
  void call_in(std::string from, std::string_view to, std::size_t limit) const;
  void call_in(std::string_view key) const {
    if (family_ != nullptr) family_->hand_over(key);
  }

  StoreLimits limits_;
  KeyTable items_;
  Version revision_ = 0;
  std::uint64_t digest_ = 0;
  KeyFamily* family_ = nullptr;
  std::function<void(std::string_view)> listener_;
};

}  // namespace wt::metadata
