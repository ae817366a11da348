// What transaction coordinators and the owners of topics ask each other.
#pragma once

#include <cstdint>

#include "sim/pulsar/transactions/transaction.h"

namespace wt::pulsar {

// From a coordinator to the owner of a participant's topic.
struct EndOnParticipant {
  struct Response {
    bool durable = false;
  };
  TxnId id;
  bool commit = false;
  Participant participant;
  std::uint64_t complete_before =
      0;  // All of the coordinator's transactions below this sequence are complete.
};

// From an owner that has had messages or acknowledgements of a transaction for a long time.
struct AskIfStray {
  struct Response {
    bool is_stray = false;  // The transaction is complete or has never existed, so nobody will end them.
  };
  TxnId id;
};

}  // namespace wt::pulsar
