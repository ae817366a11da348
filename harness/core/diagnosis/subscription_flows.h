// Follows what each Pulsar subscription has delivered of each partition, to name the entries that it skips or
// delivers again because of something that its consumers have not asked for.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>

#include "harness/core/diagnosis/flow_notes.h"
#include "harness/core/diagnosis/trouble_history.h"
#include "sim/faults/events.h"
#include "sim/pulsar/events.h"
#include "sim/pulsar/wire/command_types.h"

namespace wt::pulsar {
class Cursor;
}

namespace wt::harness::diagnosis {

class SubscriptionFlows final : public Observer, Context {
 public:
  explicit SubscriptionFlows(const Context& context) : Context(context) {}

  // A consumer creates the subscription at that ordinal.
  void add_start(const broker::Partition& log, const std::string& name, std::int64_t start);
  // A consumer has closed or lost its connection. `partition` is a subject_key().
  void add_departure(std::uint64_t partition, const std::string& name);
  // Returns a clause if a fault has cut off a command that the entry `mark` may have needed, or nothing.
  std::string cut_off_text(const broker::Partition& log, const std::string& name, std::int64_t mark) const;
  bool has_delivered(const broker::Partition& log, const std::string& name, std::int64_t ordinal) const;
  // Messages may expire unread in a subscription that nobody uses, so these two are for one with a consumer.
  // The first returns a clause about the entries that have expired, or nothing, and the second notes them.
  std::string expiry_text(const broker::Partition& log, const std::string& name) const;
  void note_expiry(const broker::Partition& log, const std::string& name);
  void examine(Findings& found) const { notes_.examine(found); }
  void forget();

  void on_cursor_move(const events::CursorMove& move) override;
  void on_dispatch(const events::Dispatch& event) override;
  void on_process_change(const events::ProcessChange& change) override;
  void on_fault_hit(const events::FaultHit& event) override;
  void on_pulsar_request(const events::PulsarRequest& event) override;
  void on_intervention(const Intervention& intervention) override;

 private:
  // The latest delivery of an entry that has been delivered before.
  struct Redelivery {
    std::uint32_t count = 0;
    std::int32_t leader_epoch = 0;
    int deliveries = 1;
    int restarts = 0;  // So often the count has begun again with the topic, and
    int falls = 0;     // so often it has become lower.
  };
  // An ACK, a FLOW or a request to redeliver that has had no effect.
  struct CutOff {
    std::string clause;
    std::int64_t end = 0;  // The entries before it had been delivered.
    // The first unacknowledged entry when one of these was delivered again.
    std::optional<std::int64_t> mark_at_redelivery{};
  };
  struct Flow {
    Uuid topic_id;
    std::int64_t first = -1;
    std::int64_t end = -1;  // It has delivered no entry from here on.
    std::int32_t leader_epoch = -1;
    bool has_left = false;  // A consumer has left since the last delivery.
    std::optional<Lapse> repeat;
    std::optional<Lapse> expired_entries;
    std::optional<Lapse> own_expiry;  // Its range is empty, and lies at the first unacknowledged entry.
    std::map<std::int64_t, Redelivery> redeliveries;
    std::map<pulsar::CommandType, CutOff> cut_offs;  // the latest of each command
    std::weak_ptr<const pulsar::Cursor> cursor;
    ProcessId owner = 0;
    TimeNs owner_died_ns = 0;
    std::map<std::int64_t, std::int64_t> acknowledged;  // The ranges that it knew then, from end to start.
  };
  using Key = std::pair<std::uint64_t, std::uint64_t>;  // subject_key(), and the hash of the name

  static Key key_of(const broker::Partition& log, const std::string& name);
  Flow& flow_of(const broker::Partition& log, const std::string& name);
  const Flow* find_flow(const broker::Partition& log, const std::string& name) const;
  void find_lost_acknowledgement(Flow& flow, std::int64_t ordinal) const;
  void count_redelivery(Flow& flow, const broker::Partition& log, const std::string& name,
                        std::int64_t ordinal, std::uint32_t count);

  FlowNotes notes_{entries_text};
  std::map<Key, Flow> flows_;
  // The commands that a rule has struck but that may still be handled, by connection and type.
  std::map<std::pair<std::uint64_t, pulsar::CommandType>, Key> postponed_;
  bool is_resetting_ = false;
};

}  // namespace wt::harness::diagnosis
