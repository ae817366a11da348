// A confirmed administrative change is a claim. The metadata log, a partition or a group must have it by the
// time of the response, and keep it across every failover.
#include <algorithm>
#include <set>

#include "absl/strings/str_join.h"
#include "harness/check/judge/exchanges.h"
#include "harness/check/judge/final_logs.h"
#include "sim/controller/names.h"

namespace wt::harness::scenario {
namespace {

class ChangeModel {
 public:
  using Fact = clients::Audit::Fact;

  ChangeModel(const History& history, const clients::Audit& audit, clients::Findings& findings)
      : history_(history), audit_(audit), findings_(findings) {}

  void run() {
    for (const History::Change& change : history_.changes) {
      if (change.confirmed != 0) check(change);
    }
    for (const History::Exchange& exchange : history_.exchanges) check(exchange);
    for (const auto& [key, values] : audit_.metadata) check_kept(key, values);
  }

 private:
  void report(const clients::Scope& scope, const std::string& what) {
    findings_.add(clients::AnomalyKind::unapplied, scope, what);
  }

  // The fact must have had a fitting value at some time between the two moments.
  template <class Fits>
  void require(const clients::Audit::FactKey& key, History::Moment from, History::Moment until,
               const std::string& change, const Fits& fits) {
    static const std::map<History::Moment, std::string> kNoValues;
    const auto known = audit_.metadata.find(key);
    bool has_held = fits("");
    for (const auto& [at, committed] : known == audit_.metadata.end() ? kNoValues : known->second) {
      if (at < until) has_held = (has_held && at > from) || fits(committed);
    }
    const bool is_of_topic = std::get<Fact>(key) != Fact::feature && std::get<Fact>(key) != Fact::broker;
    if (!has_held)
      report({{is_of_topic ? std::get<1>(key) : "", clients::kEveryPartition}, until},
             change + " was confirmed, but the metadata log had not committed it.");
  }
  // A deposed controller confirms a value that its old metadata already has, without writing.
  void require_setting(const clients::Audit::FactKey& key, History::Moment until, const std::string& change,
                       const std::string& wanted) {
    require(key, 0, until, change, [&wanted](const std::string& committed) { return committed == wanted; });
  }

  void check(const History::Change& change) {
    const std::string& topic = change.place.first;
    switch (change.kind) {
      case History::Change::Kind::create_topic:
        return require({Fact::partitions, topic, ""}, change.begun, change.confirmed,
                       "The creation of " + topic, [&change](const std::string& count) {
                         return change.number > 0 ? count == absl::StrCat(change.number) : !count.empty();
                       });
      case History::Change::Kind::delete_topic:
        return require({Fact::partitions, topic, ""}, change.begun, change.confirmed,
                       "The deletion of " + topic, [](const std::string& count) { return count.empty(); });
      case History::Change::Kind::set_config:
        return require_setting({Fact::config, topic, change.key}, change.confirmed,
                               "The change of " + change.key + " in " + topic, change.value);
      case History::Change::Kind::delete_records:
        return check_trim(change);
    }
  }

  // A replica that was offline may lead again with its earlier log start.
  void check_trim(const History::Change& change) {
    // The judge names a topic that was deleted.
    if (audit_.is_deleted_at(change.place.first, change.confirmed)) return;
    const bool must_last =
        audit_.log_kind == clients::Audit::LogKind::shared && !audit_.deleted.contains(change.place.first);
    const std::int64_t start =
        std::min(audit_.log_start_at(change.place, change.confirmed),
                 must_last ? audit_.log_start_at(change.place, clients::kEndOfRun) : change.number);
    if (start < change.number)
      report({change.place}, absl::StrCat("The deletion of the records before offset ", change.number, " of ",
                                          partition_text(change.place),
                                          " was confirmed, but the log starts at ", start, "."));
  }

  void check(const History::Exchange& exchange) {
    using Check = void (ChangeModel::*)(const History::Exchange&, const object&);
    static const std::map<std::string, Check> kChecks = {
        {"CreatePartitions", &ChangeModel::check_growth},
        {"AlterPartitionReassignments", &ChangeModel::check_reassignment},
        {"UpdateFeatures", &ChangeModel::check_features},
        {"UnregisterBroker", &ChangeModel::check_unregistration},
        {"DeleteGroups", &ChangeModel::check_offset_deletion},
        {"OffsetDelete", &ChangeModel::check_offset_deletion},
    };
    const auto found = kChecks.find(exchange.api);
    if (found == kChecks.end()) return;
    const object request = parsed_body(exchange.request);
    if (json_access::flag_at(request, "validateOnly")) return;
    const object response = parsed_body(exchange.response);
    for (const value& update : items(member(request, "featureUpdates"))) {
      if (text_at(response, "errorCode") != "INVALID_UPDATE_VERSION")
        wanted_levels_[text_at(update, "feature")].try_emplace(level_in(update), exchange.begun);
    }
    if (is_plain_success(response)) (this->*found->second)(exchange, request);
  }

  // A request may name a topic in another form than the metadata does.
  bool is_known(const std::string& topic) const {
    return audit_.metadata.contains({Fact::partitions, topic, ""});
  }
  static std::string level_in(const value& update) {
    const std::int64_t level = number_at(update, "maxVersionLevel");
    return level <= 0 ? "" : absl::StrCat(level);
  }

  void check_growth(const History::Exchange& exchange, const object& request) {
    for (const value& topic : items(member(request, "topics"))) {
      const std::string name = text_at(topic, "name");
      if (is_known(name))
        require_setting({Fact::partitions, name, ""}, exchange.ended, "The growth of " + name,
                        absl::StrCat(number_at(topic, "count")));
    }
  }

  void check_reassignment(const History::Exchange& exchange, const object& request) {
    for (const value& topic : items(member(request, "topics"))) {
      const std::string name = text_at(topic, "name");
      std::map<std::string, std::set<std::int64_t>> targets;
      for (const value& partition : items(member(topic, "partitions"))) {
        std::set<std::int64_t>& target = targets[absl::StrCat(number_at(partition, "partitionIndex"))] = {};
        for (const value& broker : items(member(partition, "replicas")))
          target.insert(json_access::optional_number(broker).value_or(-1));
      }
      for (const auto& [index, target] : targets) {
        if (!target.empty() && is_known(name) && !controller::is_internal_topic(name))
          require_setting({Fact::replicas, name, index}, exchange.ended,
                          absl::StrCat("The reassignment of ", name, "-", index), absl::StrJoin(target, ","));
      }
    }
  }

  void check_features(const History::Exchange& exchange, const object& request) {
    std::map<std::string, std::string> levels;
    for (const value& update : items(member(request, "featureUpdates")))
      levels[text_at(update, "feature")] = level_in(update);
    for (const auto& [name, level] : levels) {
      // The quorum keeps this one outside the metadata.
      if (name == "kraft.version") continue;
      require_setting({Fact::feature, name, ""}, exchange.ended, "The change of " + name, level);
      first_updates_.try_emplace(name, exchange.ended);
    }
  }

  void check_unregistration(const History::Exchange& exchange, const object& request) {
    const std::string id = absl::StrCat(number_at(request, "brokerId"));
    require({Fact::broker, id, ""}, exchange.begun, exchange.ended, "The unregistration of broker " + id,
            [](const std::string& state) { return state.empty(); });
  }

  static bool deletes(const object& request, const History::OffsetRead& read) {
    if (std::ranges::count(json_access::texts_at(request, "groupsNames"), read.group) > 0) return true;
    const auto has_partition = [&read](const value& one) {
      return one.is_object() && number_at(one, "partitionIndex") == read.place.second;
    };
    return text_at(request, "groupId") == read.group &&
           std::ranges::any_of(items(member(request, "topics")), [&](const value& topic) {
             return text_at(topic, "name") == read.place.first &&
                    std::ranges::any_of(items(member(topic, "partitions")), has_partition);
           });
  }

  // A deposed coordinator that knows no offset confirms its deletion without writing.
  void check_offset_deletion(const History::Exchange& exchange, const object& request) {
    const clients::LossEffects effects = clients::effects_of_losses(history_, audit_);
    for (const History::OffsetRead& read : history_.offset_reads) {
      if (read.offset < 0 || read.begun < exchange.ended || effects.groups.contains(read.group) ||
          !deletes(request, read))
        continue;
      clients::Doubt doubt =
          clients::Doubt()
              .or_if(!read.is_fresh || (!exchange.led && exchange.api == "OffsetDelete"),
                     clients::kFormerLeader)
              .or_if(audit_.first_reset < read.ended, {"a reset may have moved the group"});
      const auto may_follow = [&](const History::OffsetWrite& write) {
        if (write.group != read.group || write.commit.place != read.place ||
            write.commit.offset != read.offset || write.commit.begun > read.ended ||
            write.commit.fate == clients::Fate::refused)
          return false;
        const History::Moment ended = write.transaction == 0
                                          ? write.commit.ended
                                          : history_.transactions[write.transaction - 1].confirmed;
        if (write.commit.fate != clients::Fate::done || write.commit.comes_late || ended == 0 ||
            ended > exchange.begun)
          return true;
        // The marker that applies the offset may follow the confirmation of its commit.
        if (write.transaction != 0) doubt = doubt.or_if(true, {"a transaction's marker may have come late"});
        return false;
      };
      if (std::ranges::any_of(history_.offset_writes, may_follow)) continue;
      findings_.add(clients::AnomalyKind::offset, {read.place, read.ended, read.group},
                    absl::StrCat("The group '", read.group, "' has the offset ", read.offset, " in ",
                                 partition_text(read.place), " after ", exchange.api, " has deleted it."),
                    doubt);
    }
  }

  bool is_wanted(const std::string& feature, const std::string& level, History::Moment at) {
    const auto asked = wanted_levels_[feature].find(level);
    return asked != wanted_levels_[feature].end() && asked->second < at;
  }

  // A topic never shrinks, and a feature that was updated takes only the levels that somebody has asked for.
  void check_kept(const clients::Audit::FactKey& key, const std::map<History::Moment, std::string>& values) {
    const auto& [fact, name, detail] = key;
    const auto updated = fact == Fact::feature ? first_updates_.find(name) : first_updates_.end();
    std::string before;
    for (const auto& [at, now] : values) {
      if (fact == Fact::partitions && !now.empty() &&
          std::pair(now.size(), now) < std::pair(before.size(), before))
        report({{name, clients::kEveryPartition}, at},
               absl::StrCat("The topic ", name, " has shrunk from ", before, " to ", now, " partitions."));
      if (updated != first_updates_.end() && at > updated->second && !is_wanted(name, now, at))
        report({.at = at},
               absl::StrCat("The feature ", name, " has gone to a level for which nobody has asked."));
      before = now;
    }
  }

  const History& history_;
  const clients::Audit& audit_;
  clients::Findings& findings_;
  std::map<std::string, std::map<std::string, History::Moment>>
      wanted_levels_;  // Each with its first request.
  std::map<std::string, History::Moment> first_updates_;
};

}  // namespace

void check_changes(const History& history, const clients::Audit& audit, clients::Findings& findings) {
  ChangeModel(history, audit, findings).run();
}

}  // namespace wt::harness::scenario
