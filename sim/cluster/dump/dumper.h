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

class Dumper : public std::enable_shared_from_this<Dumper> {
 public:
  // An empty set of topics means all.
  Dumper(Cluster& cluster, std::set<std::string> topics) : cluster_(cluster), topics_(std::move(topics)) {}

  // Calls `done` at once, or later if the cluster needs time. No call may follow an error or the last page.
  void next_page(std::function<void(StatusOr<Page>)> done);

 private:
  struct Log {
    PartitionLine bounds;
    Uuid topic_id;
    std::int64_t next_offset = 0;
    bool has_begun = false;
    broker::TransactionIndex transactions;
    std::vector<CursorTranslation> cursors;
  };

  bool includes(const std::string& topic) const;
  bool is_ready(Steps& steps) const;
  void begin();
  void add_log(const controller::TopicState& topic, std::int32_t index, bool& has_compacted_copy);
  void append_committed_offsets();
  bool continue_page(Steps& steps);
  Task<Status> read_on(Log& log);
  Status append_entry(Log& log, const formats::Entry& entry);
  Page take_page();

  Cluster& cluster_;
  std::set<std::string> topics_;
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
