// Samples where groups and share groups stand, as their rightful coordinators have it. A position that is
// lost or shifted thus shows although no client asks for it before a later step replaces it.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

#include "harness/check/witness/rotation.h"
#include "harness/check/witness/settings_watch.h"

namespace wt::harness::check {

struct ShareStarts {
  // The first look after a request or a change has found this start, which is -1 if there is none.
  struct Sample {
    std::int64_t start = -1;
    clients::History::Moment at = 0;
    bool follows_stall = false;  // A call between brokers may have come late.
  };
  std::map<std::pair<std::string, clients::History::Place>, std::vector<Sample>> samples;
  // From each of these moments until its value, every broker knew all metadata, and so none was deposed.
  std::map<clients::History::Moment, clients::History::Moment> agreements;
};

class PositionSamples {
 public:
  // All must outlive it. The samples of a group become its `History::offset_reads`.
  PositionSamples(const cluster::Cluster& cluster, clients::History& history, const clients::Audit& audit,
                  const SettingsWatch& settings, const ExcuseWatch& excuses)
      : cluster_(cluster), history_(history), audit_(audit), settings_(settings), excuses_(excuses) {}

  // Samples at most so many positions of each kind.
  void look(std::size_t most);
  void see_metadata_commit(controller::MetadataOffset end);
  void watch_share_group(const std::string& group) { share_groups_.try_emplace(group); }

  // A share coordinator that is loading its log looks like one that has lost a start. So the judge asks
  // whether one is missing, and lets the coordinators load before it has that noted.
  bool misses_share_starts() const { return !missing_share_starts().empty(); }
  void note_missing_share_starts();

  const ShareStarts& share_starts() const noexcept { return share_starts_; }

 private:
  using Key = std::pair<std::string, clients::History::Place>;
  // It changes when an admin client sends a request, or gets the response to the latest one.
  using RequestProgress = std::pair<std::size_t, clients::History::Moment>;

  struct OffsetRegister {
    std::size_t last_write = 0;
    // The offset, the last write, the moments of its two confirmations, and the requests.
    std::optional<std::tuple<std::int64_t, std::size_t, clients::History::Moment, clients::History::Moment,
                             RequestProgress>>
        sampled{};
  };

  RequestProgress request_progress() const;
  void note_agreement();
  // Returns nothing while the group has no rightful coordinator, or a transaction has an offset pending.
  std::optional<std::int64_t> stable_offset(const Key& key) const;
  void sample_offset(const Key& key, OffsetRegister& known);
  void sample_share_group(const std::string& group, RequestProgress& sampled);
  std::vector<Key> missing_share_starts() const;

  const cluster::Cluster& cluster_;
  clients::History& history_;
  const clients::Audit& audit_;
  const SettingsWatch& settings_;
  const ExcuseWatch& excuses_;
  std::size_t known_writes_ = 0;
  std::size_t known_clients_ = 0;
  std::map<Key, OffsetRegister> registers_;
  Rotation<Key> register_rotation_;
  std::map<std::string, RequestProgress> share_groups_;
  Rotation<std::string> share_rotation_;
  ShareStarts share_starts_;
  controller::MetadataOffset committed_end_ = 0;
};

}  // namespace wt::harness::check
