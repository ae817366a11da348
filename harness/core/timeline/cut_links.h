// The links that are blocked or clogged now, as the trace has announced them.
#pragma once

#include <map>
#include <utility>

#include "sim/cluster/json_fields.h"
#include "sim/network/links.h"

namespace wt::harness {

class CutLinks {
 public:
  // Returns false if records with that label never matter here.
  bool on_record(const TraceRecord& record);
  // Returns them as the field `links` of the live view has them.
  cluster::json::array describe(const Links& links) const;

 private:
  struct Cut {
    bool blocked = false;
    bool clogged = false;
  };
  void set(const TraceRecord& record, bool Cut::*kind, bool value);

  std::map<std::pair<NodeId, NodeId>, Cut> cuts_;  // The key is the sender and the receiver.
};

}  // namespace wt::harness
