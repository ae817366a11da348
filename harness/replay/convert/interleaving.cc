#include "harness/replay/convert/interleaving.h"

#include <algorithm>
#include <utility>

namespace wt::harness::convert {

std::vector<std::vector<std::size_t>> simultaneous_commands(const Wire& wire) {
  std::vector<std::vector<std::size_t>> groups;
  std::map<std::int32_t, std::size_t> latest;  // by broker
  for (std::size_t index = 0; index < wire.exchanges.size(); ++index) {
    const Exchange& one = wire.exchanges[index];
    const Link& link = wire.links[one.link];
    if (!link.is_pulsar || one.api.empty() || one.only_reads() || one.before_pause) continue;
    const auto [group, is_new] = latest.try_emplace(link.broker, groups.size());
    const Exchange& first = is_new ? one : wire.exchanges[groups[group->second].front()];
    // A rule that is added for a later command would strike an earlier one.
    if (is_new || first.batch != one.batch || first.read_ns != one.read_ns || one.is_struck) {
      group->second = groups.size();
      groups.emplace_back();
    }
    groups[group->second].push_back(index);
  }
  const auto connection_of = [&wire](std::size_t index) {
    return wire.links[wire.exchanges[index].link].first_of_connection;
  };
  std::erase_if(groups, [&](const std::vector<std::size_t>& group) {
    return std::ranges::count(group, connection_of(group.front()), connection_of) == std::ssize(group);
  });
  return groups;
}

std::map<std::size_t, Moment> postponed_exchanges(const Wire& wire) {
  const auto connection_of = [&wire](const Exchange& one) {
    return wire.links[one.link].first_of_connection;
  };
  const auto end_of = [](const Exchange& one) { return one.response ? one.ended : *one.appended; };
  std::map<std::uint64_t, const Exchange*> stored;  // by their ends
  for (const Exchange& one : wire.exchanges) {
    if (!one.log.first.empty() && (one.response ? one.error.empty() : one.appended.has_value()))
      stored[end_of(one).sequence] = &one;
  }
  std::map<const Exchange*, Moment> overtaken;
  std::map<Place, const Exchange*> latest;
  for (const auto& [sequence, write] : stored) {
    const Exchange* const before = std::exchange(latest[write->log], write);
    if (before == nullptr || connection_of(*before) == connection_of(*write)) continue;
    if (const Moment end = end_of(*before);
        end.sequence > write->asked.sequence && end.time_ns == write->read_ns)
      overtaken[write] = end;
  }
  // A connection keeps its order.
  std::map<std::size_t, Moment> postponed;
  std::map<std::size_t, Moment> earliest;  // by connection
  for (std::size_t index = 0; index < wire.exchanges.size(); ++index) {
    const Exchange& one = wire.exchanges[index];
    Moment& moment = earliest[connection_of(one)];
    if (const auto own = overtaken.find(&one);
        own != overtaken.end() && own->second.sequence > moment.sequence)
      moment = own->second;
    if (!one.api.empty() && moment.sequence > one.asked.sequence) postponed[index] = moment;
  }
  return postponed;
}

}  // namespace wt::harness::convert
