// The exchanges of a run's services with their peers. Only the whole run shows which of them were polls.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <vector>

#include "harness/process/faults/fault.h"
#include "harness/process/supervisor/peer_tap.h"

namespace wt::harness::process {

// Exchanges count from 1. A transaction has the number of its first exchange.
class Exchanges {
 public:
  // `previous` is the last exchange of the same transaction, or 0.
  std::size_t begin(std::size_t previous) {
    all_.push_back({previous == 0 ? all_.size() + 1 : all_.at(previous - 1).transaction});
    return all_.size();
  }
  void update(std::size_t exchange, const PeerTap& tap) {
    Exchange& one = all_.at(exchange - 1);
    one.shape = tap.shape();
    one.is_login = tap.access() == Access::login;
    if (tap.access() == Access::write) writing_transactions_.insert(one.transaction);
  }
  // An idle service repeats exchanges of this shape.
  void note_poll(std::uint64_t shape, TimeNs now_ns) { poll_shapes_.try_emplace(shape, now_ns); }
  void note_repetition(std::uint64_t shape, TimeNs now_ns) {
    if (poll_shapes_.contains(shape) && !work_end_ns_) poll_shapes_[shape] = now_ns;
  }
  // A slow lookup for each record looks like a poll, but ends with the work.
  void conclude_polls(TimeNs work_end_ns) { work_end_ns_ = work_end_ns_.value_or(work_end_ns); }
  bool has_polls() const { return !poll_shapes_.empty(); }

  std::size_t transaction_of(std::size_t exchange) const { return all_.at(exchange - 1).transaction; }
  faults::Purpose purpose_of(std::size_t exchange) const {
    const Exchange& one = all_.at(exchange - 1);
    if (one.is_login) return faults::Purpose::none;
    const bool polls = poll_shapes_.contains(one.shape) &&
                       poll_shapes_.at(one.shape) > work_end_ns_.value_or(0) &&
                       !writing_transactions_.contains(one.transaction);
    return polls ? faults::Purpose::poll : faults::Purpose::work;
  }

 private:
  struct Exchange {
    std::size_t transaction = 0;
    std::uint64_t shape = 0;
    bool is_login = false;
  };

  std::vector<Exchange> all_;
  std::set<std::size_t> writing_transactions_;
  std::map<std::uint64_t, TimeNs> poll_shapes_;  // with the time of the latest
  std::optional<TimeNs> work_end_ns_;
};

}  // namespace wt::harness::process
