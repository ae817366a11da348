#include "sim/kafka/groups/share/invariants.h"

#include <set>
#include <utility>

#include "absl/strings/str_cat.h"
#include "sim/kernel/finding.h"

namespace wt::kafka {

void check_share_targets(const std::string& group, const std::map<std::string, ShareMemberValue>& members,
                         const std::map<Uuid, std::int32_t>& assignable) {
  std::map<Uuid, std::set<std::int32_t>> assigned;
  for (const auto& [member_id, member] : members) {
    for (const ShareMemberValue::Topic& topic : member.target) {
      const auto count = assignable.find(topic.topic_id);
      for (const std::int32_t number : topic.partitions) {
        WT_INVARIANT(
            count != assignable.end() && number >= 0 && number < count->second, "group.share.target",
            absl::StrCat("group '", group, "' gives '", member_id, "' partition ", number, " of topic ",
                         topic.topic_id.text(), ", which has no state or no subscriber"));
        assigned[topic.topic_id].insert(number);
      }
    }
  }
  for (const auto& [topic_id, count] : assignable) {
    WT_INVARIANT(std::cmp_greater_equal(assigned[topic_id].size(), count), "group.share.unassigned",
                 absl::StrCat("group '", group, "' leaves a partition of topic ", topic_id.text(),
                              " without a member"));
  }
}

}  // namespace wt::kafka
