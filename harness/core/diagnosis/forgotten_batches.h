// Explains what becomes of an idempotent producer's retry when a restarted broker has forgotten its batch: a
// refusal, after which the client gives up or stores a duplicate with a new epoch, or a duplicate at once.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <tuple>

#include "harness/core/diagnosis/write_notes.h"

namespace wt::harness::diagnosis {

class ForgottenBatches final : public Observer {
 public:
  explicit ForgottenBatches(WriteNotes& notes) : notes_(notes) {}

  void forget();

  void on_replica_restart(const events::ReplicaRestart& event) override;
  void on_out_of_order_batch(const events::OutOfOrderBatch& event) override;
  void on_append(const events::Append& event) override;

 private:
  struct Refused {
    std::multimap<std::uint64_t, std::int64_t> offsets{};  // of that batch and the later ones, by retry_key()
    std::int32_t broker = -1;
    std::int64_t producer_id = -1;
    std::int16_t producer_epoch = -1;
  };

  void note_duplicate(const broker::Partition& leader, const formats::EntryHeader& entry,
                      std::string_view client, std::int64_t original, const std::string& cause);

  WriteNotes& notes_;
  // The first refused batch, by topic, partition and client id. A client may come back with another producer
  // id.
  std::map<std::tuple<Uuid, std::int32_t, std::string>, Refused> refused_;
  // By topic, partition and producer id.
  std::map<std::tuple<Uuid, std::int32_t, std::int64_t>, broker::ProducerStates> dropped_;
};

}  // namespace wt::harness::diagnosis
