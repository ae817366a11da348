// What the look-ups and descriptions of an admin client may say. A deposed broker may give an old response,
// so only that of the rightful leader must include what clients knew before.
#include <algorithm>
#include <map>
#include <set>

#include "harness/check/judge/final_logs.h"
#include "harness/check/judge/models.h"
#include "harness/core/journal/json_access.h"
#include "sim/clients/request_traits.h"

namespace wt::harness::scenario {
namespace {

using clients::Fate;
using clients::History;
using cluster::json::object;
using cluster::json::value;
using json_access::number_at;
using json_access::text_at;

constexpr std::int64_t kLatestOffset = -1;
constexpr std::int64_t kEarliestOffset = -2;
constexpr std::int64_t kHighestTimestamp = -3;

const cluster::json::array& list_at(json_access::Members from, std::string_view name) {
  return json_access::items(json_access::member(from, name));
}

// Returns null unless the list has exactly one item.
const value& sole_item(json_access::Members from, std::string_view name) {
  static const value kNone;
  return list_at(from, name).size() == 1 ? list_at(from, name).front() : kNone;
}

class ResponseModel {
 public:
  // With `assumes_much`, it takes the broker for the rightful leader, and its log for that of every replica.
  ResponseModel(const History& history, const clients::Audit& audit, FinalLogs& logs,
                const History::Exchange& exchange, bool assumes_much)
      : history_(history),
        audit_(audit),
        logs_(logs),
        exchange_(exchange),
        request_(cluster::parse_object(exchange.request).value_or(object())),
        response_(cluster::parse_object(exchange.response).value_or(object())),
        is_committed_(number_at(request_, "isolationLevel") == 1),
        assumes_much_(assumes_much) {}

  // Returns what is wrong with the response, or nothing.
  std::string check() {
    const std::string& api = exchange_.api;
    if (requests::traits_of(api).has(requests::describes_groups)) return check_groups();
    if (requests::traits_of(api).has(requests::describes_transactions)) return check_transactions();
    const value& topic = sole_item(response_, api == "Fetch" ? "responses" : "topics");
    const value& told = sole_item(topic, "partitions");
    const value& asked = sole_item(sole_item(request_, "topics"), "partitions");
    place_ = {text_at(topic, "name") + text_at(topic, "topic"),
              number_at<std::int32_t>(told, "partitionIndex", number_at<std::int32_t>(told, "partition"))};
    if (text_at(told, "errorCode") != "NONE" || !logs_.effects().is_intact(place_) ||
        audit_.is_deleted_at(place_.first, exchange_.ended) || number_at(request_, "replicaId", -1) != -1)
      return "";
    if (api == "ListOffsets") return check_lookup(number_at(asked, "timestamp"), told);
    if (api == "OffsetForLeaderEpoch")
      return check_epoch_end(number_at(asked, "leaderEpoch"), number_at(told, "endOffset"));
    if (api == "DescribeProducers") return check_producers(told);
    return api == "Fetch" ? check_fetch(told) : "";
  }

  const History::Place& place() const noexcept { return place_; }

  // Whether more assumptions could show more.
  bool has_held_back() const noexcept { return has_held_back_; }

 private:
  struct KnownRecord {
    std::int64_t timestamp_ms = -1;
    std::int32_t leader_epoch = -1;  // Only a reader knows it.
  };

  // Returns whether a check must hold back for this reason.
  bool holds_back(bool has_reason) {
    has_held_back_ = has_held_back_ || has_reason;
    return has_reason && !assumes_much_;
  }
  bool is_led() { return !holds_back(exchange_.led != place_); }
  bool may_replicas_differ() const {
    const auto since = audit_.trimmed_from.find(place_.first);
    return !is_shared() && since != audit_.trimmed_from.end() && since->second < exchange_.ended;
  }
  const FinalLogs::Log& final_log() { return logs_.all(logs_.is_intact(place_) ? place_ : History::Place()); }
  // Adds to the final log the records that were removed only after the response.
  std::map<std::int64_t, KnownRecord> known_log() {
    std::map<std::int64_t, KnownRecord> log;
    const auto add_read = [&log](const History::Read& read) {
      log.try_emplace(read.offset,
                      KnownRecord{read.contents ? read.contents->timestamp_ms : -1, read.leader_epoch});
    };
    for (const auto& [offset, read] : final_log()) add_read(*read);
    if (exchange_.led != place_ || audit_.may_be_compacted_at(place_.first, exchange_.ended)) return log;
    const std::int64_t start = audit_.log_start_at(place_, exchange_.ended);
    const auto was_there = [&](const auto& one, History::Moment at) {
      return one.place == place_ && one.offset >= start && at < exchange_.begun && one.contents;
    };
    for (const History::Read& read : history_.reads) {
      if (was_there(read, read.seen)) add_read(read);
    }
    const auto stamped = audit_.append_times.find(place_.first);
    if (stamped != audit_.append_times.end() && stamped->second < exchange_.ended) return log;
    for (const History::Write& write : history_.writes) {
      // A cluster can take a batch of a transaction for the retry of another, as the judge finds out later.
      if (write.fate == Fate::done && was_there(write, write.ended) && write.transaction == 0 &&
          !history_.clients[write.client].leader_acks && write.contents && write.contents->timestamp_ms >= 0)
        log.try_emplace(write.offset, KnownRecord{write.contents->timestamp_ms});
    }
    return log;
  }
  // A follower may have a later start than any leader has had.
  std::int64_t highest_start() {
    const bool may_be_ahead = holds_back(may_replicas_differ() && exchange_.led != place_);
    return audit_.log_start_at(place_, may_be_ahead ? clients::kEndOfRun : exchange_.ended);
  }
  std::string check_appended(std::int64_t end) const {
    std::int64_t appended = 0;
    if (const auto ends = audit_.appended_ends.find(place_); ends != audit_.appended_ends.end()) {
      for (const auto& [at, offset] : ends->second)
        appended = std::max(appended, at < exchange_.ended ? offset : 0);
    }
    return end > appended ? absl::StrCat("nothing had been appended at offset ", appended) : "";
  }
  std::string check_start(std::int64_t start) {
    if (holds_back(may_replicas_differ()) || !is_led()) return "";
    if (start > highest_start()) return absl::StrCat("no leader had deleted offset ", highest_start());
    const std::int64_t lowest = audit_.log_start_at(place_, exchange_.begun);
    return start < lowest ? absl::StrCat("the log had already started at offset ", lowest) : "";
  }

  // Returns the end of what clients had seen or had been promised before the request.
  std::int64_t known_end(bool committed) {
    std::int64_t end = 0;
    if (!is_led()) return end;
    for (const History::Read& read : history_.reads) {
      if (read.seen < exchange_.begun && read.place == place_ &&
          (!committed || history_.clients[read.client].read_committed))
        end = std::max(end, read.offset + 1);
    }
    for (const History::Write& write : history_.writes) {
      if (!committed && write.fate == Fate::done && write.ended < exchange_.begun && write.place == place_ &&
          !history_.clients[write.client].leader_acks)
        end = std::max(end, write.offset + 1);
    }
    return end;
  }

  // A transaction cannot have ended before its marker, or before somebody asked for its commit.
  bool is_open(const History::Write& write) const {
    if (write.transaction == 0 || write.offset < 0 || write.place != place_) return false;
    if (audit_.is_deleted_at(place_.first, write.ended)) return false;
    if (audit_.follows_kop && history_.clients[write.client].publishes) return false;
    const History::Transaction& transaction = history_.transactions[write.transaction - 1];
    const auto marker = audit_.open_until.find({write.send, write.offset});
    return (marker != audit_.open_until.end() && marker->second > exchange_.ended) ||
           (transaction.fate == Fate::done && transaction.ending > exchange_.ended);
  }

  std::string check_stable(std::int64_t end) {
    // The LSO never lies before the start of the log.
    if (end <= highest_start()) return "";
    for (const History::Write& write : history_.writes) {
      if (is_open(write) && write.offset >= highest_start() && write.offset < end)
        return absl::StrCat("a transaction was open at offset ", write.offset);
    }
    return "";
  }

  std::string check_end(std::int64_t end, bool committed) {
    const std::int64_t known = known_end(committed);
    if (end < known) return absl::StrCat("clients already knew offset ", known - 1);
    if (std::string problem = check_appended(end); !problem.empty()) return problem;
    return committed ? check_stable(end) : "";
  }

  std::string check_lookup(std::int64_t wanted_ms, const value& told) {
    const std::int64_t offset = number_at(told, "offset");
    const std::int64_t found_ms = number_at(told, "timestamp");
    const FinalLogs::Log& log = final_log();
    if (wanted_ms == kLatestOffset) return check_end(offset, is_committed_);
    // Each replica has a log start of its own.
    if (wanted_ms == kEarliestOffset && is_shared() && !log.empty() && log.begin()->first < offset)
      return absl::StrCat("the log still has offset ", log.begin()->first);
    if (wanted_ms == kEarliestOffset) return check_start(offset);
    const bool wants_highest = wanted_ms == kHighestTimestamp;
    if (wanted_ms < 0 && (!wants_highest || offset < 0)) return "";
    if (offset >= 0 && found_ms < wanted_ms) return "that time is too early";
    std::int64_t end = offset < 0 || wants_highest ? std::max(offset, known_end(is_committed_)) : offset;
    if (holds_back(may_replicas_differ())) end = 0;
    for (const auto& [at, record] : known_log()) {
      const std::int64_t time_ms = record.timestamp_ms;
      const bool is_better = wants_highest ? time_ms > found_ms : time_ms >= wanted_ms;
      if (at == offset ? time_ms != found_ms : at < end && is_better)
        return absl::StrCat("the record at offset ", at, " has the timestamp ", time_ms);
    }
    return is_committed_ ? check_stable(offset + 1) : "";
  }

  std::string check_epoch_end(std::int64_t epoch, std::int64_t end) {
    if (std::string problem = check_appended(end); !problem.empty()) return problem;
    if (end < 0 || holds_back(highest_start() > 0 || may_replicas_differ())) return "";
    const std::int64_t known = known_end(false);
    for (const auto& [offset, record] : known_log()) {
      if (offset < known && record.leader_epoch >= 0 && (record.leader_epoch <= epoch) != (offset < end))
        return absl::StrCat("the record at offset ", offset, " has the leader epoch ", record.leader_epoch);
    }
    return "";
  }

  std::string check_fetch(const value& told) {
    const std::int64_t hw = number_at(told, "highWatermark");
    const std::int64_t lso = number_at(told, "lastStableOffset");
    if (lso > hw) return "the LSO cannot exceed the HW";
    if (std::string beyond = check_appended(hw); !beyond.empty()) return beyond;
    // The HW of a new leader can lag until its followers have fetched.
    if (!is_shared()) return check_stable(lso);
    const std::string problem = check_end(hw, false);
    return problem.empty() ? check_end(lso, true) : problem;
  }

  std::string check_producers(const value& told) {
    if (!is_led() || holds_back(highest_start() > 0)) return "";
    for (const History::Write& write : history_.writes) {
      if (!is_open(write) || write.ended > exchange_.begun || !history_.epochs.contains(write.transaction))
        continue;
      const std::int64_t id = history_.epochs.at(write.transaction).producer_id;
      const auto has_it_open = [&](const value& producer) {
        const std::int64_t start = number_at(producer, "currentTxnStartOffset");
        return !producer.is_object() ||
               (number_at(producer, "producerId") == id && start >= 0 && start <= write.offset);
      };
      if (std::ranges::none_of(list_at(told, "activeProducers"), has_it_open))
        return absl::StrCat("producer ", id, " had a transaction open at offset ", write.offset);
    }
    return "";
  }

  std::string check_transactions() const {
    for (const value& told : list_at(response_, "transactionStates")) {
      const std::string id = text_at(told, "transactionalId");
      const auto has_asked = [&](const auto& one) {
        const History::Moment asked = history_.transactions[one.first - 1].ending;
        return asked != 0 && asked < exchange_.ended &&
               history_.clients[one.second.client].transactional_id == id;
      };
      if (std::ranges::count(history_.clients, id, &History::Client::transactional_id) > 0 &&
          text_at(told, "transactionState").ends_with("Commit") &&
          std::ranges::none_of(history_.epochs, has_asked))
        return "nobody had asked to commit a transaction of '" + id + "'";
    }
    return "";
  }

  std::string check_groups() const {
    for (const value& group : list_at(response_, "groups")) {
      std::set<std::string> ids;
      std::set<std::pair<std::string, std::int64_t>> owned;
      for (const value& one : list_at(group, "members")) {
        const std::string instance = text_at(one, "groupInstanceId") + text_at(one, "instanceId");
        if (!instance.empty() && !ids.insert(instance).second)
          return "only one member can be '" + instance + "'";
        if (exchange_.api != "ConsumerGroupDescribe") continue;
        for (const value& topic : list_at(json_access::member(one, "assignment"), "topicPartitions")) {
          const auto is_taken = [&](const value& index) {
            return index.is_int64() && !owned.emplace(text_at(topic, "topicId"), index.get_int64()).second;
          };
          if (std::ranges::any_of(list_at(topic, "partitions"), is_taken))
            return "a partition can have only one owner";
        }
      }
    }
    return "";
  }

  bool is_shared() const { return audit_.log_kind == clients::Audit::LogKind::shared; }

  const History& history_;
  const clients::Audit& audit_;
  FinalLogs& logs_;
  const History::Exchange& exchange_;
  const object request_;
  const object response_;
  const bool is_committed_;
  const bool assumes_much_;
  bool has_held_back_ = false;
  History::Place place_{"", clients::kEveryPartition};
};

}  // namespace

void report_response(const History::Exchange& exchange, clients::Scope scope, const std::string& problem,
                     clients::Findings& findings, const clients::Doubt& doubt) {
  if (problem.empty()) return;
  scope.at = exchange.ended;
  findings.add(clients::AnomalyKind::response, scope,
               absl::StrCat("A response to ", exchange.api, " is wrong, because ", problem, ". The request ",
                            exchange.request, " has got ", exchange.response, "."),
               doubt);
}

void check_responses(const History& history, const clients::Audit& audit, clients::Findings& findings) {
  if (history.exchanges.empty()) return;
  FinalLogs logs(history, audit);
  for (const History::Exchange& exchange : history.exchanges) {
    ResponseModel model(history, audit, logs, exchange, false);
    const std::string problem = model.check();
    report_response(exchange, {model.place()}, problem, findings);
    if (!problem.empty() || !model.has_held_back()) continue;
    report_response(exchange, {model.place()}, ResponseModel(history, audit, logs, exchange, true).check(),
                    findings,
                    exchange.led == model.place() ? clients::Doubt{"the log may have been trimmed"}
                                                  : clients::kFormerLeader);
  }
}

}  // namespace wt::harness::scenario
