// The command that waits until a group, a partition, a subscription or a transaction has a given state.
#pragma once

#include "harness/core/control/api.h"
#include "sim/cluster/commands/type.h"

namespace wt::harness {

struct WaitTimeout {
  std::int64_t timeout_ms = 5000;
  void describe(cluster::commands::Table& table);
};

struct StateWaitRequest {
  std::optional<std::string> group, topic, subscription, transaction, state, kind, type;
  std::optional<std::int64_t> partition, members, lag, coordinator, leader, leader_epoch, log_start, leo, hw,
      lso;
  std::optional<std::int64_t> producer_id, epoch, partitions, backlog, unacked, delayed, consumers;
  std::optional<bool> writable;
  std::optional<std::string> share_group;
  std::optional<std::int64_t> acquired, available;
  std::optional<std::int32_t> broker;
  std::optional<std::string> status;
  std::optional<bool> serving;
  WaitTimeout timeout;
  void describe(cluster::commands::Table& table);
};

struct StateWaitOutcome {
  bool reached = false;
  std::optional<std::string> report;
  void describe(cluster::commands::Table& table);
};

// `request` holds valid fields of a StateWaitRequest.
ControlCall plan_state_wait(const cluster::json::object& request);

}  // namespace wt::harness
