// The settings of a run on which the models of records, responses and schemas depend.
#pragma once

#include <set>
#include <string>

#include "harness/check/history/history_check.h"
#include "sim/cluster/cluster.h"
#include "sim/cluster/json_fields.h"

namespace wt::harness::scenario {

class SettingsWatch {
 public:
  // It takes each command before that is carried out.
  void see(const cluster::json::object& call, const cluster::Cluster& cluster);
  void look(const cluster::Cluster& cluster);
  void complete(const cluster::Cluster& cluster, clients::Audit& audit) const;

 private:
  std::set<std::string> append_times_;
  std::set<std::string> trimmed_;
  bool may_be_cleared_ = false;
  bool may_trim_any_ = false;
  bool has_changed_policies_ = false;
};

}  // namespace wt::harness::scenario
