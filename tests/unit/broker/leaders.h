// Brokers that lead one partition over the stream storage, one after the other.
#pragma once

#include <memory>
#include <utility>

#include "sim/broker/partition.h"
#include "sim/broker/shared_log.h"
#include "sim/formats/records/record_batch.h"
#include "tests/unit/stream/world.h"

namespace wt::broker {

struct Leaders {
  struct Part final : ProcessPart {
    std::shared_ptr<Partition> partition;
  };

  // The leader before it crashes.
  void lead(std::int32_t broker) {
    if (partition != nullptr) world.crash(leader);
    follow(broker);
  }
  // The leader before it lives on, and does not know yet.
  void follow(std::int32_t broker) {
    leader = broker;
    stream::StreamStorage& storage = world.start(broker);
    Process& process = world.process(broker);
    auto log = std::make_unique<SharedLog>(storage, stream::partition_key(), "orders");
    PartitionIdentity identity;
    identity.topic = "orders";
    identity.index = 0;
    identity.broker = broker;
    partition = process.emplace<Part>().partition =
        std::make_shared<Partition>(process, world.rules, identity, std::move(log));
    partition->set_settings(settings);
    partition->become_leader(++epoch);
    pass(kSecond_ns);
  }
  void pass(DurationNs time_ns) { world.kernel.run_until(world.kernel.now() + time_ns); }
  ProduceResult produce(const Slice& batch) {
    const AdmissionOptions options;
    return *world.run(leader, partition->produce(batch, options));
  }
  ProduceResult produce(std::int32_t sequence) {
    formats::BatchOptions options;
    options.producer_id = 7;
    options.producer_epoch = 0;
    options.base_sequence = sequence;
    formats::BatchBuilder builder(options);
    formats::NewRecord record;
    record.value = "v";
    record.timestamp_ms = 1000 + sequence;
    return produce(builder.add(record).build());
  }
  Refusal delete_before(std::int64_t offset) { return *world.run(leader, partition->delete_before(offset)); }
  std::size_t checkpoints() { return world.objects.items("c1/k/").size(); }

  stream::World world;
  PartitionSettings settings;
  std::shared_ptr<Partition> partition;
  std::int32_t leader = 0;
  std::int32_t epoch = 0;
};

}  // namespace wt::broker
