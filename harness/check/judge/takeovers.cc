#include "harness/check/judge/takeovers.h"

#include <map>
#include <utility>

#include "absl/strings/numbers.h"
#include "harness/check/judge/exchanges.h"
#include "sim/kafka/groups/coordinator.h"
#include "sim/kafka/transactions/settings.h"

namespace wt::harness::scenario {
namespace {

class TakeoverSearch {
 public:
  TakeoverSearch(const History& history, const clients::Audit& audit) : history_(history), audit_(audit) {
    for (std::uint32_t number = 0; number < history.clients.size(); ++number) {
      const History::Client& client = history.clients[number];
      for (const std::string& role : {role_of(client), client.transactional_id})
        last_starts_[role] = audit.start_of(number);
    }
  }

  std::set<std::string> run() {
    note_pulsar_commands();
    note_kafka_commands();
    note_operators_commands();
    return std::move(pairs_);
  }

 private:
  // Clients with the same role take over from each other.
  static std::string role_of(const History::Client& client) {
    if (client.subscription) return client.subscription->topic + " " + client.subscription->name;
    return client.share ? client.share->group : client.group;
  }

  History::Place coordinator_of(std::string_view topic, const std::string& key) const {
    const auto counts = audit_.metadata.find({clients::Audit::Fact::partitions, std::string(topic), ""});
    std::int32_t count = 0;
    if (counts == audit_.metadata.end() || !absl::SimpleAtoi(counts->second.rbegin()->second, &count))
      return {};
    return {std::string(topic), kafka::group_partition(key, count)};
  }

  // A moment of 0 stands for a command that was not confirmed.
  void note(const std::string& command, History::Moment at, const History::Place& place,
            const std::string& role = "") {
    if (at == 0) return;
    for (const auto& [led, epochs] : audit_.leader_epochs) {
      const bool is_its =
          led == place || (place.second == clients::kEveryPartition && led.first == place.first);
      if (is_its && epochs.rbegin()->first > at) pairs_.insert(command + " leader");
    }
    if (!role.empty() && last_starts_[role] >= at) pairs_.insert(command + " client");
  }
  void note_for_group(const std::string& command, History::Moment at, const std::string& group) {
    note(command, at, coordinator_of(kafka::kOffsetsTopic, group), group);
  }

  void note_pulsar_commands() {
    for (const History::Seek& seek : history_.seeks)
      note("seek", seek.confirmed, seek.place, role_of(history_.clients[seek.client]));
    for (const History::Delivery& one : history_.deliveries)
      note("acknowledge", one.confirmed, one.place, role_of(history_.clients[one.client]));
    for (const History::Attachment& one : history_.attachments) {
      if (one.exclusive_epoch) note("exclusive_access", one.confirmed, one.place);
    }
    for (const History::Compaction& one : history_.compactions) note("compact_topic", one.ended, one.place);
    for (const clients::Audit::RegistryCall& one : audit_.schema_deletions)
      note("delete_schemas", one.status == 200 ? one.ended : 0, {one.subject, clients::kEveryPartition});
  }

  void note_kafka_commands() {
    for (const History::OffsetWrite& write : history_.offset_writes) {
      if (write.commit.fate == clients::Fate::done)
        note_for_group(write.transaction == 0 ? "commit" : "send_offset", write.commit.ended, write.group);
    }
    for (const auto& [number, one] : history_.epochs) {
      const std::string& id = history_.clients[one.client].transactional_id;
      note(one.abort_asked == 0 ? "commit_transaction" : "abort_transaction", one.ended,
           coordinator_of(kafka::kTransactionsTopic, id), id);
    }
    for (const History::Acquisition& one : history_.acquisitions)
      note("share_acknowledge", one.confirmed, one.place, role_of(history_.clients[one.client]));
    for (const auto& [key, deletions] : audit_.offset_deletions) {
      for (const clients::Audit::OffsetDeletion& one : deletions)
        note_for_group("offset_expiry", one.is_expiry ? one.at : 0, key.first);
    }
  }

  void note_operators_commands() {
    for (const History::Change& change : history_.changes) {
      if (change.kind == History::Change::Kind::delete_records)
        note("delete_records", change.confirmed, change.place);
      if (change.kind == History::Change::Kind::set_config)
        note("set_configs", change.confirmed, {change.place.first, clients::kEveryPartition});
    }
    for (const History::Exchange& exchange : history_.exchanges) {
      const std::string& api = exchange.api;
      const bool changes_group = api == "OffsetDelete" || api == "DeleteGroups" ||
                                 api == "AlterShareGroupOffsets" || api == "DeleteShareGroupOffsets";
      if (!changes_group || !is_plain_success(parsed_body(exchange.response))) continue;
      const object request = parsed_body(exchange.request);
      for (const std::string& group : json_access::texts_at(request, "groupsNames"))
        note_for_group(api, exchange.ended, group);
      if (request.contains("groupId")) note_for_group(api, exchange.ended, text_at(request, "groupId"));
    }
  }

  const History& history_;
  const clients::Audit& audit_;
  std::map<std::string, History::Moment> last_starts_;  // By role.
  std::set<std::string> pairs_;
};

}  // namespace

std::set<std::string> find_takeovers(const History& history, const clients::Audit& audit) {
  return TakeoverSearch(history, audit).run();
}

}  // namespace wt::harness::scenario
