// Under `wavetank test`, this tells the report of a failure that Kafka would have waited for a member of a
// group.
#pragma once

#include <map>
#include <set>
#include <vector>

#include "harness/core/runner/core_options.h"
#include "harness/core/timeline/traced_texts.h"

namespace wt::harness {

class SkippedWaits final : public TraceObserver {
 public:
  // Takes the options as the user has given them.
  explicit SkippedWaits(const CoreOptions& options);

  void on_text(std::uint64_t hash, std::string_view text) override { texts_.add(hash, text); }
  void on_record(const TraceRecord& record) override;

 private:
  struct Group {
    TimeNs waits_since_ns = 0;
    std::set<std::uint64_t> members{};
  };
  struct Watched {
    const GroupWait* wait;
    std::map<std::uint64_t, Group> groups{};
  };
  // Returns whether Kafka would still have been waiting.
  static bool take_join(Watched& watched, const TraceRecord& record);

  std::vector<Watched> watched_;
  TracedTexts texts_;
};

}  // namespace wt::harness
