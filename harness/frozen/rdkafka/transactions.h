// The transactions of a producer. The five calls of the API wait, and the rest works in the background.
#pragma once

#include <map>
#include <set>

#include "harness/frozen/rdkafka/client.h"

struct rd_kafka_consumer_group_metadata_s final : wt::rdkafka::Owned {
  std::string group_id;
  std::int32_t generation = -1;
  std::string member_id;
  std::optional<std::string> instance_id;
};

namespace wt::rdkafka {

// Brokers have two codes for a fenced producer, and the user sees a third.
Code with_fencing_as_one_code(Code code);

class Transactions {
 public:
  Transactions(Client& client, Producer& producer);

  // A call that has timed out goes on in the background, and only the same call may follow it.
  Failure init(int timeout_ms);
  Failure begin();
  Failure send_offsets(PartitionOffsets offsets, const rd_kafka_consumer_group_metadata_s& group,
                       int timeout_ms);
  Failure commit(int timeout_ms);
  Failure abort(int timeout_ms);

  bool is_open() const noexcept { return state_ == State::open; }
  void add_partition(const PartitionId& partition);
  bool may_send(const PartitionId& partition) const;
  void note_failed_delivery() noexcept { has_failed_delivery_ = true; }
  // Only the first error of a transaction counts.
  void require_abort(Code code, const std::string& text);
  Connection* coordinator();
  void forget_coordinator() { coordinator_.forget(); }
  std::string unfinished_work() const;
  void receive();
  void work();

 private:
  enum class State : std::uint8_t {
    uninitialised,
    initialising,
    ready,
    open,
    abortable,
    flushing,  // This and the next three belong to the unfinished call, which is a commit or an abort.
    ending,
    renewing,  // The epoch is being bumped.
    ended,
  };
  enum class Operation : std::uint8_t { none, init, commit, abort };

  Failure check(Operation operation, std::initializer_list<State> allowed) const;
  Failure standing_failure() const;
  Failure end(Operation operation, int timeout_ms);
  Failure add_offsets(const std::string& group_id, TimeNs deadline_ns);
  Failure commit_offsets(const PartitionOffsets& offsets, const rd_kafka_consumer_group_metadata_s& group,
                         TimeNs deadline_ns);
  // Makes an error that no retry can cure a fatal or an abortable one.
  void fail(Code code, const char* request);
  void send_partitions();
  void send_end();
  void finish_end();

  Client& client_;
  Producer& producer_;
  const std::string id_;
  Coordinator coordinator_;
  std::map<std::string, Coordinator> group_coordinators_;
  State state_ = State::uninitialised;
  Operation unfinished_ = Operation::none;
  Failure abort_reason_;
  std::set<PartitionId> wanted_;
  std::set<PartitionId> added_;
  bool is_known_to_coordinator_ = false;  // Otherwise the transaction ends without a request.
  bool has_offsets_ = false;
  bool has_failed_delivery_ = false;
  bool has_request_ = false;
  TimeNs retry_at_ns_ = 0;
};

}  // namespace wt::rdkafka
