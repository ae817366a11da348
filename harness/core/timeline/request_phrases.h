// Kafka requests and their responses in a few words: "Produce orders-0, 2 records" and "offsets 0 to 1".
#pragma once

#include <map>
#include <string>
#include <utility>

#include "sim/controller/image.h"
#include "sim/kafka/server/controls.h"

namespace wt::harness::timeline {

// Where a connection fetches, by topic or topic id and partition. A request of a session names only changes.
using FetchOffsets = std::map<std::pair<std::string, std::int32_t>, std::int64_t>;
void update_fetch_offsets(const schema::AnyMessage& request, FetchOffsets& offsets);

struct RequestPhrase {
  std::string text;
  std::string group;
  std::int64_t records = 0;  // that the request writes
  bool routine = false;      // Clients repeat it while nothing happens.
  bool one_way = false;      // The client expects no response.
};
// The image, which may be null, gives the names of topic ids.
RequestPhrase describe_request(const kafka::SeenRequest& seen, const schema::AnyMessage& body,
                               const controller::MetadataImage* image);

struct ResponsePhrase {
  std::string text;       // empty if it succeeded and there is nothing to add
  bool failed = false;    // The text names an error, and not one that is a step of the protocol.
  bool routine = false;   // It belongs to a routine request and has no news.
  std::string request{};  // It replaces the text of a fetch, and names the partitions that had news.
};
ResponsePhrase describe_response(const schema::AnyMessage& body, const RequestPhrase& request,
                                 const FetchOffsets& offsets, const controller::MetadataImage* image);

}  // namespace wt::harness::timeline
