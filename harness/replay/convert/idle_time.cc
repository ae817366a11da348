#include "harness/replay/convert/idle_time.h"

#include <algorithm>

#include "harness/replay/convert/kept_exchanges.h"

namespace wt::harness::convert {
namespace {

using Stretch = Jump;
using LinkAndApi = std::pair<std::size_t, std::string>;

// Returns stretches that are apart, in their order.
std::vector<Stretch> united(std::vector<Stretch> stretches) {
  std::ranges::stable_sort(stretches, {}, &Stretch::begin_ns);
  std::vector<Stretch> apart;
  for (const Stretch& next : stretches) {
    if (apart.empty() || next.begin_ns > apart.back().end_ns) apart.push_back(next);
    apart.back().end_ns = std::max(apart.back().end_ns, next.end_ns);
  }
  return apart;
}

// Returns the stretches in which something else than a request happens, or a silence leads to a timeout.
std::vector<Stretch> eventful_stretches(const Wire& wire, const Transcript& transcript) {
  std::vector<Stretch> all = {{transcript.begin_ns, transcript.begin_ns}};
  for (const Action& action : transcript.actions) {
    if (action.kind == Action::Kind::command) all.push_back({action.begin_ns, action.end_ns});
  }
  for (const Hit& hit : wire.hits) all.push_back({hit.at.time_ns, hit.at.time_ns});
  for (const Expiry& expiry : wire.expiries) all.push_back({expiry.at.time_ns, expiry.at.time_ns});
  DurationNs longest_session_ns = 0;
  for (const Exchange& exchange : wire.exchanges) {
    const Link& link = wire.links[exchange.link];
    if (exchange.purpose == Purpose::heartbeat || link.session_timeout_ms > 0)
      longest_session_ns = std::max(longest_session_ns, session_ns(link));
  }
  for (const TimeNs time_ns : wire.timeouts_ns) all.push_back({time_ns - longest_session_ns, time_ns});
  return all;
}

// Whether it leaves the cluster as it was, and raw steps lack it anyway.
bool is_negligible(const Exchange& exchange) {
  return !exchange.is_struck && exchange.error.empty() &&
         (exchange.is_idle || exchange.only_reads() ||
          (!exchange.response && exchange.purpose == Purpose::fetch));
}

}  // namespace

std::optional<Wire> without_idle_time(const Wire& wire, const Transcript& transcript) {
  std::vector<Stretch> busy = eventful_stretches(wire, transcript);
  std::vector<std::size_t> repeated;
  std::map<LinkAndApi, const Exchange*> latest;
  for (std::size_t index = 0; index < wire.exchanges.size(); ++index) {
    const Exchange& exchange = wire.exchanges[index];
    if (is_negligible(exchange)) continue;
    const Exchange* const earlier = std::exchange(latest[{exchange.link, exchange.api}], &exchange);
    if (earlier != nullptr && exchange.error.empty() && repeats(exchange, *earlier)) {
      repeated.push_back(index);
    } else {
      busy.push_back({exchange.asked.time_ns, exchange.ended.time_ns});
    }
  }
  busy = united(std::move(busy));
  std::optional<Wire> quiet;
  // For each idle time, which is known by its beginning, the latest repeats in it.
  std::map<std::pair<TimeNs, LinkAndApi>, std::size_t> last_repeats;
  for (const std::size_t index : repeated) {
    const Exchange& exchange = wire.exchanges[index];
    const auto next = std::ranges::upper_bound(busy, exchange.asked.time_ns, {}, &Stretch::begin_ns);
    if (next == busy.begin() || std::prev(next)->end_ns >= exchange.asked.time_ns) continue;
    const TimeNs begin_ns = std::prev(next)->end_ns;
    const auto [last, is_first] = last_repeats.try_emplace({begin_ns, {exchange.link, exchange.api}}, index);
    if (is_first) continue;
    if (!quiet) quiet = wire;
    quiet->exchanges[std::exchange(last->second, index)].is_idle = true;
    quiet->jumps.push_back({begin_ns, exchange.asked.time_ns});
  }
  if (quiet) quiet->jumps = united(std::move(quiet->jumps));
  return quiet;
}

}  // namespace wt::harness::convert
