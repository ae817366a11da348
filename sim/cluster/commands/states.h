// The states that several queries return, and the functions that take them from a cluster.
#pragma once

#include "sim/cluster/commands/command.h"
#include "sim/cluster/subscriptions.h"
#include "sim/cluster/transactions.h"

namespace wt::cluster::commands {

struct TopicPartition {
  std::string topic;
  std::int32_t partition = 0;
  void describe(Table& table);
};

struct BrokerState {
  std::int32_t id = 0;
  std::string status;
  bool fenced = false;
  std::optional<std::string> address;
  bool serving = false;
  void describe(Table& table);
};
std::string status_name(BrokerStatus status);
std::vector<BrokerState> broker_states(const Cluster& cluster);

struct QuorumState {
  struct Controller {
    std::int32_t id = 0;
    std::string status;
    std::string role;
    std::int64_t epoch = 0;
    std::int64_t log_end_offset = 0;
    std::int64_t high_watermark = 0;
    void describe(Table& table);
  };
  std::int32_t leader = -1;
  std::int64_t epoch = 0;
  std::int64_t high_watermark = 0;
  std::vector<Controller> controllers;
  std::optional<std::string> bootstrap_controllers;
  void describe(Table& table);
};
QuorumState quorum_state(const Cluster& cluster);

struct GroupState {
  struct Member {
    std::string member_id;
    std::optional<std::string> instance_id;
    std::string client_id;
    std::vector<TopicPartition> partitions;
    std::optional<std::vector<std::string>> active_tasks = {};
    std::optional<std::vector<std::string>> standby_tasks = {};
    void describe(Table& table);
  };
  struct Offset {
    std::string topic;
    std::int32_t partition = 0;
    std::int64_t offset = 0;
    std::string metadata;
    std::optional<std::int64_t> lag;
    std::optional<std::string> owner;
    void describe(Table& table);
  };
  std::string group;
  std::string kind;
  std::string state;
  std::string protocol_type;
  std::int32_t coordinator = 0;
  std::vector<Member> members;
  std::optional<std::int64_t> lag;
  std::vector<Offset> offsets;
  void describe(Table& table);
};
GroupState group_state(const Cluster& cluster, const GroupView& group);

struct TransactionState {
  struct Partition {
    std::string topic;
    std::int32_t partition = 0;
    bool ended = false;
    void describe(Table& table);
  };
  std::string transactional_id;
  std::string state;
  std::int32_t coordinator = 0;
  std::int64_t producer_id = 0;
  std::int32_t epoch = 0;
  std::int64_t timeout_ms = 0;
  std::optional<std::int64_t> left_ms;
  std::vector<Partition> partitions;
  void describe(Table& table);
};
TransactionState transaction_state(const TransactionView& transaction);

// A subscription in one partition, or in all partitions of its topic taken together.
struct SubscriptionState {
  struct Consumer {
    std::string name;
    std::int64_t permits = 0;
    std::int64_t unacked = 0;
    void describe(Table& table);
  };
  std::string subscription;
  std::optional<std::int32_t> partition;
  std::string type;
  bool durable = true;
  std::optional<std::int64_t> next_unacked;
  std::optional<std::int64_t> backlog;
  std::int64_t unacked = 0;
  std::int64_t delayed = 0;
  std::vector<Consumer> consumers;
  std::string topic;
  void describe(Table& table);
};
SubscriptionState subscription_state(const std::string& topic, const SubscriptionView& subscription);

// The filters of a fault rule, which its request and its state share.
struct RuleFilters {
  std::optional<std::string> topic;
  std::optional<std::int32_t> partition;
  std::optional<std::string> client_id;
  std::optional<std::string> group;
  std::optional<std::string> transactional_id;
  std::optional<std::int32_t> broker;
  std::optional<std::int32_t> api_key;
  std::optional<std::int64_t> connection;
  void describe(Table& table);
};

struct RuleState {
  std::int64_t rule = 0;
  std::string point;
  std::string action;
  std::int64_t passes = 0;
  std::int64_t hits = 0;
  std::int64_t holding = 0;
  std::optional<std::int64_t> left;
  RuleFilters filters;
  std::optional<std::int64_t> count;
  std::optional<std::int64_t> steps;
  bool restart = false;
  std::optional<std::string> api_name;
  std::optional<std::string> error_name;
  std::optional<std::int64_t> delay_us;
  std::optional<std::int32_t> target_broker;
  std::optional<std::int64_t> skip;
  std::optional<std::int64_t> every;
  std::optional<std::int64_t> probability_ppm;
  void describe(Table& table);
};
RuleState rule_state(const FaultRules::RuleState& state);
std::vector<RuleState> rule_states(Cluster& cluster);

struct RegistryState {
  struct Subject {
    std::string subject;
    std::string compatibility;
    std::vector<std::int32_t> versions;
    std::vector<std::int32_t> ids;
    void describe(Table& table);
  };
  std::string state;
  std::vector<Subject> subjects;
  void describe(Table& table);
};
RegistryState registry_state(const Cluster& cluster);

// The state of the whole cluster, as the live page shows it.
struct Overview {
  struct Topic {
    std::string name;
    std::vector<std::vector<std::int64_t>> partitions;
    std::vector<std::vector<std::int32_t>> replicas;
    std::vector<std::vector<std::int32_t>> isr;
    void describe(Table& table);
  };
  std::string cluster_id;
  std::int64_t time_ns = 0;
  std::int64_t start_ns = 0;
  bool settled = false;
  std::int64_t connections = 0;
  std::optional<std::string> finding;
  std::string controller;
  QuorumState quorum;
  std::vector<BrokerState> brokers;
  std::vector<std::string> columns;
  std::vector<Topic> topics;
  std::vector<SubscriptionState> subscriptions;
  std::vector<GroupState> groups;
  std::vector<TransactionState> transactions;
  Map<std::int64_t> counts;
  std::vector<RuleState> rules;
  std::optional<RegistryState> registry;
  std::string log_kind;
  std::vector<std::string> bookies;
  std::vector<std::int32_t> closed_ports;
  void describe(Table& table);
};

}  // namespace wt::cluster::commands
