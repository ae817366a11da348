// Only a request moves a share group without members, and only a request moves a group back. A confirmed move
// or deletion lasts across every failover. Members move a group only past the records that they have got.
#include <algorithm>
#include <map>
#include <optional>
#include <vector>

#include "absl/strings/match.h"
#include "harness/check/judge/exchanges.h"
#include "harness/check/judge/final_logs.h"
#include "harness/check/witness/position_samples.h"
#include "harness/check/witness/request_watch.h"
#include "sim/clients/request_traits.h"
#include "sim/controller/names.h"

namespace wt::harness::scenario {
namespace {

class ShareOffsetModel {
 public:
  ShareOffsetModel(const History& history, const clients::Audit& audit, const check::ShareStarts& starts,
                   clients::Findings& findings)
      : history_(history),
        audit_(audit),
        starts_(starts),
        effects_(clients::effects_of_losses(history, audit)),
        findings_(findings) {}

  void run(History::Moment until) {
    for (std::uint32_t number = 0; number < history_.clients.size(); ++number) {
      const std::optional<History::ShareMember>& share = history_.clients[number].share;
      if (!share) continue;
      History::Moment& first = groups_[share->group].joined_from;
      first = std::min(first, audit_.start_of(number));
    }
    for (const History::Exchange& exchange : history_.exchanges) note(exchange);
    note_records();
    for (const History::Exchange& exchange : history_.exchanges) {
      if (exchange.api == "DescribeShareGroupOffsets" && exchange.ended <= until) check_description(exchange);
    }
    for (const History::Acquisition& one : history_.acquisitions) {
      if (arrival_of(one) <= until) check_delivery(one);
    }
    if (!audit_.committed.empty()) {
      for (const auto& [id, starts] : audit_.moved_share_groups) check_final_starts(id, starts);
    }
    for (const auto& [key, samples] : starts_.samples) check_samples(key.first, key.second, samples, until);
  }

 private:
  using Sample = check::ShareStarts::Sample;
  static constexpr std::int64_t kNoStart = -1;
  static constexpr std::size_t kLowestDeliveryLimit = 2;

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
    std::map<History::Place, std::multimap<std::int64_t, const History::Acquisition*>> acquisitions;
    // When the fetches were sent that may have used up a delivery without bringing their records.
    std::map<History::Place, std::vector<History::Moment>> lost_fetches;
  };
  // A start that a group has had, or may have had, from this moment on.
  struct Origin {
    std::int64_t start = kNoStart;
    History::Moment since = 0;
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
        group.moves.push_back({{controller::kafka_topic_name(place.first), place.second},
                               std::max(number_at(wanted, "startOffset"), kNoStart),
                               exchange.begun,
                               confirmed});
      });
    } else if (api == "DeleteShareGroupOffsets") {
      for (const value& topic : items(member(request, "topics")))
        group.moves.push_back(
            {{controller::kafka_topic_name(text_at(topic, "topicName")), clients::kEveryPartition},
             kNoStart,
             exchange.begun,
             confirmed});
    } else {
      group.played_from = std::min(group.played_from, exchange.begun);
    }
  }

  void note_records() {
    for (const History::Acquisition& one : history_.acquisitions)
      groups_[history_.clients[one.client].share->group].acquisitions[one.place].emplace(one.offset, &one);
    for (const auto& [fetch, failure] : history_.failed_share_fetches) {
      const auto hidden = audit_.hidden_share_fetches.lower_bound(fetch.first);
      if (failure.refused == 0 || (hidden != audit_.hidden_share_fetches.end() && *hidden < failure.refused))
        groups_[failure.group].lost_fetches[fetch.second].push_back(fetch.first);
    }
    // A group passes an aborted record by itself, and a replica may lack one that only its leader has had.
    for (const History::Write& write : history_.writes) {
      if (write.fate == clients::Fate::done && write.offset >= 0 && write.transaction == 0 &&
          !history_.clients[write.client].leader_acks)
        due_[write.place].emplace(write.offset, write.ended);
    }
    for (const auto& [place, ends] : audit_.appended_ends) {
      std::int64_t highest = 0;
      for (const auto& [at, end] : ends) ends_[place][at] = highest = std::max(highest, end);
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

  std::int64_t end_at(const History::Place& place, History::Moment at) {
    const auto later = ends_[place].lower_bound(at);
    return std::max(audit_.log_start_at(place, at),
                    later == ends_[place].begin() ? 0 : std::prev(later)->second);
  }

  // Returns a record from the origin on that the group cannot have passed by then.
  std::optional<std::int64_t> find_unfinished(Group& group, const History::Place& place, const Origin& origin,
                                              std::int64_t end, History::Moment at) {
    const std::vector<History::Moment>& lost = group.lost_fetches[place];
    // Each replica of a replicated log trims by itself.
    const auto trimmed = audit_.trimmed_from.find(place.first);
    if ((lost.size() >= kLowestDeliveryLimit && lost[kLowestDeliveryLimit - 1] < at) ||
        audit_.may_be_compacted_at(place.first, at) ||
        (audit_.log_kind != clients::Audit::LogKind::shared && trimmed != audit_.trimmed_from.end() &&
         trimmed->second < at))
      return std::nullopt;
    const auto may_finish = [&](const auto& entry) {
      const History::Acquisition& one = *entry.second;
      return one.asked < at && (one.confirmed == 0 || one.confirmed > origin.since);
    };
    const auto& due = due_[place];
    for (auto record = due.lower_bound(std::max(origin.start, audit_.log_start_at(place, at)));
         record != due.end() && record->first < end; ++record) {
      const auto [first, last] = group.acquisitions[place].equal_range(record->first);
      // After a loss, a later record can have the offset of one that the group has passed.
      if (record->second < at && std::none_of(first, last, may_finish)) return record->first;
    }
    return std::nullopt;
  }

  bool can_reach(Group& group, const History::Place& place, const Origin& origin, std::int64_t start,
                 History::Moment at) {
    if (start == origin.start) return true;
    if (group.joined_from >= at || start < origin.start || start > end_at(place, at)) return false;
    return origin.start == kNoStart || !find_unfinished(group, place, origin, start, at);
  }

  // Whether the start can follow from the one that was known, for a look from `begun` to `ended`.
  bool can_follow(Group& group, const History::Place& place, const Origin& known, std::int64_t start,
                  History::Moment begun, History::Moment ended) {
    const Move* done = nullptr;  // It has replaced what was known.
    for (const Move& move : group.moves) {
      if (move.concerns(place) && move.confirmed > known.since && move.confirmed < begun) done = &move;
    }
    if (done == nullptr && can_reach(group, place, {known.start}, start, ended)) return true;
    return std::ranges::any_of(group.moves, [&](const Move& move) {
      return move.concerns(place) && move.begun < ended &&
             (move.confirmed == 0 || move.confirmed > (done == nullptr ? known.since : done->begun)) &&
             can_reach(group, place, {move.start, move.begun}, start, ended);
    });
  }

  bool can_follow_any_move(Group& group, const History::Place& place, std::int64_t start,
                           History::Moment at) {
    return std::ranges::any_of(group.moves, [&](const Move& move) {
      return move.concerns(place) && move.begun < at && can_reach(group, place, {move.start}, start, at);
    });
  }

  static std::string start_text(std::int64_t start) {
    return start == kNoStart ? "no start offset" : absl::StrCat("the start offset ", start);
  }

  void check_samples(const std::string& id, const History::Place& place, const std::vector<Sample>& samples,
                     History::Moment until) {
    Group& group = groups_[id];
    Origin known;
    for (const Sample& sample : samples) {
      const History::Moment at = sample.at;
      if (at > until || !is_judged(id, place, at)) return;
      if (!can_follow(group, place, known, sample.start, at, at)) {
        findings_.add(clients::AnomalyKind::position, {.place = place, .at = at, .group = id},
                      absl::StrCat("The share group '", id, "' has ", start_text(sample.start), " in ",
                                   partition_text(place), " after ", start_text(known.start),
                                   ", which its members and the requests to move it do not explain."),
                      doubt_at(group, at).or_if(
                          sample.follows_stall && can_follow_any_move(group, place, sample.start, at),
                          {"a late call may have repeated a request to move the group"}));
      }
      known = {sample.start, sample.at};
    }
  }

  void check_description(const History::Exchange& exchange) {
    const object response = parsed_body(exchange.response);
    for (const value& group : items(member(response, "groups"))) {
      const std::string id = text_at(group, "groupId");
      each_listed_partition(group, [&](const History::Place& place, const value& told) {
        if (text_at(told, "errorCode") == "NONE")
          check_described_start(exchange, id, {controller::kafka_topic_name(place.first), place.second},
                                std::max(number_at(told, "startOffset"), kNoStart));
      });
    }
  }

  void check_described_start(const History::Exchange& exchange, const std::string& id,
                             const History::Place& place, std::int64_t start) {
    Group& group = groups_[id];
    const History::Moment at = exchange.ended;
    const auto was_asked = [at](const Move& move) { return move.begun < at; };
    // A group that the history lacks may have real members.
    if (!is_judged(id, place, at) ||
        (group.joined_from >= at && std::ranges::none_of(group.moves, was_asked)))
      return;
    Origin known;
    std::int64_t highest = kNoStart;
    if (const auto samples = starts_.samples.find({id, place}); samples != starts_.samples.end()) {
      for (const Sample& sample : samples->second) {
        if (sample.at > exchange.begun) break;
        known = {sample.start, sample.at};
        highest = std::max(highest, sample.start);
      }
    }
    if (can_follow(group, place, known, start, exchange.begun, at)) return;
    // A deposed coordinator may describe any earlier start.
    const auto agreement = starts_.agreements.lower_bound(exchange.begun);
    const bool is_fresh = agreement != starts_.agreements.begin() && std::prev(agreement)->second > at;
    const bool may_be_earlier = start == kNoStart || (group.joined_from < at && start <= highest) ||
                                can_follow_any_move(group, place, start, at);
    report_response(exchange, {.place = place, .group = id},
                    absl::StrCat("nothing explains that '", id, "' has ", start_text(start), " in ",
                                 partition_text(place)),
                    findings_,
                    doubt_at(group, at).or_if(!is_fresh && may_be_earlier, clients::kFormerLeader));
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

  // The history does not say when a record arrived, but its acknowledgement came later.
  static History::Moment arrival_of(const History::Acquisition& one) {
    return one.confirmed == 0 ? clients::kEndOfRun : one.confirmed;
  }

  // The first members of a group begin where the last request has moved it.
  void check_delivery(const History::Acquisition& one) {
    const std::string& id = history_.clients[one.client].share->group;
    const Group& group = groups_[id];
    const History::Moment at = arrival_of(one);
    const auto is_last = [&](const Move& move) {
      return move.place == one.place && move.confirmed != 0 && move.confirmed <= group.joined_from &&
             std::ranges::all_of(group.moves, [&](const Move& other) {
               return &other == &move || !other.concerns(one.place) || other.begun > at ||
                      (other.confirmed != 0 && other.confirmed < move.begun);
             });
    };
    const auto last = std::ranges::find_if(group.moves, is_last);
    if (last == group.moves.end() || one.offset >= last->start || !is_judged(id, one.place, at)) return;
    findings_.add(clients::AnomalyKind::unapplied, {.place = one.place, .at = at, .group = id},
                  absl::StrCat("The share group '", id, "' has delivered offset ", one.offset, " of ",
                               partition_text(one.place), ", although a confirmed request has moved it to ",
                               last->start, "."),
                  doubt_at(group, at));
  }

  void check_final_starts(const std::string& id, const std::map<History::Place, std::int64_t>& starts) {
    const Group& group = groups_[id];
    if (group.joined_from != clients::kEndOfRun) return;
    for (const Move& move : group.moves) {
      const History::Place& place = move.place;
      // A request may name a topic that does not exist.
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
  const check::ShareStarts& starts_;
  const clients::LossEffects effects_;
  clients::Findings& findings_;
  std::map<std::string, Group> groups_;
  // Every group must deliver these offsets, which were acknowledged at these moments.
  std::map<History::Place, std::multimap<std::int64_t, History::Moment>> due_;
  std::map<History::Place, std::map<History::Moment, std::int64_t>> ends_;  // The highest so far.
};

}  // namespace

void check_share_offsets(const History& history, const clients::Audit& audit,
                         const check::ShareStarts& starts, History::Moment until,
                         clients::Findings& findings) {
  if (!history.exchanges.empty() || !starts.samples.empty())
    ShareOffsetModel(history, audit, starts, findings).run(until);
}

}  // namespace wt::harness::scenario
