// The changes to a cluster's data since its last save, as lines that `serve --data` appends to that save.
// docs/reference/dump-format.md has the lines, and saved_cluster.h reads them.
//
// A save takes time and needs every leader. These lines need neither, so they can precede each response.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "sim/cluster/cluster.h"

namespace wt::cluster::dump {

// Returns the size of the records that the logs still have.
std::int64_t kept_bytes(Cluster& cluster);

// Create it before the cluster has a topic. It changes nothing in the run.
class ChangeLog final : public Observer {
 public:
  // It is called at the instant that a save shows, with what take() would return.
  using OnSave = std::function<void(const std::string& earlier_changes)>;

  // No change before the first save is written.
  ChangeLog(Cluster& cluster, OnSave on_save);
  ChangeLog(const ChangeLog&) = delete;
  ChangeLog& operator=(const ChangeLog&) = delete;
  ~ChangeLog() override;

  // Returns the changes since the last call, which a reader takes together or not at all. The text is valid
  // until the simulation goes on.
  const std::string& take();

  void on_append(const events::Append& append) override;
  void on_log_change(const events::LogChange& change) override;
  void on_save_start(const events::SaveStart& start) override;

 private:
  // What the written lines say of a partition.
  struct Log {
    std::string start_of_line;
    std::int32_t leader_epoch = -1;
    std::int64_t start_offset = 0;
    std::int64_t end_offset = 0;
    bool is_sealed = false;
    broker::EpochCache epochs{};
    // The shared log may commit these, and a later leader may be the first to know.
    std::vector<formats::Entry> attempts{};
  };

  Log* log_of(const broker::Partition& leader);
  void write_bounds(Log& log, const broker::Partition& leader);
  void write_committed_attempts(Log& log, const broker::Partition& leader);
  void write_replicated_entries(Log& log, const broker::Partition& leader);
  void note_key(std::string_view key);
  void note_image();
  void write_part(const std::string& part);
  void write_cursor(const std::string& key);
  void forget_taken();

  Cluster& cluster_;
  const OnSave on_save_;
  const std::string cursor_root_;
  const std::string schema_root_;
  bool has_save_ = false;
  controller::ImagePtr image_;
  std::map<std::pair<Uuid, std::int32_t>, Log> logs_;
  std::map<std::string, std::vector<std::string>> parts_;  // Their lines, as saved_cluster.h divides them.
  std::set<std::string> changed_parts_;
  std::set<std::string> changed_cursors_;
  std::string text_;
  bool is_taken_ = false;
  Observation observation_;
};

}  // namespace wt::cluster::dump
