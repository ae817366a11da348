// The servers that the judge keeps down while it requires the others to serve.
#pragma once

#include <cstdint>
#include <set>
#include <string>

#include "harness/check/judge/stage.h"

namespace wt::harness::scenario {

struct Minority {
  std::set<std::int32_t> brokers;
  std::set<std::int32_t> controllers;
  std::set<std::int32_t> bookies;
  bool is_silent = false;  // Calls to these servers time out instead of being refused.
};

// Reads the field `keep_down` of a judge. The status is InvalidArgument for a server that the cluster lacks,
// and for half of the servers of one kind or more.
StatusOr<Minority> read_minority(const cluster::json::value& fields, const cluster::ClusterOptions& options);

// Stops those of the servers that still run.
void take_down(const Minority& minority, Stage& stage);

// Returns a phrase such as "with broker 1, bookie 2 down".
std::string minority_phrase(const Minority& minority);

}  // namespace wt::harness::scenario
