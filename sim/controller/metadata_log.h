// The metadata log: the durable service that the controller keeps its state in.
//
// It lives on a node of its own and survives every process. One controller at a time may write: it
// claims the log and gets an epoch; an append of an older epoch is refused. An append also names the
// end offset that it expects, so that a batch whose answer was lost cannot be written twice.
//
// What it keeps is bounded by what the metadata is, not by what it has been: the image at the end of the log,
// and the latest batches.
#pragma once

#include <cstdint>
#include <deque>
#include <functional>

#include "sim/controller/image.h"
#include "sim/controller/records.h"
#include "sim/network/calls.h"

namespace wt::controller {

// The latest batches of the log, for readers that are nearly at its end. Whoever is further behind gets the
// image: it takes less than all the changes that led to it.
class RecentBatches {
 public:
  // As many records are kept as the image has topics and partitions, and `least_records` at least.
  explicit RecentBatches(std::size_t least_records) : least_records_(least_records) {}

  // `image` is what the batch has led to.
  void push(BatchPtr batch, const MetadataImage& image);
  // Whether everything from `offset` on is here.
  bool reach_back_to(MetadataOffset offset) const noexcept {
    return !batches_.empty() && batches_.front()->base_offset <= offset;
  }
  const std::deque<BatchPtr>& all() const noexcept { return batches_; }

 private:
  std::size_t least_records_;
  std::size_t records_ = 0;
  std::deque<BatchPtr> batches_;  // oldest first, without gaps
};

// Becomes the writer. Every claim gives a new, higher epoch.
struct ClaimLog {
  struct Response {
    std::int64_t epoch = 0;
    MetadataOffset end_offset = 0;
  };
};

struct AppendRecords {
  enum class Outcome : std::uint8_t {
    appended,
    fenced,        // somebody else has claimed the log since
    wrong_offset,  // the log does not end where the caller thinks; nothing was written
  };
  struct Response {
    Outcome outcome = Outcome::appended;
    MetadataOffset end_offset = 0;
    std::int64_t epoch = 0;  // of the writer
  };
  BatchPtr batch;  // base offset = expected end, controller epoch = the caller's
  // What the batch leads to. Every member of a real quorum makes it by itself from the records that it
  // appends; here they share the writer's.
  ImagePtr image;
};

struct ReadLog {
  struct Response {
    ImagePtr image;  // at the end of the log
    RecentBatches recent;
  };
};

class MetadataLog final : public DurableService {
 public:
  explicit MetadataLog(std::size_t least_records = 1000)
      : image_(std::make_shared<MetadataImage>()), recent_(least_records) {}
  StatusOr<BodyPtr> execute(NodeId from, MessageBody& request) override;

  // Adds a batch that continues the log. A quorum keeps its committed batches here, for the cluster's checks.
  void record(const BatchPtr& batch, const ImagePtr& image);

  // The listener gets each new image while image() is still the one before it.
  void set_listener(std::function<void(const MetadataImage&)> listener) { listener_ = std::move(listener); }
  std::int64_t epoch() const noexcept { return epoch_; }
  MetadataOffset end_offset() const noexcept { return image_->end_offset(); }
  // Never null.
  const ImagePtr& image() const noexcept { return image_; }
  const std::deque<BatchPtr>& batches() const noexcept { return recent_.all(); }

 private:
  AppendRecords::Response append(const AppendRecords& request);

  std::int64_t epoch_ = 0;
  ImagePtr image_;
  RecentBatches recent_;
  std::function<void(const MetadataImage&)> listener_;
};

}  // namespace wt::controller
