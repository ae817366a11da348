// The waits of the public Cluster.
#include <algorithm>
#include <cstdio>
#include <map>
#include <set>

#include "absl/strings/str_cat.h"
#include "harness/core/text/text.h"
#include "harness/embed/api/cluster_impl.h"
#include "sim/cluster/topic_names.h"
#include "sim/controller/names.h"

namespace wavetank {
inline namespace v1 {
namespace {

bool wait_in_run(detail::ClusterImpl& cluster, Duration timeout, absl::FunctionRef<bool()> wait) {
  detail::RunHooks* const run = cluster.run;
  if (run != nullptr) run->begin_wait(timeout);
  const bool has_succeeded = wait();
  if (run != nullptr) run->end_wait(has_succeeded);
  return has_succeeded;
}

// A transaction's marker and aborted records have offsets too, and a consumer need not commit past them. Only
// the log tells where its last committed record is, so that is read when a group has come to rest before the
// end.
class DrainWait {
 public:
  DrainWait(detail::ClusterImpl& cluster, const std::string& group, const std::vector<std::string>& topics)
      : impl_(cluster), group_(group), topics_(topics) {}

  bool wait(Duration timeout) {
    constexpr Duration kRest = std::chrono::seconds(1);
    constexpr Duration kLongestJoin = std::chrono::seconds(10);
    const auto is_drained = [this](const View&) { return (obstacle_ = find_obstacle()).empty(); };
    for (Duration waited{0};;) {
      const std::map<Place, Behind> before = behind_;
      const Duration part = std::min(kRest, timeout - waited);
      if (impl_.wait_until(is_drained, part, false)) return true;
      waited += part;
      const bool is_last = waited >= timeout;
      for (const auto& [place, now] : behind_) {
        const auto earlier = before.find(place);
        const bool rests = earlier != before.end() && earlier->second == now &&
                           (now.has_committed || waited >= kLongestJoin);
        if (rests || is_last) read_end(place, now);
      }
      if (is_last) return impl_.wait_until(is_drained, Duration::zero(), false);
    }
  }

  const std::string& obstacle() const { return obstacle_; }

 private:
  using Place = std::pair<std::string, std::int32_t>;
  struct Behind {
    std::int64_t position = 0;
    std::int64_t hw = 0;
    bool has_committed = false;
    bool operator==(const Behind&) const = default;
  };
  // No committed record lies between these two offsets.
  struct End {
    std::int64_t of_records = 0;
    std::int64_t hw = -1;
  };

  wt::cluster::Cluster& cluster() const { return impl_.session().simulated().cluster(); }

  void read_end(const Place& place, const Behind& behind) {
    if (ends_[place].hw == behind.hw) return;
    try {
      const std::vector<TopicRecord> rest =
          detail::read_records(place.first, place.second, behind.position,
                               [this](const detail::json::object& request) { return impl_.tell(request); });
      ends_[place] = {rest.empty() ? behind.position : rest.back().offset + 1, behind.hw};
    } catch (const Error& error) {  // The leader may be failing over, and a later look reads again.
      if (error.code() == ErrorCode::finding || error.code() == ErrorCode::stopped) throw;
    }
  }

  std::string find_obstacle() {
    const wt::controller::ImagePtr image = cluster().image();
    behind_.clear();
    if (image == nullptr) return "no controller is active";
    std::map<Place, std::int64_t> committed;
    for (const auto& one : cluster().group(group_).value_or(wt::cluster::GroupView()).offsets)
      committed[{one.topic, one.partition}] = one.offset;
    std::string found;
    for (const std::string& name : topics_) {
      const wt::controller::TopicState* const topic =
          image->topic(wt::cluster::resolve_topic(cluster(), name));
      if (topic == nullptr) return "there is no topic '" + name + "'";
      for (std::int32_t number = 0; number < topic->partition_count(); ++number) {
        std::string lag = find_lag({topic->name, number}, committed);
        if (found.empty()) found = std::move(lag);
      }
    }
    image->for_each_topic([&](const wt::controller::TopicState& topic) {
      if (wt::controller::is_internal_topic(topic.name)) return;
      for (std::int32_t number = 0; found.empty() && number < topic.partition_count(); ++number)
        found = find_instability(cluster().partition(topic.name, number).value());
    });
    return found;
  }

  static std::string find_instability(const wt::cluster::PartitionView& view) {
    const std::string name = absl::StrCat(view.topic, "-", view.partition);
    if (!view.writable) return name + " has no leader";
    if (view.hw != view.leo) return name + " has records that are not replicated yet";
    return view.decided == view.hw ? "" : name + " has an open transaction";
  }

  std::string find_lag(const Place& place, const std::map<Place, std::int64_t>& committed) {
    const wt::cluster::PartitionView view = cluster().partition(place.first, place.second).value();
    if (std::string instability = find_instability(view); !instability.empty()) return instability;
    const auto offset = committed.find(place);
    const bool has_committed = offset != committed.end();
    const std::int64_t position = std::max(view.log_start, has_committed ? offset->second : 0);
    const auto end = ends_.find(place);
    if (position >= (end != ends_.end() && end->second.hw == view.hw ? end->second.of_records : view.hw))
      return "";
    behind_[place] = {position, view.hw, has_committed};
    return absl::StrCat("the group has committed ",
                        has_committed ? absl::StrCat("offset ", position) : "nothing", " in ", place.first,
                        "-", place.second, ", which ends at ", view.hw);
  }

  detail::ClusterImpl& impl_;
  const std::string& group_;
  const std::vector<std::string>& topics_;
  std::map<Place, Behind> behind_;
  std::map<Place, End> ends_;
  std::string obstacle_;
};

}  // namespace

bool Cluster::wait_until(const std::function<bool(const View&)>& predicate, Duration timeout) {
  const auto impl = impl_;
  return wait_in_run(*impl, timeout, [&] { return impl->wait_until(predicate, timeout, true); });
}

bool Cluster::wait_drained(const std::string& group, const std::vector<std::string>& topics,
                           Duration timeout) {
  const auto impl = impl_;
  if (topics.empty()) throw Error(ErrorCode::invalid_argument, "wait_drained() needs at least one topic.");
  DrainWait drain(*impl, group, topics);
  if (wait_in_run(*impl, timeout, [&] { return drain.wait(std::max(timeout, Duration::zero())); }))
    return true;
  if (impl->options().print_timeouts)
    std::fprintf(stderr, "wavetank: wait_drained() gave up after %s s, because %s: %s",
                 wt::harness::seconds_text(timeout.count()).c_str(),
                 wt::harness::printable(drain.obstacle()).c_str(), impl->session().waiting_report().c_str());
  return false;
}

}  // namespace v1
}  // namespace wavetank
