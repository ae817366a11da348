// A search that learns: plans that brought the cluster to something new are changed and played again.
//
// What is new is told by the trace: which record follows which within one process, and about how often. Plans
// are made in generations, so that a search goes the same way whatever number of processes plays it.
#pragma once

#include <array>
#include <bitset>
#include <vector>

#include "harness/replay/fuzzer/campaign.h"

namespace wt::harness::fuzzer {

// Bits of what one run did; watches the kernel from now on and goes before it.
class Coverage final : public TraceObserver {
 public:
  static constexpr std::size_t kPairs = 1 << 16;
  static constexpr std::size_t kBits = kPairs * 8;  // a pair once, twice, three times, …

  explicit Coverage(Kernel& kernel) : kernel_(kernel) { kernel.trace().observe(this); }
  ~Coverage() override { kernel_.trace().unobserve(this); }
  Coverage(const Coverage&) = delete;
  Coverage& operator=(const Coverage&) = delete;

  void on_record(const TraceRecord& record) override;
  std::vector<std::uint32_t> bits() const;

 private:
  Kernel& kernel_;
  std::vector<std::uint64_t> last_;  // what each process did last
  std::array<std::uint8_t, kPairs> times_{};
};

// Erases and repeats some faults and operations of a generated scenario, and takes over some from others. The
// result has no flaw (validity.h).
void mutate(scenario::Scenario& plan, std::uint64_t seed, Trial (*generate)(std::uint64_t seed));

class Guide {
 public:
  static constexpr std::uint64_t kGeneration = 64;

  using Generator = Trial (*)(std::uint64_t seed);

  explicit Guide(std::uint64_t first_seed, Generator generate = &random_trial)
      : first_seed_(first_seed), generate_(generate) {}

  // Those of a generation are known once all before it have been learnt from.
  Trial trial(std::uint64_t number) const;
  // Of those bits the new ones.
  std::vector<std::uint32_t> news(const std::vector<std::uint32_t>& bits) const;
  // What was new in a generation, in the order of its trials.
  void learn(std::uint64_t first, const std::vector<std::vector<std::uint32_t>>& news);
  std::size_t seen() const noexcept { return seen_.count(); }

 private:
  // A random plan and the changes that were made to it, each drawn from a seed of its own.
  struct Origin {
    std::uint64_t seed = 0;
    std::vector<std::uint64_t> changes;
  };
  Origin origin(std::uint64_t number) const;

  std::uint64_t first_seed_;
  Generator generate_;
  std::bitset<Coverage::kBits> seen_;
  std::vector<Origin> worthy_;            // those that showed something new
  std::vector<std::size_t> known_ = {0};  // how many of them there were at the begin of each generation
};

}  // namespace wt::harness::fuzzer
