// Notices a producer that writes to one partition under two forms of the topic's name.
//
// A client counts sequences for each name, so the partition would take the batches of the second name for
// retries, and acknowledge them unwritten.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <tuple>

#include "sim/broker/broker.h"
#include "sim/formats/records/record_batch.h"
#include "sim/kafka/server/controls.h"

namespace wt::kafka {

class ProducerNames {
 public:
  void note_alias() noexcept { has_aliases_ = true; }
  // Whether any client of the cluster has used an alias.
  bool has_aliases() const noexcept { return has_aliases_; }

  // Returns false if the batch belongs to a second count of sequences. `spelling` is empty if the request has
  // only the topic's id. The partition must have been found.
  bool admit(const broker::Found& found, const formats::BatchHeader& batch, std::string_view spelling);

 private:
  // The batch with which a producer has begun its latest epoch in a partition.
  struct FirstBatch {
    std::int16_t epoch = -1;
    std::string spelling;
    std::uint32_t crc = 0;
    bool is_contested = false;
  };

  std::map<std::tuple<std::int64_t, Uuid, std::int32_t>, FirstBatch> first_batches_;
  bool has_aliases_ = false;
};

// All brokers share it, because the second name may come after a failover. It is null without controls.
ProducerNames* producer_names_of(Controls* controls);

}  // namespace wt::kafka
