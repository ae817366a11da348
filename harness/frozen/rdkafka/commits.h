// A consumer's offsets at its group coordinator: commits, and the offsets from which partitions start.
#pragma once

#include <list>
#include <memory>

#include "harness/frozen/rdkafka/client.h"
#include "sim/kafka/wire/messages/offsets.h"

namespace wt::rdkafka {

struct Commit {
  std::optional<PartitionOffsets>
      offsets;  // Without them, the stored offsets of the assignment are committed.
  bool is_automatic = false;
  std::shared_ptr<Queue> queue;  // It gets the result as an event with this callback.
  CommitCallback callback = nullptr;
  void* opaque = nullptr;

  std::optional<Code> result;
  bool is_sent = false;
  int retries = 0;
  TimeNs retry_at_ns = 0;
  TimeNs deadline_ns = 0;  // It waits for a coordinator until then.
};

class Commits {
 public:
  Commits(Client& client, Group& group);

  std::shared_ptr<Commit> submit(Commit commit);
  void commit_automatically(std::optional<PartitionOffsets> offsets);
  // The legacy consumer's partitions are committed automatically too, and once more when they are removed.
  void add_legacy_partition(const PartitionId& id) { legacy_partitions_.insert(id); }
  void remove_legacy_partition(const PartitionId& id);
  bool is_idle() const noexcept { return pending_.empty(); }
  // Waits for the committed offsets of these partitions.
  Code fetch(PartitionOffsets& offsets, TimeNs deadline_ns);
  void work();

 private:
  PartitionOffset uncommitted_offset(const PartitionId& id) const;
  void send(const std::shared_ptr<Commit>& commit, Connection& connection);
  void on_response(const std::shared_ptr<Commit>& commit, Code code,
                   const kafka::OffsetCommitResponse& response);
  void finish(const std::shared_ptr<Commit>& commit, Code code);
  void fetch_starting_offsets();
  kafka::OffsetFetchRequest fetch_request(const PartitionOffsets& offsets) const;
  // Returns the error of the whole request, or that of a partition for which it should be repeated.
  Code take_fetched(Code code, const kafka::OffsetFetchResponse& response, PartitionOffsets& offsets);

  Client& client_;
  Group& group_;
  const ConsumerSettings& settings_;
  std::list<std::shared_ptr<Commit>> pending_;
  std::set<PartitionId> legacy_partitions_;
  TimeNs automatic_at_ns_;
  bool is_fetching_ = false;
  TimeNs fetch_at_ns_ = 0;
};

}  // namespace wt::rdkafka
