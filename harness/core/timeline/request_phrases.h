// Kafka requests and their responses in a few words: "Produce orders-0, 2 records" and "offsets 0 to 1".
#pragma once

#include <optional>
#include <string>

#include "sim/kafka/server/controls.h"
#include "sim/traffic/kafka_requests.h"

namespace wt::harness::timeline {

struct RequestPhrase {
  std::string text;
  std::string gist;  // the numbers and decisions in the text, for TimelineEvent::Key
  std::string group;
  std::int64_t records = 0;  // that the request writes
  bool routine = false;      // Clients repeat it while nothing happens.
  bool finds_way = false;    // See requests::finds_way.
  bool one_way = false;      // The client expects no response.
};
RequestPhrase describe_request(const kafka::SeenRequest& seen, const schema::AnyMessage& body,
                               const wt::traffic::TopicNames& names);

struct ResponsePhrase {
  std::string text;       // empty if it succeeded and there is nothing to add
  bool failed = false;    // The text names an error, and not one that is a step of the protocol.
  bool routine = false;   // It belongs to a routine request and has no news.
  std::string request{};  // It replaces the text of a fetch, and names the partitions that had news.
  std::optional<wt::traffic::Place> place{};  // It is the first partition with an error, or else with news.
  std::optional<std::string> gist{};          // It stands for a text with names or servers in it.
};
ResponsePhrase describe_response(const schema::AnyMessage& body, const RequestPhrase& request,
                                 const wt::traffic::FetchPositions& positions,
                                 const wt::traffic::TopicNames& names);

}  // namespace wt::harness::timeline
