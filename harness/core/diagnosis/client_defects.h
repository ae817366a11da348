// The stalls and losses of client libraries that no application can avoid. The search and the diagnosis each
// look for their traces, and name them with these words. docs/reference/client-defects.md describes them.
#pragma once

#include <string_view>

#include "sim/traffic/hidden_errors.h"

namespace wt::harness::diagnosis {

using wt::traffic::is_librdkafka;
// It takes the name that a client gives in Pulsar's CONNECT.
constexpr bool is_pulsar_cpp(std::string_view software) {
  return software.starts_with("Pulsar-CPP");
}

namespace client_defect {

inline constexpr const char* kNeverFetches =
    "librdkafka never fetches after NOT_COORDINATOR to its first OffsetFetch (its issue 5586)";
inline constexpr const char* kCommitHangs =
    "librdkafka's synchronous commit sometimes does not return after it has lost its coordinator";
inline constexpr const char* kSendOffsetsHangs =
    "librdkafka's send_offsets_to_transaction sometimes ignores its timeout after it has lost the group's "
    "coordinator";
inline constexpr const char* kWrongLowWatermark =
    "librdkafka reports the high watermark as the low one if the first of its two ListOffsets requests fails";
inline constexpr const char* kLosesFirstBatch =
    "Kafka accepts a producer's second batch although it has rejected the first (KAFKA-15591), and "
    "librdkafka then reports both as written";
inline constexpr const char* kLosesAfterAbort =
    "librdkafka reuses the sequence of a batch that was waiting for its retry when its transaction aborted, "
    "so "
    "the broker takes the next batch for a duplicate";
inline constexpr const char* kSubscribesOnce =
    "Pulsar's C++ client does not repeat its first SUBSCRIBE after a retriable error";

constexpr const char* remedy_of(std::string_view defect) {
  if (defect == kNeverFetches) return "Create a new consumer if an assigned partition gets no position.";
  if (defect == kCommitHangs) return "Commit asynchronously, and wait for the result with a timeout.";
  if (defect == kSendOffsetsHangs)
    return "Make the call on a thread that you can abandon, or restart the process.";
  if (defect == kWrongLowWatermark)
    return "Ask for the earliest offset with offsets_for_times or list_offsets.";
  if (defect == kLosesFirstBatch) return "Set max.in.flight to 1.";
  if (defect == kLosesAfterAbort)
    return "Flush until no message is left before you abort or send offsets, or create a new producer after "
           "an abort.";
  return "Subscribe again after a timeout.";
}

}  // namespace client_defect
}  // namespace wt::harness::diagnosis
