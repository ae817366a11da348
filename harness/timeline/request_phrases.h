// Kafka requests and their responses in a few words: "Produce orders-0, 2 records" and "offsets 0 to 1".
#pragma once

#include <string>

#include "sim/kafka/server/controls.h"

namespace wt::harness {

struct RequestPhrase {
  std::string text;
  std::int64_t records = 0;  // that the request writes
  bool routine = false;      // Clients repeat it while nothing happens.
  bool one_way = false;      // The client expects no response.
};
RequestPhrase describe_request(const kafka::SeenRequest& seen, const schema::AnyMessage& body);

struct ResponsePhrase {
  std::string text;      // empty if it succeeded and there is nothing to add
  bool failed = false;   // Then the text is the error's name.
  bool routine = false;  // It belongs to a routine request and has no news.
};
ResponsePhrase describe_response(const schema::AnyMessage& body, const RequestPhrase& request);

}  // namespace wt::harness
