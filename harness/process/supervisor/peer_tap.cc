#include "harness/process/supervisor/peer_tap.h"

#include <algorithm>
#include <utility>

namespace wt::harness::process {

void PeerTap::adopt(Protocol protocol, std::unique_ptr<PeerReader> reader) {
  if (reader_ != nullptr) return;
  reader_ = std::move(reader);
  protocol_ = reader_ == nullptr ? Protocol::other : protocol;
}

void PeerTap::give_up_if_lost() {
  if (!talk_.is_lost) return;
  protocol_ = Protocol::other;
  reader_ = nullptr;
  talk_ = {};
  incomplete_.clear();
  latest_name_.clear();
}

void PeerTap::note_file_change() {
  if (!is_open_ || talk_.access == Access::login) return;
  talk_.access = Access::write;
  talk_.has_changed_file = true;
}

// A batch keeps its names when the service adds a statement to it, and a commit when its transaction grows.
PeerTap::Batch PeerTap::batch_of(std::vector<PeerStep> steps) const {
  constexpr std::size_t kMostNames = 16;
  std::vector<std::string> names;
  const auto add = [&names](const std::string& name) {
    if (names.size() < kMostNames && std::ranges::count(names, name) == 0) names.push_back(name);
  };
  for (const PeerStep& step : steps) {
    if (step->name == "COMMIT" || step->name == "EXEC") {
      for (const PeerStep& write : talk_.uncommitted) add(step->name + " of " + write->name);
    }
    add(step->name);
  }
  std::ranges::stable_sort(names, {}, [](const std::string& name) {
    return std::pair(name.find(' ') == std::string::npos, name.find("SELECT") != std::string::npos);
  });
  return {std::move(steps), std::move(names)};
}

PeerTap::Request PeerTap::on_request(std::string_view bytes) {
  if (protocol_ == Protocol::unseen) {
    adopt(Protocol::postgres, postgres_reader(bytes));
    adopt(Protocol::redis, redis_reader(bytes));
    adopt(Protocol::http, http_peer_reader(bytes));
  }
  Request request{.begins_exchange = !std::exchange(is_open_, true)};
  if (request.begins_exchange) {
    request.begins_transaction = !talk_.is_in_transaction;
    talk_.access = reader_ == nullptr ? Access::unknown : Access::login;
    talk_.shape = 0;
    talk_.has_changed_file = false;
  }
  if (reader_ != nullptr) reader_->on_request(bytes, talk_);
  give_up_if_lost();
  if (reader_ == nullptr) talk_.add_to_shape(bytes);
  request.begun = batch_of(std::exchange(talk_.begun, {}));
  for (const PeerStep& step : request.begun.steps) {
    incomplete_.push_back(step);
    latest_name_ = step->name;
  }
  if (talk_.is_request_whole) request.completed = batch_of(std::exchange(incomplete_, {}));
  return request;
}

bool PeerTap::on_response(std::string_view bytes) {
  if (protocol_ == Protocol::unseen) adopt(Protocol::mysql, mysql_reader(bytes));
  const bool is_answered = reader_ == nullptr || reader_->on_response(bytes, talk_);
  give_up_if_lost();
  if (reader_ == nullptr && is_open_) talk_.add_to_shape(bytes);
  return is_answered && std::exchange(is_open_, false);
}

}  // namespace wt::harness::process
