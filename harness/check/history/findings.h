// Takes what the checks find, and holds each anomaly against the events that can excuse it.
#pragma once

#include <cstdint>
#include <limits>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "harness/check/history/anomaly.h"
#include "harness/check/history/gaps.h"
#include "sim/clients/history.h"

namespace wt::clients {

// This moment follows all others.
inline constexpr History::Moment kEndOfRun = std::numeric_limits<History::Moment>::max();
inline constexpr std::int32_t kEveryPartition = -1;

// What an anomaly concerns.
struct Scope {
  History::Place place{"", kEveryPartition};
  History::Moment at = kEndOfRun;  // It had happened by this moment.
  std::string group{};             // A group or a subscription.
  std::optional<std::uint32_t>
      client{};  // It is set if only this client's mistake could explain the anomaly.
};

// An event that has voided a guarantee. It explains the later anomalies of its kinds that concern everything
// that it names.
struct Excuse {
  Gap gap = Gap::waived;
  std::string reason;  // It follows "because".
  AnomalyKinds kinds;
  History::Place place{"", kEveryPartition};
  std::string group{};
  std::optional<std::uint32_t> client{};
  std::string transactional_id{};
  History::Moment at = 0;

  auto operator<=>(const Excuse&) const = default;
};

// Why a model cannot tell whether what it has found is an anomaly. Without a reason, it is sure.
struct Doubt {
  std::string_view reason{};  // It follows "because".
  Gap gap = Gap::undecidable;

  explicit operator bool() const noexcept { return !reason.empty(); }
  // Returns this doubt if there is one, and else the other if its condition holds.
  Doubt or_if(bool condition, const Doubt& other) const { return *this || !condition ? *this : other; }
};

inline constexpr Doubt kFormerLeader{"a broker that had been replaced may have responded",
                                     Gap::former_leader};
inline constexpr Doubt kUnansweredDeletion{"a request to delete the group's offsets may have had its effect"};

// Something that was not judged or was excused, with a sentence about it.
using Omission = std::pair<Gap, std::string>;

class Findings {
 public:
  // The history must outlive it.
  explicit Findings(const History& history, std::vector<Excuse> excuses = {})
      : history_(&history), excuses_(std::move(excuses)) {}

  // Keeps the first anomaly of each kind that nothing excuses. With a doubt, it becomes an omission.
  void add(AnomalyKind kind, const Scope& scope, std::string what, const Doubt& doubt = {});
  void leave_out(Gap gap, std::string sentence) { omissions_.emplace(gap, std::move(sentence)); }
  void excuse(AnomalyKind kind, Gap gap, const std::string& reason);
  // Equal values or a doubt have kept a check from deciding.
  void note_ambiguous(AnomalyKind kind) { ambiguous_.insert(kind); }
  // Results name the first anomaly, so a check whose own order is arbitrary sorts what it has added.
  void sort_from(std::size_t first);

  const std::vector<Anomaly>& anomalies() const noexcept { return anomalies_; }
  const std::set<Omission>& omissions() const noexcept { return omissions_; }
  const std::set<AnomalyKind>& ambiguous() const noexcept { return ambiguous_; }
  bool has_excused() const noexcept { return has_excused_; }

 private:
  bool concerns(const Excuse& excuse, const Scope& scope) const;
  bool takes_part(std::uint32_t client, const Scope& scope) const;

  const History* history_;
  std::vector<Excuse> excuses_;
  std::vector<Anomaly> anomalies_;
  std::set<Omission> omissions_;
  std::set<AnomalyKind> ambiguous_;
  bool has_excused_ = false;
};

}  // namespace wt::clients
