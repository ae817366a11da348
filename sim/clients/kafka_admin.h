// Kafka's admin client inside the simulation. Unlike the operator, who asks the controller, it goes through
// brokers and meets their faults; as in reality, a retry may be refused for what its first try has done.
#pragma once

#include "sim/clients/kafka_client.h"

namespace wt::clients {

// A request as somebody has written it, which no client that keeps the rules need ever make.
struct WrittenRequest {
  const kafka::ApiSpec* api = nullptr;
  kafka::Version version = 0;
  kafka::AnyMessage body;
  DurationNs wait_ns = kDefaultRequestTimeout_ns;
  // Who gets it: one of these, or else any broker.
  std::int32_t broker = -1;
  std::string topic;  // the leader of its partition
  std::int32_t partition = 0;
  std::optional<CoordinatorOf> coordinator;
  std::string coordinator_key;
};

class KafkaAdmin {
 public:
  KafkaAdmin(Process& process, const Surroundings& surroundings, const std::string& client_id)
      : client_(process, surroundings, client_id) {
    client_.create_no_topics();
  }

  // -1: as many partitions as is usual.
  Task<Result> create_topic(const std::string& name, std::int32_t partitions);
  Task<Result> delete_topic(const std::string& name);
  // All before the offset; -1: all.
  Task<Result> delete_records(const std::string& topic, std::int32_t partition, std::int64_t offset);
  // Sent once. Whatever is answered is a success, and stands in `response` as JSON.
  Task<Result> send(const WrittenRequest& request, std::string& response);
  // Whether the last such response came from the rightful leader of the request's partition.
  bool has_reached_leader() const noexcept { return has_reached_leader_; }

 private:
  Task<std::int32_t> addressee(const WrittenRequest& request);
  struct Question;
  Task<Result> insist(const Question& question);

  KafkaClient client_;
  bool has_reached_leader_ = false;
};

}  // namespace wt::clients
