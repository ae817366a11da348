// The faults of a replicated log take several commands, which are given here at the right moments. A rule
// holds the Produce that the fault is aimed at until the cluster is prepared. The commands are recorded, so a
// replay needs none of this.
#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "harness/host/session/session.h"
#include "harness/search/names.h"
#include "harness/search/trial.h"

namespace wt::harness::search {

class ReplicationFault {
 public:
  // It gets a line for the timeline, and whether the fault has struck with it.
  using Log = std::function<void(const std::string& text, bool struck)>;

  // `topic` is the filter of the rule with the id `rule`.
  ReplicationFault(Session& session, Kind kind, std::string topic, std::uint32_t rule, Log log,
                   std::function<TimeNs()> now_ns);

  // Takes the next step if it is due. It must not be called on the driver's thread.
  void poll();
  bool is_under_way() const { return stage_ != Stage::armed && stage_ != Stage::over; }

 private:
  enum class Stage : std::uint8_t { armed, writing, written, electing, down, over };

  std::vector<cluster::PartitionView> partitions();
  json::value execute(const json::object& command);
  void take_down(const char* command, std::int32_t broker, const std::string& how);
  void restart_brokers();
  void remove_hold();
  void enter(Stage stage, std::chrono::milliseconds limit);

  void prepare();
  bool find_target();
  void strike();
  bool has_new_leader();

  Session& session_;
  Kind kind_;
  std::string topic_;
  std::uint32_t rule_;
  Log log_;
  std::function<TimeNs()> now_ns_;
  Stage stage_ = Stage::armed;
  TimeNs deadline_ns_ = 0;
  std::vector<cluster::PartitionView> before_;
  cluster::PartitionView target_;  // This is the first partition that the service has written to since.
  std::optional<std::int64_t> hold_;
  std::vector<std::int32_t> down_;
};

}  // namespace wt::harness::search
