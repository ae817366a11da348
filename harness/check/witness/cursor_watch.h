// Samples the cursor of each subscription that has a simulated consumer, in the metadata store and at its
// rightful owner. A stored cursor goes back only for a seek, and goes away only for a deletion. A cursor
// passes a message only if a consumer has acknowledged it, or a seek, a trim or a policy has skipped it.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "harness/check/witness/rotation.h"
#include "harness/check/witness/settings_watch.h"

namespace wt::harness::check {

class CursorWatch {
 public:
  // All must outlive it.
  CursorWatch(cluster::Cluster& cluster, clients::History& history, const clients::Audit& audit,
              const AppendLog& appends, const SettingsWatch& settings)
      : cluster_(cluster), history_(history), audit_(audit), appends_(appends), settings_(settings) {}

  // Call it after AppendLog::note_stored().
  void see_stored(const broker::Partition& leader, std::int64_t offset);
  void see_start(const broker::Partition& leader, std::string_view name, std::int64_t ordinal);
  void see_seek(const broker::Partition& leader, std::string_view name, std::int64_t ordinal);
  // An operator or a policy lets the subscription pass everything before the ordinal.
  void permit_skip(const broker::Partition& leader, std::string_view name, std::int64_t ordinal);
  void permit_deletion(const clients::History::Place& place, std::string_view name);

  // Samples at most so many cursors.
  void look(std::size_t most);
  void report(clients::Findings& findings) const;

 private:
  using Key = std::pair<clients::History::Place, std::string>;

  // The first unacknowledged entry in the metadata store and in the owner's memory.
  struct Marks {
    std::optional<std::int64_t> stored{};
    std::optional<std::int64_t> live{};
    bool is_loaded = false;

    bool operator==(const Marks&) const = default;
  };
  struct Track {
    Marks marks;
    clients::History::Moment judged_at = 0;
    std::size_t judged_seeks = 0;  // `History::seeks` had so many then.
    bool awaits_confirmation = false;
    std::set<std::int64_t> starts;  // Consumers have created the subscription at these entries.
    // Owners have begun these seeks, which the store may show at any later time.
    std::map<clients::History::Moment, std::int64_t> seeks;
    clients::History::Moment reset_at = 0;  // Earlier acknowledgements count no more.
    std::int64_t skips_before = 0;
    bool may_be_deleted = false;
    std::multimap<std::int64_t, std::size_t> deliveries;  // By entry, with the index in the history.
    std::optional<std::pair<clients::History::Moment, std::string>> problem;
  };
  // Where a cursor can have stood since the previous sample, before any acknowledgement.
  struct Origins {
    std::set<std::int64_t> marks{};
    bool may_be_absent = false;
  };
  // A stored entry that every subscription must deliver.
  struct DueEntry {
    std::int64_t first_ordinal = 0;
    std::int64_t offset = 0;
  };

  Track& track_of(const broker::Partition& leader, std::string_view name);
  void sample(const Key& key, Track& track);
  Marks marks_of(const Key& key, const broker::Partition& leader) const;
  // Also takes the seeks and deletions that clients know to be done out of the track.
  Origins take_origins(const Key& key, Track& track) const;
  // Returns what is wrong with the mark, or nothing.
  std::string check_mark(const Key& key, const Track& track, const std::set<std::int64_t>& origins,
                         std::int64_t mark, std::int64_t log_start) const;
  std::optional<std::int64_t> find_unacknowledged(const Key& key, const Track& track, std::int64_t from,
                                                  std::int64_t to, std::int64_t log_start) const;
  // Returns the first entry behind the acknowledgement that covers this one, or nothing.
  std::optional<std::int64_t> acknowledged_until(const Track& track, std::int64_t ordinal) const;

  cluster::Cluster& cluster_;
  clients::History& history_;
  const clients::Audit& audit_;
  const AppendLog& appends_;
  const SettingsWatch& settings_;
  std::map<Key, Track> tracks_;
  Rotation<Key> rotation_;
  std::map<clients::History::Place, std::map<std::int64_t, DueEntry>> due_;  // By the end of their ordinals.
  std::set<std::pair<std::string, std::string>> simulated_;  // These topics and names have such a consumer.
  std::size_t known_clients_ = 0;
  std::size_t known_deliveries_ = 0;
};

}  // namespace wt::harness::check
