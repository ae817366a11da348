#include "harness/check/oracle/inputs.h"

#include <algorithm>
#include <tuple>

#include "harness/check/oracle/reader_lives.h"

namespace wt::harness::oracle {
namespace {

bool share_partition(const RecordPosition& one, const RecordPosition& other) {
  return one.partition == other.partition && one.topic == other.topic;
}

// A service may start at the end without faults too, and the records before that are no input.
std::int64_t start_of_partition(const History& usual, const RecordPosition& at) {
  std::optional<std::int64_t> start;
  for (const Delivery& delivery : usual.deliveries) {
    if (share_partition(delivery.at, at)) start = std::min(start.value_or(at.offset), delivery.at.offset);
  }
  if (start) return *start;
  const auto end = std::ranges::find_if(
      usual.fetches_at_end, [&at](const traffic::FetchAtEnd& one) { return share_partition(one.at, at); });
  return end == usual.fetches_at_end.end() ? 0 : end->at.offset;
}

class InputReader {
 public:
  InputReader(const History& history, const Roles& roles, Credit credit)
      : history_(history), sides_(roles, history), credit_(credit) {}

  std::map<std::string, InputProgress> read(const History* usual) && {
    for (const auto* records : {&history_.loaded, &history_.records}) {
      for (const WrittenRecord& record : *records) {
        if (record.state == WriteState::aborted) aborted_.insert(record.at);
        if (record.state == WriteState::committed) ++topics_[record.at.topic].records;
      }
    }
    for (std::size_t index = 0; index < history_.requests.size(); ++index) add_request(index);
    for (const OffsetCommit& commit : history_.commits) {
      const ClientRequest& request = history_.requests[commit.request];
      if (commit.state != WriteState::committed || !sides_.is_service(request, commit.at.topic)) continue;
      // A late commit of a former owner rewinds the group, which leaves no work undone.
      std::int64_t& highest = committed_[{request.group, commit.at.topic, commit.at.partition}];
      highest = std::max(highest, commit.at.offset);
    }
    for (std::size_t index = 0; index < history_.requests.size(); ++index) note_restart(index);
    for (const Delivery& delivery : history_.deliveries) note_certain(delivery);
    for (const Delivery& delivery : history_.deliveries) add_delivery(delivery);
    if (usual != nullptr) {
      for (const traffic::FetchAtEnd& fetch : history_.fetches_at_end) add_skip(fetch, *usual);
    }
    for (auto& [topic, input] : inputs_) conclude(topic, input);
    return std::move(inputs_);
  }

 private:
  struct Topic {
    std::size_t records = 0;
    std::optional<std::size_t> last_attempt;
    std::map<std::int32_t, std::size_t> last_attempts;  // by partition
    bool has_record_without_attempt = false;            // It is open, and no commit has failed since it came.
    std::size_t last_delivery = 0;
    std::map<std::string, std::size_t> received;  // by group
  };

  struct Receipt {
    TimeNs first_ns = 0;
    const Delivery* latest = nullptr;
  };

  void add_request(std::size_t index) {
    const ClientRequest& request = history_.requests[index];
    if (!request.reads() && request.api != "OffsetFetch" && request.api != "SyncGroup") return;
    for (const std::string& topic : request.topics) {
      if (!sides_.is_service(request, topic)) continue;
      InputProgress& input = inputs_[topic];
      input.is_pulsar = input.is_pulsar || request.pulsar;
      if (request.commits()) note_attempt(index, topic);
      if (request.group.empty()) continue;
      input.groups.insert(request.group);
      std::vector<std::string>& named = groups_[{request.pid, request.client_id, topic}];
      if (std::ranges::count(named, request.group) == 0) named.push_back(request.group);
    }
  }

  // One group of a replacement can be at work while another has yet to read.
  void note_restart(std::size_t index) {
    const ClientRequest& request = history_.requests[index];
    if (!is_of_replacement(history_, request)) return;
    if (!request.group.empty()) restarts_.try_emplace(request.group);
    if (!request.reads() || request.commits()) return;
    for (const std::string& topic : request.topics) {
      if (!sides_.is_service(request, topic)) continue;
      const std::vector<std::string> groups = groups_of(request, topic, history_.reader_of(request));
      if (replacements_.emplace(request.pid, std::nullopt).second) restart_ = index;
      if (groups.size() > 1 && credit_ == Credit::bunched) continue;
      for (const std::string& group : groups) {
        if (replacements_.emplace(request.pid, group).second) restarts_[group] = index;
      }
    }
  }

  void note_certain(const Delivery& delivery) {
    const ClientRequest& request = history_.requests[delivery.request];
    if (!sides_.is_service(request, delivery.at.topic)) return;
    const std::vector<std::string> groups = groups_of(request, delivery.at.topic, delivery.reader.get());
    if (groups.size() == 1) certain_.emplace(groups.front(), delivery.at);
  }

  void note_attempt(std::size_t index, const std::string& topic) {
    topics_[topic].last_attempt = index;
    for (const auto& [name, partition] : history_.requests[index].partitions) {
      if (name == topic) topics_[topic].last_attempts[partition] = index;
    }
  }

  bool is_failed_commit(std::size_t index) const {
    const ClientRequest& attempt = history_.requests[index];
    return attempt.api == "OffsetCommit" && (!attempt.handled || !attempt.error.empty());
  }

  // The cluster does not know processes, so only the groups that this one has named are left of a reader's.
  std::vector<std::string> groups_of(const ClientRequest& request, const std::string& topic,
                                     const wt::traffic::Reader* reader) {
    if (!request.group.empty()) return {request.group};
    const auto named = groups_.find({request.pid, request.client_id, topic});
    if (named == groups_.end())
      return {inputs_[topic].groups.size() == 1 ? *inputs_[topic].groups.begin() : ""};
    std::vector<std::string> groups = named->second;
    std::erase_if(groups,
                  [reader](const std::string& one) { return reader == nullptr || !reader->may_be_in(one); });
    if (groups.empty()) groups = named->second;
    if (groups.size() > 1) inputs_[topic].has_uncertain_reader = true;
    return groups;
  }

  bool are_side_by_side(const Delivery& one, const Delivery& other) {
    if (one.reader == nullptr || other.reader == nullptr ||
        history_.requests[one.request].pid != history_.requests[other.request].pid)
      return false;
    if (!lives_) lives_.emplace(history_);
    return lives_->most_at_once({one.reader->origin, other.reader->origin}) == 2;
  }

  std::string group_of(const Delivery& delivery) {
    const RecordPosition& at = delivery.at;
    const std::vector<std::string> groups =
        groups_of(history_.requests[delivery.request], at.topic, delivery.reader.get());
    if (groups.size() == 1) return groups.front();
    return std::ranges::min(groups, {}, [&](const std::string& group) {
      const auto receipt = received_.find({group, at});
      const bool has_it = receipt != received_.end();
      const bool gets_it = has_it || certain_.contains({group, at});
      const bool is_open = at.offset >= committed_[{group, at.topic, at.partition}];
      if (credit_ == Credit::spread) return std::tuple(false, gets_it, is_open);
      return std::tuple(has_it && are_side_by_side(*receipt->second.latest, delivery), !gets_it, !is_open);
    });
  }

  void add_delivery(const Delivery& delivery) {
    const ClientRequest& request = history_.requests[delivery.request];
    const RecordPosition& at = delivery.at;
    // The position of a Pulsar delivery is no offset.
    const bool is_aborted = delivery.aborted_record || (!request.pulsar && aborted_.contains(at));
    if (is_aborted || !sides_.is_service(request, at.topic)) return;
    InputProgress& input = inputs_[at.topic];
    Topic& topic = topics_[at.topic];
    const std::string group = group_of(delivery);
    const bool is_open = request.shares()
                             ? history_.unfinished_shares.at(group).contains(at)
                             : !request.pulsar && at.offset >= committed_[{group, at.topic, at.partition}];
    topic.last_delivery = delivery.next_request;
    // A service may take a new group at each start, and so abandon the one before.
    const auto own = restarts_.find(group);
    input.is_open_since_restart |=
        is_open && delivery.next_request > (own == restarts_.end() ? restart_ : own->second);
    const auto attempt = topic.last_attempts.find(at.partition);
    topic.has_record_without_attempt |=
        is_open && (attempt == topic.last_attempts.end() || attempt->second < delivery.next_request ||
                    !is_failed_commit(attempt->second));
    const auto [receipt, is_new] = received_.try_emplace({group, at}, Receipt{delivery.time_ns});
    receipt->second.latest = &delivery;
    if (!is_new) {
      input.redeliveries.try_emplace(at, Redelivery{receipt->second.first_ns, delivery.time_ns});
      if (!input.redelivery_ns) input.redelivery_ns = delivery.time_ns;
      return;
    }
    input.last_new_ns = delivery.time_ns;
    ++input.received;
    ++topic.received[group];
    input.open += is_open ? 1 : 0;
  }

  // Returns the offset from which the consumer would have gone on. It forgets its position when it looks for
  // the group's offsets, and one that only measures its lag has been at the end already.
  std::int64_t position_before(const traffic::FetchAtEnd& fetch, const std::string& group) {
    const int pid = history_.requests[fetch.request].pid;
    std::size_t joined = 0;
    for (std::size_t index = 0; index < fetch.request; ++index) {
      const ClientRequest& request = history_.requests[index];
      if (request.pid == pid && request.api == "OffsetFetch" && request.group == group) joined = index;
    }
    std::int64_t position = 0;
    for (const OffsetCommit& commit : history_.commits) {
      if (commit.request < fetch.request && commit.state == WriteState::committed &&
          share_partition(commit.at, fetch.at) && history_.requests[commit.request].group == group)
        position = std::max(position, commit.at.offset);
    }
    for (const Delivery& delivery : history_.deliveries) {
      const ClientRequest& request = history_.requests[delivery.request];
      const auto counts = [&] {
        return std::ranges::count(groups_of(request, fetch.at.topic, delivery.reader.get()), group) > 0 &&
               (credit_ == Credit::spread || received_.contains({group, delivery.at}));
      };
      if (delivery.next_request > joined && share_partition(delivery.at, fetch.at) &&
          delivery.at.offset < fetch.at.offset &&
          (delivery.next_request > fetch.request || request.pid == pid) &&
          sides_.is_service(request, fetch.at.topic) && counts())
        position = std::max(position, delivery.at.offset + 1);
    }
    return position;
  }

  void add_skip(const traffic::FetchAtEnd& fetch, const History& usual) {
    const ClientRequest& request = history_.requests[fetch.request];
    const std::string& topic = fetch.at.topic;
    if (!sides_.is_service(request, topic)) return;
    const std::string group = std::ranges::min(
        groups_of(request, topic, history_.reader_of(request)), {}, [&](const std::string& one) {
          return (credit_ == Credit::spread ? -1 : 1) * position_before(fetch, one);
        });
    const std::int64_t start = std::max(position_before(fetch, group), start_of_partition(usual, fetch.at));
    InputProgress& input = inputs_[topic];
    std::optional<Skip> skip;
    for (const auto* records : {&history_.loaded, &history_.records}) {
      for (const WrittenRecord& record : *records) {
        const RecordPosition& at = record.at;
        if (record.state != WriteState::committed || !share_partition(at, fetch.at) || at.offset < start ||
            at.offset >= fetch.at.offset || !skipped_.emplace(group, at).second)
          continue;
        if (!skip) skip = {at};
        skip->last_offset = at.offset;
        if (!received_.contains({group, at})) {
          skip->has_unreceived = true;
          ++input.received;
          ++topics_[topic].received[group];
        } else if (at.offset >= committed_[{group, topic, at.partition}]) {
          --input.open;
        }
      }
    }
    if (skip) input.skips.push_back(*skip);
  }

  void conclude(const std::string& name, InputProgress& input) {
    Topic& topic = topics_[name];
    bool has_all = topic.records == 0;
    for (const auto& [group, count] : topic.received) has_all = has_all || count >= topic.records;
    // Pulsar delivers a batch as one entry, so only the backlog tells what is left.
    for (const std::string& group : input.is_pulsar ? input.groups : std::set<std::string>()) {
      const auto backlog = history_.backlogs.find({name, group});
      input.open += backlog == history_.backlogs.end() ? topic.received[group]
                                                       : static_cast<std::size_t>(backlog->second);
      input.is_open_since_restart = true;
      has_all = has_all || backlog != history_.backlogs.end();
    }
    input.is_drained = has_all && input.open == 0;
    input.commits = topic.last_attempt.has_value();
    if (!input.commits || input.is_pulsar) return;
    // A service that commits each partition by itself may have succeeded with another one since.
    input.has_failed_commit =
        (*topic.last_attempt >= topic.last_delivery && is_failed_commit(*topic.last_attempt)) ||
        (input.open > 0 && !topic.has_record_without_attempt);
  }

  const History& history_;
  Sides sides_;
  const Credit credit_;
  std::optional<ReaderLives> lives_;
  std::map<std::string, InputProgress> inputs_;
  std::map<std::string, Topic> topics_;
  std::set<RecordPosition> aborted_;
  std::map<std::pair<std::string, RecordPosition>, Receipt> received_;  // with the group
  std::set<std::pair<std::string, RecordPosition>> skipped_;
  std::map<std::tuple<int, std::string, std::string>, std::vector<std::string>>
      groups_;  // by pid, client and topic
  std::map<std::tuple<std::string, std::string, std::int32_t>, std::int64_t>
      committed_;                                             // by group and partition
  std::set<std::pair<std::string, RecordPosition>> certain_;  // The group gets these at some time.
  // The first request with which the latest replacement has asked for records, and the same for each group
  // that a replacement has named.
  std::size_t restart_ = 0;
  std::map<std::string, std::size_t> restarts_;
  std::set<std::pair<int, std::optional<std::string>>>
      replacements_;  // They have asked, for any group or for that one.
};

}  // namespace

std::map<std::string, InputProgress> read_inputs(const History& history, const Roles& roles,
                                                 const History* usual, Credit credit) {
  return InputReader(history, roles, credit).read(usual);
}

bool is_of_replacement(const History& history, const ClientRequest& request) {
  const auto process = history.processes.find(request.pid);
  return process != history.processes.end() && process->second.replacement;
}

}  // namespace wt::harness::oracle
