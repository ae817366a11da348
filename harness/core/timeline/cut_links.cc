#include "harness/core/timeline/cut_links.h"

#include "sim/formats/text/utf8.h"

namespace wt::harness {

bool CutLinks::on_record(const TraceRecord& record) {
  switch (record.label->hash) {
    case ("network.block"_label).hash():
      set(record, &Cut::blocked, true);
      return true;
    case ("network.unblock"_label).hash():
      set(record, &Cut::blocked, false);
      return true;
    case ("network.clog"_label).hash():
      set(record, &Cut::clogged, true);
      return true;
    case ("network.unclog"_label).hash():
      set(record, &Cut::clogged, false);
      return true;
    default:
      return false;
  }
}

void CutLinks::set(const TraceRecord& record, bool Cut::*kind, bool value) {
  const std::pair ends(static_cast<NodeId>(record.a), static_cast<NodeId>(record.b));
  Cut& cut = cuts_[ends];
  cut.*kind = value;
  if (!cut.blocked && !cut.clogged) cuts_.erase(ends);
}

cluster::json::array CutLinks::describe(const Links& links) const {
  cluster::json::array out;
  for (const auto& [ends, cut] : cuts_) {
    cluster::json::object item;
    item["sender"] = as_utf8(std::string(links.node_name(ends.first)));
    item["receiver"] = as_utf8(std::string(links.node_name(ends.second)));
    item["blocked"] = cut.blocked;
    item["clogged"] = cut.clogged;
    out.emplace_back(std::move(item));
  }
  return out;
}

}  // namespace wt::harness
