// All single faults that a run can have, from how often it passes each fault point.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "sim/cluster/json_fields.h"

namespace wt::harness {

struct Fault {
  std::string point;
  std::string action;
  std::uint64_t nth = 1;  // pass of that point; 0: all
};

// "delay at kafka.produce.appended, pass 3"
std::string in_words(const Fault& fault);

// Each point × each action that it carries out × some of its passes: the first, the last and those between,
// `per_point` of them. Points that are never passed have none. A key "POINT ACTION" gives the passes at which
// that action is possible, where they are fewer than all.
std::vector<Fault> single_faults(const std::map<std::string, std::uint64_t>& passes, std::uint64_t per_point);

// Some `count` of 1 … last, the first and the last among them.
std::vector<std::uint64_t> spread(std::uint64_t last, std::uint64_t count);

// A rule for it, as people write them (rule_request.h).
cluster::json::object rule_of(const Fault& fault);

}  // namespace wt::harness
