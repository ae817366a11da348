// What a client knows about the cluster: its topics, their leaders and its coordinators.
#pragma once

#include <map>
#include <memory>
#include <set>
#include <string>

#include "harness/frozen/rdkafka/connection.h"
#include "harness/frozen/rdkafka/topic.h"
#include "sim/kafka/wire/messages/metadata.h"

namespace wt::rdkafka {

class Topology {
 public:
  explicit Topology(rd_kafka_t& client);
  ~Topology();

  // Returns the topic, which gets the client's default configuration unless it is known already.
  Topic& topic(const std::string& name);
  Topic& add_topic(const std::string& name, const rd_kafka_topic_conf_s& config);
  Topic* find_topic(const std::string& name) const;
  std::vector<std::string> topic_names() const;
  // The version changes with every response to a refresh.
  std::uint64_t version() const noexcept { return version_; }
  // These are the names of all topics of the cluster. They are known only for a client that has asked for
  // them.
  void watch_all_topics();
  const std::optional<std::set<std::string>>& all_topics() const noexcept { return all_topics_; }

  // These return a connection that can take a request now, or null. The client wakes up when that may change.
  Connection* leader(Topic& topic, std::int32_t partition);
  Connection* broker(std::int32_t id);
  Connection* any_broker();
  bool is_connected(std::int32_t broker) const;
  void note_reachable(std::int32_t broker, bool is_reachable);

  void refresh_now() { refresh_after(0); }
  void refresh_soon();
  // Takes the topics that this client knows from the response to a request that was sent at `sent_ns`.
  void learn(const kafka::MetadataResponse& response, TimeNs sent_ns);

  void receive();
  void work();

 private:
  void refresh_after(DurationNs interval_ns);
  void learn_topic(Topic& topic, const kafka::MetadataResponse::MetadataResponseTopic& described);
  void plan_next_refresh();
  void rotate();

  rd_kafka_t& client_;
  const std::vector<int> broker_ids_;
  std::size_t bootstrap_index_;
  Connection bootstrap_;  // No Fetch waits on it in front of a lookup.
  std::uint64_t bootstrap_failures_ = 0;
  std::map<std::int32_t, Connection> brokers_;
  std::set<std::int32_t> unreachable_;
  std::map<std::string, std::shared_ptr<Topic>> topics_;
  bool watches_all_topics_ = false;
  std::optional<std::set<std::string>> all_topics_;
  std::uint64_t version_ = 0;
  bool is_refreshing_ = false;
  TimeNs refreshed_ns_ = 0;
  TimeNs refresh_at_ns_ = 0;
};

// The coordinator of one group or transactional id, with a connection of its own.
class Coordinator {
 public:
  enum class Type : std::int8_t { group = 0, transaction = 1 };
  Coordinator(rd_kafka_t& client, Type type, std::string key);

  // Looks the coordinator up if necessary. Returns null unless it can take a request now.
  Connection* connection();
  void forget() { is_known_ = false; }
  // Returns the error of a lookup that will fail again, once for each lookup.
  Code take_refusal() { return std::exchange(refusal_, kOk); }
  void receive() { connection_.work(); }

 private:
  void look_up();

  rd_kafka_t& client_;
  Type type_;
  std::string key_;
  Connection connection_;
  std::int32_t broker_ = -1;
  std::uint64_t failures_ = 0;
  bool is_known_ = false;
  bool is_looking_up_ = false;
  TimeNs look_up_at_ns_ = 0;
  Code refusal_ = kOk;
};

}  // namespace wt::rdkafka
