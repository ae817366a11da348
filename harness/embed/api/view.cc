// What the predicate of a wait sees.
#include "absl/strings/str_cat.h"
#include "harness/embed/api/cluster_impl.h"
#include "sim/cluster/topic_names.h"

namespace wavetank {
inline namespace v1 {

TimePoint View::now() const {
  return detail::to_time_point(impl_.cluster().kernel().now());
}

bool View::has_topic(std::string_view topic) const {
  return impl_.cluster().partition(wt::cluster::resolve_topic(impl_.cluster(), topic), 0).has_value();
}

Partition View::partition(std::string_view topic, int number) const {
  const auto view = impl_.cluster().partition(wt::cluster::resolve_topic(impl_.cluster(), topic), number);
  if (view) return detail::to_partition(*view);
  Partition none;
  none.topic = std::string(topic);
  none.partition = number;
  return none;
}

Group View::group(std::string_view id) const {
  const auto view = impl_.cluster().group(id);
  if (view) return detail::to_group(impl_.cluster(), *view);
  Group none;
  none.id = std::string(id);
  return none;
}

std::vector<Subscription> View::subscriptions(std::string_view topic) const {
  std::vector<Subscription> all;
  if (const auto views = wt::cluster::subscriptions_of(impl_.cluster(), std::string(topic))) {
    for (const wt::cluster::SubscriptionView& view : *views) all.push_back(detail::to_subscription(view));
  }
  return all;
}

Transaction View::transaction(std::string_view id) const {
  const auto view = wt::cluster::find_transaction(impl_.cluster(), id);
  if (view) return detail::to_transaction(*view);
  Transaction none;
  none.id = std::string(id);
  return none;
}

std::int64_t View::backlog(std::string_view topic, std::string_view subscription) const {
  const detail::json::object state =
      wt::cluster::parse_answer(impl_.query({{"get", "subscription"},
                                             {"topic", wt::cluster::json_view(topic)},
                                             {"subscription", wt::cluster::json_view(subscription)}}));
  const detail::json::value* const backlog = state.if_contains("backlog");
  return backlog == nullptr ? Subscription::kUnknownBacklog : backlog->to_number<std::int64_t>();
}

BrokerStatus View::broker(int id) const {
  if (!impl_.cluster().has_broker(id))
    throw Error(ErrorCode::not_found, absl::StrCat("There is no broker ", id, "."));
  return detail::to_status(impl_.cluster().status(id));
}

// Every cluster numbers its rules from 1.
std::uint32_t View::id_of(const Rule& rule) const {
  const std::shared_ptr<detail::ClusterImpl> owner = rule.cluster_.lock();
  if (owner == nullptr || &owner->session().simulated().cluster() != &impl_.cluster())
    throw Error(ErrorCode::invalid_argument, "The rule belongs to another cluster.");
  return rule.id();
}

std::uint64_t View::hits(const Rule& rule) const {
  const auto state = impl_.cluster().rules().state(id_of(rule));
  if (!state) throw Error(ErrorCode::not_found, absl::StrCat("There is no rule ", rule.id(), "."));
  impl_.cluster().rules().note_read(rule.id());
  return state->hits;
}

std::uint64_t View::holding(const Rule& rule) const {
  const auto state = impl_.cluster().rules().state(id_of(rule));
  return state ? state->holding : 0;
}

std::size_t View::connections() const {
  return impl_.cluster().streams().open_connections();
}

}  // namespace v1
}  // namespace wavetank
