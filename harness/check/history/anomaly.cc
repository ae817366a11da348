#include "harness/check/history/anomaly.h"

#include <array>
#include <string_view>

namespace wt::clients {
namespace {

struct AnomalyRow {
  std::string_view source;
  std::string_view name;
};

const AnomalyRow& anomaly_row(AnomalyKind kind) {
  static constexpr auto kRows = std::to_array<AnomalyRow>({
#define WT_ANOMALY(kind, source, name) {source, name},
#include "harness/check/history/anomalies.inc"
#undef WT_ANOMALY
  });
  static_assert(kRows.size() <= 8 * sizeof(AnomalyKinds));
  return kRows.at(static_cast<std::size_t>(kind));
}

}  // namespace

std::string anomaly_name(AnomalyKind kind) {
  return std::string(anomaly_row(kind).name);
}

std::string check_name(AnomalyKind kind) {
  return std::string(anomaly_row(kind).source) + "." + anomaly_name(kind);
}

bool is_of_storage(AnomalyKind kind) {
  return anomaly_row(kind).source == "storage";
}

}  // namespace wt::clients
