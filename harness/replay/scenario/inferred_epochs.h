// Real clients do not tell their producer epochs, so those of a history file follow from the order of its
// events.
#pragma once

#include <cstdint>
#include <map>
#include <string>

#include "sim/clients/history.h"

namespace wt::harness::scenario {

// Fills `History::epochs`. Each call stands for an event at the history's last moment.
class InferredEpochs {
 public:
  explicit InferredEpochs(clients::History& history) : history_(history) {}

  // Only a client's first call counts, because a history may describe a client several times.
  void initialize(std::uint32_t client, const std::string& transactional_id, bool is_version_2);
  void begin(std::uint32_t client, std::uint32_t transaction);
  void acknowledge_write(std::uint32_t transaction);
  void end(std::uint32_t transaction, clients::Fate fate);

 private:
  struct CoordinatorState {
    std::int16_t epoch = -1;
    bool is_ongoing = false;
  };

  clients::History& history_;
  std::map<std::string, std::int64_t> producer_ids_;                    // By transactional id.
  std::map<std::int64_t, CoordinatorState> states_;                     // By producer id.
  std::map<std::uint32_t, clients::History::ProducerEpoch> producers_;  // By client.
};

}  // namespace wt::harness::scenario
