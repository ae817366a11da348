#include "sim/controller/metadata_log.h"

#include <algorithm>
#include <utility>

#include "sim/kernel/finding.h"

namespace wt::controller {

void RecentBatches::push(BatchPtr batch, const MetadataImage& image) {
  WT_INVARIANT(batches_.empty() || batches_.back()->end_offset() == batch->base_offset, "controller.log.gap",
               "a batch of metadata does not continue the one before it");
  records_ += batch->records.size();
  batches_.push_back(std::move(batch));
  const std::size_t wanted = std::max(least_records_, image.topic_count() + image.partition_count());
  while (batches_.size() > 1 && records_ - batches_.front()->records.size() >= wanted) {
    records_ -= batches_.front()->records.size();
    batches_.pop_front();
  }
}

StatusOr<BodyPtr> MetadataLog::execute(NodeId, MessageBody& request) {
  if (message_cast<ClaimLog>(&request) != nullptr) {
    ++epoch_;
    return BodyPtr(std::make_unique<Message<ClaimLog::Response>>(ClaimLog::Response{epoch_, end_offset()}));
  }
  if (const auto* to_append = message_cast<AppendRecords>(&request))
    return BodyPtr(std::make_unique<Message<AppendRecords::Response>>(append(to_append->value)));
  if (message_cast<ReadLog>(&request) != nullptr)
    return BodyPtr(std::make_unique<Message<ReadLog::Response>>(ReadLog::Response{image_, recent_}));
  return make_status(StatusCode::kInvalidArgument, "the metadata log does not know this request");
}

void MetadataLog::record(const BatchPtr& batch, const ImagePtr& image) {
  WT_INVARIANT(image->end_offset() == batch->end_offset(), "controller.log.image",
               "the image that came with a batch is not the one that it leads to");
  if (listener_) listener_(*image);
  image_ = image;
  recent_.push(batch, *image_);
}

AppendRecords::Response MetadataLog::append(const AppendRecords& request) {
  const RecordBatch& batch = *request.batch;
  AppendRecords::Response response;
  response.epoch = epoch_;
  if (batch.controller_epoch != epoch_) {
    response.outcome = AppendRecords::Outcome::fenced;
  } else if (batch.base_offset != end_offset()) {
    response.outcome = AppendRecords::Outcome::wrong_offset;
  } else {
    record(request.batch, request.image);
  }
  response.end_offset = end_offset();
  return response;
}

}  // namespace wt::controller
