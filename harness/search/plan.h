// The runs of a search, in their order.
#pragma once

#include "harness/search/catalogue.h"
#include "harness/search/settings.h"
#include "sim/kernel/status.h"

namespace wt::harness::search {

class Plan {
 public:
  // Returns NotFound if a setting names no fault, or leaves none.
  static StatusOr<Plan> make(const Catalogue& catalogue, const Settings& settings);

  // The verdict needs the runs with lower numbers than this. Those up to size() use the time that is left.
  std::size_t required() const noexcept { return required_; }
  std::size_t size() const noexcept { return size_; }
  // The user has named every trial, so none is left out as superfluous.
  bool is_chosen() const noexcept { return is_chosen_; }
  // The other classes of the named trials follow from this number on. They are tried only while all pass.
  std::size_t first_sibling() const noexcept { return first_sibling_; }
  // The classes come first, then the random lists, and then the outage stage.
  bool is_random_list(std::size_t number) const {
    return number >= classes_.size() && number < first_outage();
  }
  // Returns the number of the trial that is started after so many others. Under a time limit, the outages of
  // calls go before the cluster's points, among which the time may end in a pass.
  std::size_t number_at(std::size_t turn) const;
  // It is false for a number that another shard has, or that the settings leave out.
  bool has(std::size_t number) const;
  Trial at(std::size_t number) const;
  // The required trials of this shard, without the random lists.
  std::vector<Trial> listed() const;
  // Says how many occurrences the classes of all shards stand for.
  std::string describe_classes() const;

 private:
  std::size_t first_outage() const { return required_ - outages_.size(); }
  // Returns null for a trial that is drawn.
  const Trial* fixed_trial(std::size_t number) const;
  Trial further(std::size_t number) const;
  Trial random_list(std::size_t number, std::uint64_t length) const;

  std::vector<Trial> classes_;
  std::vector<Trial> outages_;
  std::vector<Trial> others_;  // The other occurrences and the pairs take turns.
  std::vector<std::vector<std::size_t>> by_kind_;
  bool is_chosen_ = false;
  std::size_t first_sibling_ = SIZE_MAX;
  std::size_t outage_turn_ = SIZE_MAX;
  std::size_t required_ = 0;
  std::size_t size_ = 0;
  std::uint64_t seed_ = 0;
  std::uint64_t shard_ = 0;
  std::uint64_t shards_ = 1;
  std::optional<std::uint64_t> only_number_;
  bool is_replicated_ = false;
};

// The simpler trials that may fail in the same way: without one fault, or with one at its first occurrence.
std::vector<Trial> simpler_trials(const Trial& trial);

}  // namespace wt::harness::search
