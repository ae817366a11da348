// Reads the requests and responses of admin clients, for the models that judge them.
#pragma once

#include <string>
#include <vector>

#include "harness/check/judge/models.h"
#include "harness/core/journal/json_access.h"

namespace wt::harness::scenario {

using clients::History;
using cluster::json::object;
using cluster::json::value;
using json_access::items;
using json_access::member;
using json_access::number_at;
using json_access::text_at;

// A missing response is an empty object.
inline object parsed_body(const std::string& text) {
  return cluster::parse_object(text).value_or(object());
}

// Whether the response has an error code, and each of them is NONE.
inline bool is_plain_success(const value& response) {
  bool has_code = false;
  for (std::vector<const value*> open = {&response}; !open.empty();) {
    const value& part = *open.back();
    open.pop_back();
    for (const value& item : items(part)) open.push_back(&item);
    if (!part.is_object()) continue;
    for (const auto& field : part.get_object()) {
      if (field.key() == "errorCode" && field.value() != "NONE") return false;
      has_code = has_code || field.key() == "errorCode";
      open.push_back(&field.value());
    }
  }
  return has_code;
}

template <class Visit>
void each_listed_partition(json_access::Members parent, const Visit& visit) {
  for (const value& topic : items(member(parent, "topics"))) {
    for (const value& one : items(member(topic, "partitions")))
      visit(History::Place(text_at(topic, "name") + text_at(topic, "topicName"),
                           number_at<std::int32_t>(one, "partitionIndex")),
            one);
  }
}

}  // namespace wt::harness::scenario
