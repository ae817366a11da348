#include "harness/embed/api/display.h"

#include <utility>
#include <vector>

#include "harness/embed/api/cluster_impl.h"
#include "harness/embed/api/failure_recordings.h"
#include "harness/host/config/security_settings.h"

namespace wavetank {
inline namespace v1 {
namespace detail {
namespace {

struct Displays {
  std::mutex mutex;
  std::vector<Display*> running;
};

Displays& displays() {
  // It is never destroyed, because a cluster with static storage duration may be destroyed later.
  static auto* const all = new Displays;
  return *all;
}

}  // namespace

Display& display_of(ClusterImpl& cluster) {
  cluster.check_callable(true);
  if (cluster.is_campaign_run)
    throw Error(ErrorCode::invalid_argument,
                "A run of a campaign has no live page or timeline. Result::report() has the timeline and the "
                "diagnosis of a failed run, and the command that shows its page.");
  if (cluster.display() == nullptr)
    throw Error(ErrorCode::invalid_argument,
                "The cluster has no timeline, because Options::timeline is off.");
  return *cluster.display();
}

Display::Display(wt::harness::Session& session) : session_(session), backend_(session) {
  backend_.follow_requests();
  const std::scoped_lock lock(displays().mutex);
  displays().running.push_back(this);
}

Display::~Display() {
  const std::scoped_lock lock(displays().mutex);
  std::erase(displays().running, this);
}

std::string Display::page_url() {
  const std::scoped_lock lock(server_mutex_);
  if (server_ == nullptr) {
    wt::harness::HttpServerOptions options;
    options.host = wt::harness::control_host(session_.options(), false);
    auto started = wt::harness::HttpServer::start(backend_, options);
    if (!started.ok()) ClusterImpl::raise(started.status());
    server_ = *std::move(started);
  }
  return server_->url();
}

void Display::withdraw() noexcept {
  if (session_.driver().in_forked_child()) return;
  const std::scoped_lock lock(displays().mutex);
  std::erase(displays().running, this);
}

}  // namespace detail

std::string failure_timelines() {
  if (detail::is_in_predicate()) return "";
  std::string text = detail::take_unwound_timeline();
  const std::scoped_lock lock(detail::displays().mutex);
  for (detail::Display* const display : detail::displays().running) text += display->timeline();
  return text;
}

std::string Cluster::timeline() const {
  const auto impl = impl_;
  return detail::display_of(*impl).timeline();
}

std::string Cluster::page_url() {
  const auto impl = impl_;
  return detail::display_of(*impl).page_url();
}

}  // namespace v1
}  // namespace wavetank
