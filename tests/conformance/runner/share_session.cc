#include "tests/conformance/runner/share_session.h"

#include <algorithm>

#include "sim/kafka/wire/error_code.h"
#include "tests/conformance/runner/step_fields.h"

namespace wt::conformance {

namespace {

bool acknowledges(const json::value& request, const json::value& topic_id, std::int64_t index) {
  const json::value* topics = find(request, "topics");
  if (topics == nullptr) return false;
  for (const json::value& topic : topics->as_array()) {
    for (const json::value& partition : topic.at("partitions").as_array()) {
      if (topic.at("topicId") == topic_id && number(partition.as_object(), "partitionIndex", 0) == index &&
          find(partition, "acknowledgementBatches[0]") != nullptr)
        return true;
    }
  }
  return false;
}

void drop_partial_batch(json::value& partition) {
  json::array* const batches = partition.at("records").if_array();
  if (batches != nullptr && !batches->empty() && find(batches->back(), "restBytes") != nullptr)
    batches->pop_back();
}

}  // namespace

void drop_incidental_parts(const json::value& request, Answer& answer) {
  if (answer.api != "ShareFetch") return;
  json::array topics;
  for (json::value& topic : answer.message.at("responses").as_array()) {
    json::array kept;
    for (json::value& partition : topic.at("partitions").as_array()) {
      drop_partial_batch(partition);
      if (partition.at("errorCode") != 0 || find(partition, "records[0]") != nullptr ||
          find(partition, "acquiredRecords[0]") != nullptr ||
          acknowledges(request, topic.at("topicId"), partition.at("partitionIndex").as_int64()))
        kept.push_back(partition);
    }
    if (kept.empty()) continue;
    topic.at("partitions") = std::move(kept);
    topics.push_back(topic);
  }
  // Topic ids are random, so unknown topics are put last to give the list an order.
  std::stable_partition(topics.begin(), topics.end(), [](const json::value& topic) {
    return topic.at("partitions").at(0).at("errorCode") !=
           static_cast<int>(kafka::ErrorCode::kUnknownTopicId);
  });
  answer.message.at("responses") = std::move(topics);
}

void ShareSessionView::observe(const json::value& request, const Answer& answer) {
  if (answer.api != "ShareFetch" && answer.api != "ShareAcknowledge") return;
  if (answer.message.at("errorCode") != 0) return;
  // The closing epoch is -1, so the next request opens a session again.
  next_epoch_ = number(request.as_object(), "shareSessionEpoch", 0) + 1;
  const json::value* range = find(answer.message, "responses[0].partitions[0].acquiredRecords[0]");
  if (range == nullptr) return;
  first_offset_ = number(range->as_object(), "firstOffset", 0);
  last_offset_ = number(range->as_object(), "lastOffset", 0);
}

void ShareSessionView::define(Variables& variables) const {
  variables.set("session.epoch", json::value(next_epoch_), "");
  variables.set("session.first", json::value(first_offset_), "");
  variables.set("session.last", json::value(last_offset_), "");
}

}  // namespace wt::conformance
