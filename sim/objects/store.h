// The object store: a durable service with immutable objects. Never killed; every call to it can be
// refused, slow, or lose its answer.
//
// An object is created once and never changed: putting the same bytes again is fine, other bytes are
// refused. Objects are lists of slices: neither put nor get copies payload.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "absl/container/btree_map.h"
#include "sim/network/calls.h"
#include "sim/objects/messages.h"

namespace wt::objects {

struct StoreLimits {
  std::size_t max_key_bytes = 1024;
  std::uint64_t max_object_bytes = std::uint64_t{1} << 32;
  std::int32_t max_list =
      4096;  // items in one answer, or deleted by one call; a greater limit is cut to this
};

// Objects that are kept outside the store in a shorter form, until somebody names them. Whoever keeps them
// tells the store of new ones by note(), so that its digest is the same.
class ObjectFamily {
 public:
  virtual ~ObjectFamily() = default;
  // Gives this object, or the first `limit` of those with keys in [from, to), to the store by restore().
  // Returns how many.
  virtual void hand_over(std::string_view key) = 0;
  virtual std::size_t hand_over(std::string_view from, std::string_view to, std::size_t limit) = 0;
  // Forgets at most `limit` objects with keys in [from, to).
  virtual DeleteRangeResponse delete_range(std::string_view from, std::string_view to,
                                           std::int32_t limit) = 0;
};

class ObjectStore final : public DurableService {
 public:
  explicit ObjectStore(const StoreLimits& limits = {}) : limits_(limits) {}
  ObjectStore(const ObjectStore&) = delete;
  ObjectStore& operator=(const ObjectStore&) = delete;

  StatusOr<BodyPtr> execute(NodeId from, MessageBody& request) override;

  // For inspection and models.
  std::size_t size() const;
  std::uint64_t total_bytes() const;
  // These leave out what a family keeps, and so take nothing over from it.
  std::size_t own_size() const noexcept { return objects_.size(); }
  std::uint64_t own_bytes() const noexcept { return total_bytes_; }
  bool contains(std::string_view key) const;
  std::vector<ObjectInfo> items(std::string_view prefix) const;
  // Flips a bit or loses an object behind everybody's back, for tests of damage.
  bool damage(std::string_view key, std::uint64_t byte_offset);
  bool remove(std::string_view key);
  // Folds every change made so far; equal histories have equal digests.
  std::uint64_t digest() const noexcept { return digest_; }

  // --- for a family ---
  // At most one; it must outlive the store's use, and leave with null.
  void set_family(ObjectFamily* family) noexcept { family_ = family; }
  // A new object, known by its mark, that the family keeps.
  void note(std::uint64_t mark) noexcept;
  // Puts an object in its place as it was written: no change that anybody could see.
  void restore(std::string key, SliceList bytes, std::uint32_t checksum);

 private:
  struct Object {
    SliceList bytes;
    std::uint64_t size_bytes = 0;
    std::uint32_t checksum = 0;
  };
  StatusOr<PutResponse> put(PutRequest& request);
  StatusOr<GetResponse> get(const GetRequest& request) const;
  StatusOr<HeadResponse> head(const HeadRequest& request) const;
  StatusOr<DeleteResponse> erase(const DeleteRequest& request);
  StatusOr<ListResponse> list(const ListRequest& request) const;
  StatusOr<DeleteRangeResponse> erase_range(const DeleteRangeRequest& request);
  void call_in(std::string_view key) const {
    if (family_ != nullptr) family_->hand_over(key);
  }
  void changed(std::string_view key, std::uint64_t size_bytes, std::uint32_t checksum);

  StoreLimits limits_;
  absl::btree_map<std::string, Object, std::less<>> objects_;
  std::uint64_t total_bytes_ = 0;
  std::uint64_t digest_ = 0;
  ObjectFamily* family_ = nullptr;
};

}  // namespace wt::objects
