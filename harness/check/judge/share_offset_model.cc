// Only a request moves a share group without members, and only a request moves a group back. A confirmed move
// or deletion lasts across every failover.
#include <algorithm>
#include <map>
#include <vector>

#include "absl/strings/match.h"
#include "harness/check/judge/exchanges.h"
#include "harness/check/judge/final_logs.h"
#include "harness/check/witness/request_watch.h"
#include "sim/clients/request_traits.h"

namespace wt::harness::scenario {
namespace {

class ShareOffsetModel {
 public:
  ShareOffsetModel(const History& history, const clients::Audit& audit, clients::Findings& findings)
      : history_(history),
        audit_(audit),
        effects_(clients::effects_of_losses(history, audit)),
        findings_(findings) {}

  void run() {
    for (std::uint32_t number = 0; number < history_.clients.size(); ++number) {
      const std::optional<History::ShareMember>& share = history_.clients[number].share;
      if (!share) continue;
      History::Moment& first = groups_[share->group].joined_from;
      first = std::min(first, audit_.start_of(number));
    }
    for (const History::Exchange& exchange : history_.exchanges) note(exchange);
    for (const History::Exchange& exchange : history_.exchanges) {
      if (exchange.api == "DescribeShareGroupOffsets") check_description(exchange);
    }
    for (const History::Acquisition& one : history_.acquisitions) check_delivery(one);
    if (audit_.committed.empty()) return;
    for (const auto& [id, starts] : audit_.moved_share_groups) check_final_starts(id, starts);
  }

 private:
  static constexpr std::int64_t kNoStart = -1;

  struct Move {
    History::Place place;  // A deletion concerns every partition, and that of a group has no topic.
    std::int64_t start = kNoStart;
    History::Moment begun = 0;
    History::Moment confirmed = 0;

    bool concerns(const History::Place& other) const {
      return place == other || (place.second == clients::kEveryPartition &&
                                (place.first.empty() || place.first == other.first));
    }
  };
  struct Group {
    std::vector<Move> moves;
    History::Moment joined_from = clients::kEndOfRun;
    History::Moment played_from = clients::kEndOfRun;  // A raw request has played a member or a coordinator.
  };

  void note(const History::Exchange& exchange) {
    const std::string& api = exchange.api;
    if (!requests::traits_of(api).has(requests::changes_share_group | requests::loads_share_state)) return;
    const object request = parsed_body(exchange.request);
    const object response = parsed_body(exchange.response);
    if (check::fate_of_request(response, "", {"", clients::kEveryPartition}) == clients::Fate::refused)
      return;
    const History::Moment confirmed = exchange.led && is_plain_success(response) ? exchange.ended : 0;
    for (const std::string& id : json_access::texts_at(request, "groupsNames"))
      groups_[id].moves.push_back({{"", clients::kEveryPartition}, kNoStart, exchange.begun, confirmed});
    Group& group = groups_[text_at(request, "groupId")];
    if (api == "AlterShareGroupOffsets") {
      each_listed_partition(request, [&](const History::Place& place, const value& wanted) {
        group.moves.push_back(
            {place, std::max(number_at(wanted, "startOffset"), kNoStart), exchange.begun, confirmed});
      });
    } else if (api == "DeleteShareGroupOffsets") {
      for (const value& topic : items(member(request, "topics")))
        group.moves.push_back(
            {{text_at(topic, "topicName"), clients::kEveryPartition}, kNoStart, exchange.begun, confirmed});
    } else {
      group.played_from = std::min(group.played_from, exchange.begun);
    }
  }

  // The judge names the deletions and the losses.
  bool is_judged(const std::string& id, const History::Place& place, History::Moment at) const {
    return !audit_.is_deleted_at(place.first, at) && effects_.is_intact(place) &&
           !effects_.share_groups.contains(id);
  }
  clients::Doubt doubt_at(const Group& group, History::Moment at) const {
    return clients::Doubt()
        .or_if(audit_.first_reset < at, {"a reset may have moved the group"})
        .or_if(group.played_from < at,
               {"a raw request has played a member or a coordinator", clients::Gap::raw_share_request});
  }

  void check_description(const History::Exchange& exchange) {
    const object response = parsed_body(exchange.response);
    for (const value& group : items(member(response, "groups"))) {
      const std::string id = text_at(group, "groupId");
      each_listed_partition(group, [&](const History::Place& place, const value& told) {
        const std::int64_t start = number_at(told, "startOffset");
        if (start < 0 || text_at(told, "errorCode") != "NONE" || !is_judged(id, place, exchange.ended) ||
            may_start_at(id, place, start, exchange.ended))
          return;
        const Group& known = groups_[id];
        // With members, the start is held against a later one.
        const bool has_members = known.joined_from < exchange.ended;
        report_response(
            exchange, {.place = place, .group = id},
            absl::StrCat("nothing has moved '", id, "' to offset ", start, " of ", partition_text(place)),
            findings_,
            doubt_at(known, has_members ? clients::kEndOfRun : exchange.ended)
                .or_if(has_members && !known.moves.empty(), {"a request may have moved the group back"}));
      });
    }
  }

  // A deposed share coordinator may describe any earlier start.
  bool may_start_at(const std::string& id, const History::Place& place, std::int64_t start,
                    History::Moment at) {
    const Group& group = groups_[id];
    const auto sets_it = [&](const Move& one) {
      return one.place == place && one.start == start && one.begun < at;
    };
    if (std::ranges::any_of(group.moves, sets_it)) return true;
    // A group that the history lacks may have real members.
    if (group.joined_from >= at) return group.moves.empty() && group.joined_from == clients::kEndOfRun;
    const auto known = audit_.share_groups.find(id);
    if (!is_judged(id, place, clients::kEndOfRun) || known == audit_.share_groups.end()) return true;
    const auto last = known->second.start_offsets.find(place);
    return last == known->second.start_offsets.end() || start <= last->second;
  }

  // A request that was not confirmed can take effect at any later time.
  static bool may_end_at(const Group& group, const History::Place& place, std::int64_t start) {
    History::Moment last = 0;
    for (const Move& one : group.moves) {
      if (one.concerns(place) && one.confirmed != 0) last = one.begun;
    }
    return last == 0 || std::ranges::any_of(group.moves, [&](const Move& one) {
             return one.concerns(place) && one.start == start && (one.confirmed == 0 || one.confirmed > last);
           });
  }

  // The first members of a group begin where the last request has moved it.
  void check_delivery(const History::Acquisition& one) {
    const std::string& id = history_.clients[one.client].share->group;
    const Group& group = groups_[id];
    const auto is_last = [&](const Move& move) {
      return move.place == one.place && move.confirmed != 0 && move.confirmed <= group.joined_from &&
             std::ranges::all_of(group.moves, [&](const Move& other) {
               return &other == &move || !other.concerns(one.place) ||
                      (other.confirmed != 0 && other.confirmed < move.begun);
             });
    };
    const auto last = std::ranges::find_if(group.moves, is_last);
    if (last == group.moves.end() || one.offset >= last->start ||
        !is_judged(id, one.place, clients::kEndOfRun))
      return;
    findings_.add(clients::AnomalyKind::unapplied, {.place = one.place, .group = id},
                  absl::StrCat("The share group '", id, "' has delivered offset ", one.offset, " of ",
                               partition_text(one.place), ", although a confirmed request has moved it to ",
                               last->start, "."),
                  doubt_at(group, clients::kEndOfRun));
  }

  void check_final_starts(const std::string& id, const std::map<History::Place, std::int64_t>& starts) {
    const Group& group = groups_[id];
    if (group.joined_from != clients::kEndOfRun) return;
    for (const Move& move : group.moves) {
      const History::Place& place = move.place;
      // A request may name a topic in another form than the metadata does.
      if (move.start == kNoStart ||
          !audit_.metadata.contains({clients::Audit::Fact::partitions, place.first, ""}))
        continue;
      const std::int64_t start = starts.contains(place) ? std::max(starts.at(place), kNoStart) : kNoStart;
      if (!is_judged(id, place, clients::kEndOfRun) || may_end_at(group, place, start)) continue;
      findings_.add(clients::AnomalyKind::unapplied, {.place = place, .group = id},
                    absl::StrCat("The share group '", id, "' has the start offset ", start, " in ",
                                 partition_text(place), ", although a confirmed request has changed that."),
                    doubt_at(group, clients::kEndOfRun));
    }
  }

  const History& history_;
  const clients::Audit& audit_;
  const clients::LossEffects effects_;
  clients::Findings& findings_;
  std::map<std::string, Group> groups_;
};

}  // namespace

void check_share_offsets(const History& history, const clients::Audit& audit, clients::Findings& findings) {
  if (!history.exchanges.empty()) ShareOffsetModel(history, audit, findings).run();
}

}  // namespace wt::harness::scenario
