// The control API takes any JSON value in some places where a scenario has text, and null for what is absent.
#pragma once

#include <set>
#include <string>

#include "harness/replay/convert/transcript.h"
#include "harness/replay/scenario/schema.h"

namespace wt::harness::convert {

// Changes a command's fields to the types of a scenario, and notes what that loses.
void fit_to_schema(json::object& fields, const google::protobuf::Descriptor& type,
                   std::set<std::string>& notes);

}  // namespace wt::harness::convert
