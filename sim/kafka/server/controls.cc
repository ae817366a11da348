#include "sim/kafka/server/controls.h"

#include <algorithm>
#include <utility>

namespace wt::kafka {

void RequestLog::start(std::size_t limit) {
  has_started_ = true;
  limit_ = limit;
  while (seen_.size() > limit_) {
    seen_.pop_front();
    ++dropped_;
  }
}

void RequestLog::clear() {
  seen_.clear();
  dropped_ = 0;
}

std::uint64_t RequestLog::add(SeenRequest request) {
  if (!on()) return 0;
  request.number = ++last_;
  if (seen_.size() >= limit_) {
    seen_.pop_front();
    ++dropped_;
  }
  seen_.push_back(std::move(request));
  return last_;
}

void RequestLog::note_response(std::uint64_t number, ErrorCode error) {
  if (!seen_.empty() && number >= seen_.front().number) seen_[number - seen_.front().number].error = error;
}

bool ApiCaps::allows(std::int16_t api_key, schema::Version version) const {
  const auto found = caps_.find(api_key);
  return found == caps_.end() || found->second.contains(version);
}

void ApiCaps::apply(ApiVersionsResponse& response) const {
  if (caps_.empty()) return;
  for (ApiVersionsResponse::ApiVersion& api : response.api_keys) {
    const auto found = caps_.find(api.api_key);
    if (found == caps_.end()) continue;
    api.min_version = std::max(api.min_version, found->second.first);
    api.max_version = std::min(api.max_version, found->second.last);
  }
  std::erase_if(response.api_keys, [](const auto& api) { return api.min_version > api.max_version; });
}

}  // namespace wt::kafka
