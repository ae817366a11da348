// Writes the history of one partition by hand, in the order of its events.
#pragma once

#include <optional>
#include <string>

#include "harness/check/history/history_check.h"

namespace wt::clients::test {

struct HistoryBuilder {
  static constexpr std::uint32_t kIdempotent = 0;
  static constexpr std::uint32_t kPlain = 1;
  static constexpr std::uint32_t kPulsar = 2;
  static constexpr std::uint32_t kMember = 3;  // It reads committed records in the group "g".
  static constexpr std::uint32_t kReader = 4;  // It reads all records.
  static constexpr std::uint32_t kAuditOfAll = 5;
  static constexpr std::uint32_t kAudit = 6;

  const History::Place place{"t", 0};
  History history;
  Audit audit;

  HistoryBuilder() {
    history.clients = {{"idempotent", true},         {"plain"},  {"pulsar"},
                       {"member", false, true, "g"}, {"reader"}, {"all"},
                       {"audit", false, true}};
    history.clients[kPulsar].publishes = true;
    audit.committed = "audit";
    audit.compacted = {"t"};
  }

  // An empty value is a tombstone, and the offset -1 stands for a send without a response.
  History::Write& write(const std::optional<std::string>& key, const std::string& value, std::int64_t offset,
                        std::uint32_t client = kIdempotent) {
    History::Write& added = history.writes.emplace_back();
    added.client = client;
    added.place = place;
    added.key = key;
    added.value = value;
    added.tombstone = value.empty();
    added.fate = offset < 0 ? Fate::unknown : Fate::done;
    added.offset = offset;
    added.begun = ++history.last;
    added.ended = ++history.last;
    return added;
  }
  void read(std::uint32_t client, std::int64_t offset, const std::string& value, std::uint64_t session = 0) {
    history.reads.push_back({client, session, place, offset, value, ++history.last});
  }
  // Returns the number by which writes name the transaction. It counts as aborted until it is ended.
  std::uint32_t begin_transaction() {
    history.transactions.emplace_back();
    return static_cast<std::uint32_t>(history.transactions.size());
  }
  void end_transaction(std::uint32_t transaction, Fate fate) {
    history.transactions[transaction - 1] = {fate, ++history.last};
  }

  // Returns the kinds of the anomalies, separated by spaces.
  std::string kinds() const {
    std::string out;
    for (const Anomaly& anomaly : check_history(history, audit))
      out += (out.empty() ? "" : " ") + anomaly_name(anomaly.kind);
    return out;
  }
};

}  // namespace wt::clients::test
