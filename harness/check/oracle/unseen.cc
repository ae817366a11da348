#include "harness/check/oracle/unseen.h"

#include <absl/strings/str_cat.h>

#include <algorithm>
#include <limits>
#include <map>
#include <optional>
#include <set>
#include <utility>

#include "harness/check/oracle/reader_lives.h"

namespace wt::harness::oracle {
namespace {

// Whether a group gets credit for what a reader has done that may or may not be its own.
enum class Uncertainty : std::uint8_t { for_group, against_group };

// What the members of one group have fetched from one partition.
struct GroupReads {
  bool has_own_reader = false;
  bool has_other_reader = false;  // It is uncertain, or has got no records.
  std::int64_t first = std::numeric_limits<std::int64_t>::max();
  std::set<std::int64_t> offsets;
  std::map<std::size_t, std::int64_t> starts;  // the first offset that each Fetch brought
  // The origins of the uncertain readers that have got each offset, with the groups that they fit.
  std::map<std::pair<std::int64_t, std::vector<std::string>>, std::set<std::uint64_t>> rivals;
  std::set<std::uint64_t> candidates;  // the origins of all uncertain readers that fit the group
  std::optional<std::size_t> most_candidates_at_once;
  std::int64_t checked = 0;    // No record below it is unseen.
  std::size_t next_fetch = 0;  // `checked` has taken the starts before it into account.

  void credit(const Delivery& delivery) {
    offsets.insert(delivery.at.offset);
    starts.try_emplace(delivery.request, delivery.at.offset);
  }
};

class UnseenSearch {
 public:
  UnseenSearch(const History& history, const std::string& topic, Uncertainty doubt)
      : history_(history), topic_(topic), doubt_(doubt) {
    for (const ClientRequest& request : history.requests) {
      if (!request.pulsar && !request.group.empty()) named_[request.client_id].insert(request.group);
      const wt::traffic::Reader* const reader = request.api == "Fetch" ? history.reader_of(request) : nullptr;
      for (const auto& [name, partition] : request.partitions) {
        if (reader == nullptr || name != topic) continue;
        reads_[{reader->group, partition}].has_other_reader = true;
        for (const std::string& group : reader->rivals)
          reads_[{group, partition}].candidates.insert(reader->origin);
      }
    }
    for (std::size_t index = 0; index < history.requests.size(); ++index) add_lookup(index);
    std::vector<const Delivery*> of_no_group;
    for (const Delivery& delivery : history.deliveries) {
      if (delivery.at.topic != topic || history.requests[delivery.request].api != "Fetch") continue;
      if (delivery.reader == nullptr || delivery.reader->group.empty()) {
        of_no_group.push_back(&delivery);
        if (delivery.reader == nullptr) continue;
        for (const std::string& group : delivery.reader->rivals)
          reads_[{group, delivery.at.partition}].has_other_reader = true;
        continue;
      }
      GroupReads& reads = reads_[{delivery.reader->group, delivery.at.partition}];
      reads.has_own_reader = true;
      reads.first = std::min(reads.first, delivery.at.offset);
      reads.credit(delivery);
    }
    for (const Delivery* const delivery : of_no_group) add_without_group(*delivery);
  }

  // Returns the group with the first record that it has passed, or a null record.
  std::pair<std::string, const WrittenRecord*> run(const std::vector<WrittenRecord>& log) {
    std::map<RecordPosition, const WrittenRecord*> stored;
    for (const WrittenRecord& record : log) stored[record.at] = &record;
    for (const OffsetCommit& commit : history_.commits) {
      const std::string& group = history_.requests[commit.request].group;
      const auto found = reads_.find({group, commit.at.partition});
      if (commit.at.topic != topic_ || commit.state != WriteState::committed || found == reads_.end())
        continue;
      GroupReads& reads = found->second;
      // A group may start at any offset, and a member that fetches beyond a record has made a seek.
      reads.checked = std::max(reads.checked, reads.first);
      const auto later = reads.starts.upper_bound(commit.request);
      for (auto start = reads.starts.lower_bound(std::min(reads.next_fetch, commit.request + 1));
           start != later; ++start)
        reads.checked = std::max(reads.checked, start->second);
      reads.next_fetch = commit.request;
      // A seek to the end or to a time shows as a ListOffsets after the last records that arrived.
      const std::set<std::size_t>& lookups = lookups_[group];
      const auto lookup = lookups.lower_bound(later == reads.starts.begin() ? 0 : std::prev(later)->first);
      const bool has_sought = lookup != lookups.end() && *lookup < commit.request;
      for (auto one = stored.lower_bound({topic_, commit.at.partition, reads.checked});
           !has_sought && one != stored.end() && one->first < commit.at; ++one) {
        if (!reads.offsets.contains(one->first.offset)) return {group, one->second};
      }
      reads.checked = std::max(reads.checked, commit.at.offset);
    }
    return {"", nullptr};
  }

 private:
  void add_lookup(std::size_t index) {
    const ClientRequest& request = history_.requests[index];
    if (request.api != "ListOffsets" || request.wants_earliest ||
        std::ranges::count(request.topics, topic_) == 0)
      return;
    const wt::traffic::Reader* const reader = history_.reader_of(request);
    const std::set<std::string>& named = named_[request.client_id];
    if (reader != nullptr && !reader->group.empty()) {
      lookups_[reader->group].insert(index);
    } else if (doubt_ == Uncertainty::for_group || named.size() == 1) {
      for (const std::string& group : named) lookups_[group].insert(index);
    }
  }

  // A consumer that is given its partitions and offsets shows no group, but may commit for one.
  void add_without_group(const Delivery& delivery) {
    const wt::traffic::Reader* const reader = delivery.reader.get();
    const bool is_alone = reader == nullptr || reader->is_certain();
    const std::set<std::string>& named = named_[history_.requests[delivery.request].client_id];
    for (const std::string& group : named) {
      GroupReads& reads = reads_[{group, delivery.at.partition}];
      const bool is_its_only =
          is_alone && named.size() == 1 && !reads.has_own_reader && !reads.has_other_reader;
      const bool is_rival = !is_alone && reader->may_be_in(group);
      // A group that has read nothing is not judged, so its start must not come from another's reader.
      const bool shows_start = doubt_ == Uncertainty::for_group ? is_rival && !reads.has_own_reader
                                                                : is_rival || !reads.has_own_reader;
      if (is_its_only || shows_start) reads.first = std::min(reads.first, delivery.at.offset);
      if (is_its_only || doubt_ == Uncertainty::for_group) {
        reads.credit(delivery);
      } else if (is_rival && !reader->fits_any_group() && !reads.offsets.contains(delivery.at.offset)) {
        // If as many readers as there are rivals have worked side by side and got a record, each rival has
        // it. More readers than rivals show that one has no group, and then all of them must have it.
        if (!reads.most_candidates_at_once)
          reads.most_candidates_at_once = lives_.most_at_once(reads.candidates);
        std::set<std::uint64_t>& readers = reads.rivals[{delivery.at.offset, reader->rivals}];
        readers.insert(reader->origin);
        if (lives_.most_at_once(readers) >= std::max(reader->rivals.size(), *reads.most_candidates_at_once))
          reads.offsets.insert(delivery.at.offset);
      }
    }
  }

  const History& history_;
  const std::string& topic_;
  const Uncertainty doubt_;
  std::map<std::string, std::set<std::string>> named_;    // the groups that each client id has used
  std::map<std::string, std::set<std::size_t>> lookups_;  // the ListOffsets requests of each group
  const ReaderLives lives_{history_};
  std::map<std::pair<std::string, std::int32_t>, GroupReads> reads_;
};

std::string record_text(const WrittenRecord& record) {
  return absl::StrCat(value_in_quotes(record), " at offset ", record.at.offset, " of ",
                      partition_name(record.at));
}

}  // namespace

Unseen find_unseen(const History& history, const std::string& topic, const std::vector<WrittenRecord>& log) {
  if (const auto [group, record] = UnseenSearch(history, topic, Uncertainty::for_group).run(log);
      record != nullptr) {
    return {Anomaly{clients::AnomalyKind::unseen,
                    absl::StrCat("No member of the group '", group, "' has got ", record_text(*record), "."),
                    topic}};
  }
  const auto [group, record] = UnseenSearch(history, topic, Uncertainty::against_group).run(log);
  if (record == nullptr) return {};
  return {.not_judged = absl::StrCat("The group '", group, "' has committed past ", record_text(*record),
                                     ", and it is unknown whether it has got that, because several consumers "
                                     "may share a client id. Give each its own client.id.")};
}

}  // namespace wt::harness::oracle
