// What every checker reports. anomalies.inc defines the kinds.
#pragma once

#include <cstdint>
#include <string>

#include "sim/faults/point.h"

namespace wt::clients {

enum class AnomalyKind : std::uint8_t {
#define WT_ANOMALY(kind, source, name) kind,
#include "harness/check/history/anomalies.inc"
#undef WT_ANOMALY
};
using AnomalyKinds = EnumSet<AnomalyKind>;

// These return "aborted-read" and "history.aborted-read".
std::string anomaly_name(AnomalyKind kind);
std::string check_name(AnomalyKind kind);
// Whether the stored log shows it, and not the clients' history alone.
bool is_of_storage(AnomalyKind kind);

struct Anomaly {
  AnomalyKind kind = AnomalyKind::lost;
  std::string what;  // A sentence.
  std::string topic{};
};

}  // namespace wt::clients
