// Writes the data of a cluster as a dump, page by page.
//
// The first page fixes the metadata, the end of every log and the outcome of every transaction. So the dump
// shows one instant, even while clients go on writing.
#pragma once

#include <cstdint>
#include <deque>
#include <functional>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include "sim/cluster/cluster.h"
#include "sim/cluster/dump/pulsar_lines.h"
#include "sim/cluster/dump/steps.h"

namespace wt::cluster::dump {

struct Page {
  std::string text;  // It consists of whole lines.
  bool is_last = false;
  std::vector<std::string> notes;  // On the last page, these sentences say what was left out.
};

struct DumpOptions {
  std::set<std::string> topics;  // An empty set means all.
  bool is_for_restart = false;
  bool is_shut_down = false;
};

class Dumper : public std::enable_shared_from_this<Dumper> {
 public:
  Dumper(Cluster& cluster, DumpOptions options) : cluster_(cluster), options_(std::move(options)) {}

  // Calls `done` at once, or later if the cluster needs time. No call may follow an error or the last page.
  void next_page(std::function<void(StatusOr<Page>)> done);

 private:
  struct Log {
    PartitionLine bounds;
    std::optional<LogLine> saved;
    bool is_internal = false;
    bool is_compacted = false;
    Uuid topic_id;
    std::int64_t next_offset = 0;
    bool has_begun = false;
    broker::TransactionIndex transactions;
    std::set<broker::TransactionOwner> committing;  // Only the markers of these open ones are missing.
    std::vector<CursorTranslation> cursors;
  };

  bool includes(const std::string& topic) const;
  bool is_ready(Steps& steps) const;
  std::size_t page_bytes() const;
  void begin();
  void count_decided_commits();
  void append_end();
  void add_log(const controller::TopicState& topic, std::int32_t index, bool& has_compacted_copy);
  void append_committed_offsets();
  bool continue_page(Steps& steps);
  Task<Status> read_on(Log& log);
  Status append_entry(Log& log, const formats::Entry& entry);
  Page take_page();

  Cluster& cluster_;
  DumpOptions options_;
  std::uint32_t checksum_ = 0;  // It covers the earlier pages.
  bool has_begun_ = false;
  bool has_ended_ = false;
  std::deque<Log> logs_;
  std::string text_;
  std::size_t taken_bytes_ = 0;  // Earlier pages have had so much of `text_`.
  std::int64_t total_bytes_ = 0;
  int reads_ = 0;  // These belong to the present page.
  std::vector<std::string> notes_;
};

}  // namespace wt::cluster::dump
