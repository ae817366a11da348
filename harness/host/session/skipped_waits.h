// Under `wavetank test`, this tells the report of a failure that Kafka would have waited for a member of a
// group.
#pragma once

#include <map>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include "harness/core/runner/core_options.h"

namespace wt::harness {

class SkippedWaits final : public Observer {
 public:
  // Takes the options as the user has given them.
  explicit SkippedWaits(const CoreOptions& options);

  // The kernel must outlive the result.
  std::unique_ptr<Observation> observe(Kernel& kernel);

  void on_group_change(const events::GroupChange& change) override;

 private:
  struct Group {
    TimeNs waits_since_ns = 0;
    std::set<std::string> members{};
  };
  struct Watched {
    const GroupWait* wait;
    std::map<std::string, Group> groups{};
  };
  // Returns whether Kafka would still have been waiting.
  bool take_join(Watched& watched, const events::GroupChange& join) const;

  std::vector<Watched> watched_;
  const Kernel* kernel_ = nullptr;
};

}  // namespace wt::harness
