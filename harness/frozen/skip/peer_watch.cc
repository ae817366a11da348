#include "harness/frozen/skip/peer_watch.h"

#include <absl/strings/str_cat.h>

#include <algorithm>

#include "harness/core/text/text.h"
#include "harness/frozen/skip/socket_table.h"
#include "harness/host/system/linux/process_tree.h"

namespace wt::harness::skip {
namespace {

Obstacle obstacle_of(const Outsider& outsider, int pid) {
  std::string sentence =
      absl::StrCat(Descendants::describe_process(pid).sentence, " has ", outsider.connection);
  if (outsider.is_queued)
    return {"queue " + outsider.exemption,
            sentence + ", whose listen queue is full. The kernel retries in real time."};
  sentence += ", whose other end is outside the command.";
  if (!outsider.exemption.empty()) {
    absl::StrAppend(&sentence,
                    " Start that peer inside the command, or accept false timeouts with --exempt-peer ",
                    outsider.exemption, ".");
  }
  return {"peer " + printable(outsider.exemption), printable(sentence)};
}

}  // namespace

PeerWatch::PeerWatch(ClockPage& page, Exemptions exemptions)
    : exemptions_(std::move(exemptions)), inherited_(sockets_of(::getpid())), contacts_(page) {}

void PeerWatch::collect_contacts(std::uint64_t connections) {
  if (std::exchange(collected_connections_, connections) != connections) contacts_.collect();
}

std::optional<Obstacle> PeerWatch::look(const Descendants& tree, std::uint64_t connections, TimeNs real_ns) {
  cleared_connections_.reset();
  if (std::exchange(excused_, tree.excused()) != tree.excused()) settled_.clear();
  const std::map<std::uint64_t, int> owners = tree.sockets();
  std::set<std::uint64_t> own;
  std::set<std::uint64_t> excused;
  for (const auto& [inode, pid] : owners) {
    own.insert(inode);
    if (excused_.contains(pid)) excused.insert(inode);
  }
  for (const std::uint64_t inode : inherited_) own.erase(inode);
  if (!contacts_.is_empty() || !std::includes(settled_.begin(), settled_.end(), own.begin(), own.end())) {
    const StatusOr<std::vector<Socket>> sockets = read_socket_table();
    if (!sockets.ok()) return Obstacle{"sockets", std::string(message_of(sockets.status())) + "."};
    PeerReport report = find_outsider(*sockets, own, exemptions_, excused);
    settled_ = std::move(report.settled);
    if (const std::optional<Outsider>& outsider = report.outsider) {
      contacts_.prolong(outsider->exemption);
      const int pid = owners.at(outsider->inode);
      Obstacle obstacle = obstacle_of(*outsider, pid);
      // Maven downloads what it lacks before the tests start.
      if (tree.is_maven(pid)) obstacle.extra_patience_ns = kMinute_ns;
      return obstacle;
    }
    if (std::optional<Obstacle> contact = contacts_.find_recent(tree, *sockets, own, exemptions_, real_ns))
      return contact;
  }
  cleared_connections_ = connections;
  return std::nullopt;
}

}  // namespace wt::harness::skip
