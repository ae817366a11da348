// ListGroups (16), DeleteGroups (42).
#include "sim/kafka/wire/messages/group_admin.h"

#include <algorithm>
#include <set>

#include "absl/strings/ascii.h"
#include "sim/kafka/groups/offsets.h"
#include "sim/kafka/handlers/group_call.h"
#include "sim/kafka/handlers/handlers.h"
#include "sim/kafka/handlers/share_groups.h"

namespace wt::kafka {
namespace {

constexpr std::size_t kMostDeleted = 10'000;  // at once: each takes an append

// What a client wants to see; nothing named is everything.
class GroupFilter {
 public:
  explicit GroupFilter(const ListGroupsRequest& request) {
    for (const std::string& state : request.states_filter)
      states_.insert(absl::AsciiStrToLower(absl::StripAsciiWhitespace(state)));
    for (const std::string& type : request.types_filter) types_.insert(absl::AsciiStrToLower(type));
  }
  bool passes(const Group& group) const {
    // Kafka lists this state of streams groups under one name and filters it under another.
    const std::string state = group.state_name() == "NotReady"
                                  ? "not_ready"
                                  : absl::AsciiStrToLower(std::string(group.state_name()));
    return (states_.empty() || states_.count(state) != 0) &&
           (types_.empty() || types_.count(std::string(group_kind_name(group.kind()))) != 0);
  }

 private:
  std::set<std::string> states_;
  std::set<std::string> types_;
};

}  // namespace

// Of this broker only: a client asks all brokers.
Task<Reply> handle_list_groups(RequestContext& context) {
  const GroupFilter filter(context.body<ListGroupsRequest>());
  ListGroupsResponse response;
  for (const std::shared_ptr<GroupShard>& shard : context.service.groups().listed_shards()) {
    if (shard->state() != GroupShard::State::ready) {
      ListGroupsResponse loading;
      loading.error_code = ErrorCode::kCoordinatorLoadInProgress;
      co_return answer_with(std::move(loading));
    }
    for (const Group* group : shard->listed()) {
      if (!filter.passes(*group)) continue;
      auto& listed = response.groups.emplace_back();
      listed.group_id = group->id();
      listed.protocol_type = group->protocol_type();
      listed.group_state = group->state_name();
      listed.group_type = group_kind_name(group->kind());
    }
  }
  co_return answer_with(std::move(response));
}

Task<Reply> handle_delete_groups(RequestContext& context) {
  const auto& request = context.body<DeleteGroupsRequest>();
  DeleteGroupsResponse response;
  std::set<std::string> seen;
  for (const std::string& id : request.groups_names) {
    if (!seen.insert(id).second) continue;
    if (seen.size() > kMostDeleted) {
      auto& refused = response.results.emplace_back();
      refused.group_id = id;
      refused.error_code = ErrorCode::kInvalidRequest;
      continue;
    }
    GroupCall call = group_call(context, id);
    call.records_of = RecordsOf::caller;
    const GroupOperation operation = [&id](GroupShard& shard, Ticket ticket, Outcome& outcome) {
      const ErrorCode code = delete_group(shard, id, outcome.records);
      if (code == ErrorCode::kNone) {
        outcome.answer(ticket, DeleteGroupsResponse());
      } else {
        shard.refuse(ticket, code);
      }
    };
    GroupAnswer answer;
    answer.code = co_await delete_share_states(context, id);
    if (answer.ok()) answer = co_await context.service.groups().run(call, operation);
    auto& result = response.results.emplace_back();
    result.group_id = id;
    result.error_code = answer.code;
  }
  co_return answer_with(std::move(response));
}

}  // namespace wt::kafka
