#include "harness/explore/wire_check.h"

#include <algorithm>
#include <map>
#include <set>
#include <tuple>
#include <utility>

#include "harness/timeline/text.h"

namespace wt::harness::explore {
namespace {

struct CheckerInput {
  clients::History history;
  clients::Audit audit;
};

class WireTranslator {
 public:
  WireTranslator(const History& wire, std::string topic) : wire_(wire), topic_(std::move(topic)) {}

  CheckerInput translate(const std::vector<WrittenRecord>& log, const ReaderFilter& is_judged) && {
    find_members();
    add_writes(log);
    for (const Delivery& delivery : wire_.deliveries) {
      if (delivery.at.topic == topic_) add_read(delivery, is_judged);
    }
    for (const OffsetCommit& commit : wire_.commits) {
      if (commit.at.topic == topic_ && commit.state == WriteState::committed) add_commit(commit);
    }
    add_audit(log);
    return std::move(out_);
  }

 private:
  using Moment = clients::History::Moment;
  struct GroupReads {
    std::int64_t lowest_offset = 0;
    std::set<std::size_t> fetches;
  };

  static Moment before(std::size_t request) { return (2 * request) + 1; }
  static Moment during(std::size_t request) { return before(request) + 1; }
  static clients::History::Place place_of(const RecordPosition& at) { return {at.topic, at.partition}; }

  std::uint32_t client(const std::string& id, const std::string& group = "", bool read_committed = false) {
    const auto [known, is_new] =
        clients_.try_emplace({id, group, read_committed}, static_cast<std::uint32_t>(clients_.size()));
    if (is_new) out_.history.clients.push_back({id.empty() ? "a client" : id, false, read_committed, group});
    return known->second;
  }

  // The checker tells records apart by their values, whereas real clients write equal ones.
  std::string unique_label(const WrittenRecord& record) {
    constexpr std::size_t kMaxShown_bytes = 60;
    std::string label = record.value ? shortened(record.readable_value(), kMaxShown_bytes) : "(tombstone)";
    if (label.empty()) label = "(empty)";
    while (++label_uses_[label] > 1) label += " (" + std::to_string(label_uses_[label]) + ")";
    return label;
  }

  // After a loss, a new leader gives the same offset to another record. The label is empty if unknown.
  std::string label_at(const RecordPosition& at, std::size_t next_request) const {
    const auto later = labels_.lower_bound({at, next_request});
    return later != labels_.begin() && std::prev(later)->first.first == at ? std::prev(later)->second : "";
  }

  // A Fetch names no group, so its client id stands for the member.
  void find_members() {
    for (const ClientRequest& request : wire_.requests) {
      if (!request.pulsar && !request.group.empty()) groups_of_[request.client_id].insert(request.group);
    }
    for (std::size_t i = 0; i < wire_.requests.size(); ++i) {
      const ClientRequest& request = wire_.requests[i];
      if (request.api != "ListOffsets" || request.wants_earliest ||
          std::ranges::count(request.topics, topic_) == 0)
        continue;
      for (const std::string& group : groups_of_[request.client_id]) lookups_[group].insert(i);
    }
  }

  void add_writes(const std::vector<WrittenRecord>& log) {
    std::set<RecordPosition> kept;
    for (const WrittenRecord& record : log) kept.insert(record.at);
    out_.history.transactions.push_back({clients::Fate::refused, 0});  // It stands for all aborted ones.
    for (const WrittenRecord& record : wire_.records) {
      if (record.at.topic != topic_ || record.state == WriteState::dropped) continue;
      const std::string& label = labels_[{record.at, record.request.value_or(0)}] = unique_label(record);
      const bool is_lost = record.state == WriteState::lost;
      const bool is_aborted = record.state == WriteState::aborted;
      if (!is_lost && !is_aborted) {
        // Retention, compaction or an open transaction explains why the log lacks such a record.
        if (!kept.contains(record.at)) continue;
        final_labels_[record.at] = label;
      }
      clients::History::Write& write = out_.history.writes.emplace_back();
      write.client = client(record.request ? wire_.requests[*record.request].client_id : "");
      write.place = place_of(record.at);
      write.value = label;
      write.fate = clients::Fate::done;
      write.offset = is_lost ? -1 : record.at.offset;
      write.transaction = is_aborted ? 1 : 0;
    }
  }

  // Each read has a session of its own, because a client may seek or restart at any time.
  void push_read(std::uint32_t reader, const RecordPosition& at, const std::string& label, Moment seen) {
    out_.history.reads.push_back({reader, out_.history.reads.size(), place_of(at), at.offset, label, seen});
  }

  void add_read(const Delivery& delivery, const ReaderFilter& is_judged) {
    const ClientRequest& fetch = wire_.requests[delivery.request];
    const std::string label = label_at(delivery.at, delivery.next_request);
    const Moment seen = before(delivery.next_request);
    // With read_committed, aborted records are on the wire too, but the client library drops them.
    if (fetch.read_uncommitted && is_judged(fetch))
      push_read(client(fetch.client_id, "", true), delivery.at, label, seen);
    if (fetch.api != "Fetch") return;
    for (const std::string& group : groups_of_[fetch.client_id]) {
      push_read(client(fetch.client_id, group), delivery.at, label, seen);
      GroupReads& reads = group_reads_[{group, delivery.at.partition}];
      if (reads.fetches.empty() || delivery.at.offset < reads.lowest_offset)
        reads.lowest_offset = delivery.at.offset;
      // A member that fetches beyond a record before any commit has passed it has made a seek.
      if (reads.fetches.insert(delivery.request).second)
        out_.history.leaps.push_back(
            {group, place_of(delivery.at), delivery.at.offset, before(delivery.request)});
    }
  }

  void add_commit(const OffsetCommit& commit) {
    const std::string& group = wire_.requests[commit.request].group;
    const auto reads = group_reads_.find({group, commit.at.partition});
    if (reads == group_reads_.end()) return;
    const clients::History::Place place = place_of(commit.at);
    out_.audit.progress.push_back({group, place, commit.at.offset, during(commit.request)});
    // A group may start at any offset.
    if (out_.audit.drained[group].insert_or_assign(place, commit.at.offset).second)
      out_.history.leaps.push_back({group, place, reads->second.lowest_offset, 0});
    // A seek to the end or to a time shows as a ListOffsets after the last records that arrived.
    const std::set<std::size_t>& fetches = reads->second.fetches;
    const auto next_fetch = fetches.lower_bound(commit.request);
    const std::set<std::size_t>& lookups = lookups_[group];
    const auto lookup = lookups.lower_bound(next_fetch == fetches.begin() ? 0 : *std::prev(next_fetch));
    if (lookup != lookups.end() && *lookup < commit.request)
      out_.history.leaps.push_back({group, place, commit.at.offset, before(commit.request)});
  }

  // The checker takes the last client of this name for the reader of the whole log.
  void add_audit(const std::vector<WrittenRecord>& log) {
    const auto reader = static_cast<std::uint32_t>(out_.history.clients.size());
    out_.history.clients.emplace_back().name = out_.audit.committed = "the final log";
    out_.history.last = during(wire_.requests.size());
    for (const WrittenRecord& record : log) {
      const auto known = final_labels_.find(record.at);
      push_read(reader, record.at, known == final_labels_.end() ? unique_label(record) : known->second,
                out_.history.last);
    }
  }

  const History& wire_;
  const std::string topic_;
  CheckerInput out_;
  std::map<std::tuple<std::string, std::string, bool>, std::uint32_t> clients_;
  std::map<std::string, std::size_t> label_uses_;
  std::map<std::pair<RecordPosition, std::size_t>, std::string> labels_;  // by position and request
  std::map<RecordPosition, std::string> final_labels_;
  std::map<std::string, std::set<std::string>> groups_of_;  // by client id
  std::map<std::string, std::set<std::size_t>> lookups_;    // the ListOffsets requests of each group
  std::map<std::pair<std::string, std::int32_t>, GroupReads> group_reads_;
};

}  // namespace

std::vector<clients::Anomaly> check_wire(const History& wire, const std::string& topic,
                                         const std::vector<WrittenRecord>& log,
                                         const ReaderFilter& is_judged) {
  const CheckerInput input = WireTranslator(wire, topic).translate(log, is_judged);
  std::vector<clients::Anomaly> anomalies = clients::check_history(input.history, input.audit);
  std::erase_if(anomalies, [](const clients::Anomaly& anomaly) {
    return anomaly.kind != "lost" && anomaly.kind != "aborted-read" && anomaly.kind != "unseen";
  });
  for (clients::Anomaly& anomaly : anomalies) {
    if (anomaly.kind == "aborted-read") anomaly.what += " It reads with read_uncommitted.";
  }
  return anomalies;
}

}  // namespace wt::harness::explore
