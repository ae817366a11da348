#include "harness/skip/peer_watch.h"

#include <absl/strings/str_cat.h>

#include <algorithm>

#include "harness/gateway/process_tree.h"
#include "harness/skip/socket_table.h"
#include "harness/timeline/text.h"

namespace wt::harness::skip {

PeerWatch::PeerWatch(Exemptions exemptions)
    : exemptions_(std::move(exemptions)), inherited_(sockets_of(::getpid())) {}

std::optional<Obstacle> PeerWatch::look(const Descendants& tree, std::uint64_t connections) {
  cleared_connections_.reset();
  const std::map<std::uint64_t, int> owners = tree.sockets();
  std::set<std::uint64_t> own;
  for (const auto& [inode, pid] : owners) own.insert(inode);
  for (const std::uint64_t inode : inherited_) own.erase(inode);
  if (!std::includes(settled_.begin(), settled_.end(), own.begin(), own.end())) {
    const StatusOr<std::vector<Socket>> sockets = read_socket_table();
    if (!sockets.ok()) return Obstacle{"sockets", std::string(message_of(sockets.status())) + "."};
    PeerReport report = find_outsider(*sockets, own, exemptions_);
    settled_ = std::move(report.settled);
    if (const std::optional<Outsider>& outsider = report.outsider) {
      std::string sentence =
          absl::StrCat(Descendants::describe_process(owners.at(outsider->inode)).sentence, " has ",
                       outsider->connection, ", whose other end is outside the command.");
      if (!outsider->exemption.empty()) {
        absl::StrAppend(&sentence,
                        " Start that peer inside the command, or accept false timeouts with --exempt-peer ",
                        outsider->exemption, ".");
      }
      return Obstacle{"peer " + printable(outsider->exemption), printable(sentence)};
    }
  }
  cleared_connections_ = connections;
  return std::nullopt;
}

}  // namespace wt::harness::skip
