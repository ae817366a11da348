// The reasons for which a run that has passed was judged only in part.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <string_view>

namespace wt::clients {

enum class Gap : std::uint8_t {
  lost_records,
  undecided_transactions,
  lost_group_state,
  lost_share_state,
  stalled_clients,
  too_few_replicas,
  too_few_bookies,
  zombie,
  changed_topic,
  share_start,
  raw_share_request,
  real_clients,
  blocked_id,
  disrupted,
  failed_reset,
  unknown_schemas,
  waived,
  intervention,
  unfinished,
  static_leader,
  no_send,
  not_exactly_once,
  forgotten_batch,
  former_leader,
  undecidable,
  unread_backlog,
};

struct GapName {
  std::string_view id;  // `fuzz --json` has it, so it never changes.
  std::string_view reason;
};

// They are in the order of the enumerators.
inline constexpr std::array<GapName, 26> kGapNames = {{
    {"lost_records", "a partition lost committed records, as Kafka permits"},
    {"undecided_transactions", "such a loss may have taken a transaction's marker or decision"},
    {"lost_group_state", "such a loss hit a group's coordinator"},
    {"lost_share_state", "such a loss hit a share group's coordinator"},
    {"stalled_clients", "the judge killed a client that such a loss kept busy"},
    {"too_few_replicas", "a partition lacked the replicas to serve while servers stayed down"},
    {"too_few_bookies", "no bookie could stay down"},
    {"zombie", "a zombie producer or coordinator was not fenced, as in Kafka"},
    {"changed_topic", "a topic was deleted, so no reader could read it at the end"},
    {"share_start", "a broker did not know yet where a share group starts"},
    {"raw_share_request", "a raw request has changed a share group"},
    {"real_clients", "a real client shared a group, a subscription or an id with a simulated one"},
    {"blocked_id", "the judge moved a coordinator that had blocked a transactional id, as in Kafka"},
    {"disrupted", "the fault made a step fail or time out"},
    {"failed_reset", "reset could not abort a transaction whose log had lost records"},
    {"unknown_schemas", "the model of schemas did not know a schema, a setting or the order of requests"},
    {"waived", "an injected error, a raw or late request, damage or a config explains an anomaly"},
    {"intervention", "an operator, a loaded file or a policy changed what a client relied on"},
    {"unfinished", "the judge could not read the final logs"},
    {"static_leader", "a topic grew while the static leader of a group was replaced, as in Kafka"},
    {"no_send", "every send failed"},
    {"not_exactly_once", "expect_exactly_once() did not cover some records"},
    {"forgotten_batch", "a restarted broker did not recognise a retry, as in Kafka"},
    {"former_leader", "a replaced leader, owner or coordinator may have given an old response"},
    {"undecidable", "a model could not tell an anomaly from the effect of a request or a setting"},
    {"unread_backlog", "a subscription had a backlog, but no consumer that could take it"},
}};
static_assert(kGapNames.size() == static_cast<std::size_t>(Gap::unread_backlog) + 1);

inline const GapName& gap_name(Gap gap) {
  return kGapNames.at(static_cast<std::size_t>(gap));
}

}  // namespace wt::clients
