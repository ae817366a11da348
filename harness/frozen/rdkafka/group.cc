#include "harness/frozen/rdkafka/group.h"

#include <regex.h>

#include "absl/strings/str_cat.h"
#include "harness/frozen/rdkafka/fetcher.h"

namespace wt::rdkafka {
namespace {

bool is_pattern(const std::string& topic) {
  return topic.starts_with('^');
}

// Returns nothing if the pattern is invalid.
std::optional<bool> matches_pattern(const std::string& pattern, const std::string& name) {
  regex_t compiled;
  if (::regcomp(&compiled, pattern.c_str(), REG_EXTENDED | REG_NOSUB) != 0) return std::nullopt;
  const bool matches = ::regexec(&compiled, name.c_str(), 0, nullptr, 0) == 0;
  ::regfree(&compiled);
  return matches;
}

PartitionOffsets without_offsets(const PartitionSet& partitions) {
  PartitionOffsets offsets;
  for (const PartitionId& id : partitions) offsets.push_back({id});
  return offsets;
}

PartitionSet difference_of(const PartitionSet& all, const PartitionSet& others) {
  PartitionSet rest = all;
  for (const PartitionId& id : others) rest.erase(id);
  return rest;
}

bool is_valid_start(std::int64_t offset) {
  return offset >= RD_KAFKA_OFFSET_BEGINNING || offset == RD_KAFKA_OFFSET_STORED ||
         offset == RD_KAFKA_OFFSET_INVALID || offset <= RD_KAFKA_OFFSET_TAIL_BASE;
}

}  // namespace

bool is_valid_subscription(const std::string& topic) {
  return !topic.empty() && (!is_pattern(topic) || matches_pattern(topic, "").has_value());
}

Group::Group(Client& client)
    : client_(client),
      settings_(client.settings.consumer),
      coordinator_(client, Coordinator::Type::group, settings_.group_id),
      commits_(client, *this) {}

Connection* Group::coordinator() {
  const Code refusal = coordinator_.take_refusal();
  if (refusal != kOk && std::exchange(coordinator_error_, refusal) != refusal)
    client_.fetcher->report_error(refusal,
                                  absl::StrCat("FindCoordinator has failed: ", rd_kafka_err2str(refusal)));
  return coordinator_.connection();
}

void Group::work() {
  coordinator_.receive();
  if (is_closed_) return;
  check_timeouts();
  commits_.work();
  if (commits_.is_idle()) continue_rebalance();
  const bool is_resting = state_ == State::outside || state_ == State::steady;
  if (is_resting && commits_.is_idle() && std::exchange(wants_to_leave_, false)) leave();
  if (is_closing_) is_closed_ = is_resting && commits_.is_idle() && leaves_in_flight_ == 0;
  if (is_closing_ || client_.fatal_error) return;
  if (state_ == State::outside && next_subscription_)
    apply_subscription(*std::exchange(next_subscription_, {}));
  if (subscription_.empty()) return;
  if (state_ == State::steady) follow_topics();
  if (state_ == State::outside) join();
  if (state_ == State::assigning) sync();
  if (state_ == State::steady || awaits_user()) heartbeat();
}

std::string Group::unfinished_work() const {
  if (!commits_.is_idle()) return "waits for a commit";
  const bool has_nothing_to_read = state_ == State::outside && topics_.empty() && !topic_errors_.empty();
  if (subscription_.empty() || state_ == State::steady || has_nothing_to_read) return {};
  return absl::StrCat("waits for a rebalance of the group ", settings_.group_id);
}

// --- the subscription ---

bool Group::is_rebalancing() const {
  if (state_ == State::joining) return !member_id_.empty();
  return (state_ != State::outside && state_ != State::steady) || granted_next_ || rejoins_;
}

Code Group::subscribe(std::vector<std::string> topics) {
  if (is_closing_) return RD_KAFKA_RESP_ERR__DESTROY;
  if (client_.fatal_error) return RD_KAFKA_RESP_ERR__FATAL;
  if (settings_.assignors.empty()) return RD_KAFKA_RESP_ERR__INVALID_ARG;
  next_subscription_.reset();
  if (is_rebalancing()) {
    next_subscription_ = std::move(topics);
  } else {
    apply_subscription(std::move(topics));
  }
  client_.wake();
  return kOk;
}

void Group::apply_subscription(std::vector<std::string> topics) {
  const bool was_subscribed = !subscription_.empty();
  subscription_ = std::move(topics);
  topology_version_ = 0;
  if (std::any_of(subscription_.begin(), subscription_.end(), is_pattern))
    client_.topology.watch_all_topics();
  if (!was_subscribed) return;
  if (protocol_ == Protocol::cooperative && !subscription_.empty()) {
    PartitionSet unwanted = granted_.value_or(PartitionSet());
    std::erase_if(unwanted, [this](const PartitionId& id) { return is_subscribed_to(id.topic); });
    rejoins_ = rejoins_ || !unwanted.empty();
    if (!unwanted.empty()) announce(RD_KAFKA_RESP_ERR__REVOKE_PARTITIONS, unwanted);
    return;
  }
  watches_polls_ = false;
  topics_.clear();
  // A static member keeps its place until its session ends.
  wants_to_leave_ = subscription_.empty() && !member_id_.empty() && !(is_closing_ && settings_.instance_id);
  if (!is_lost_) revoke_all(false);
}

bool Group::is_subscribed_to(const std::string& topic) const {
  return std::any_of(subscription_.begin(), subscription_.end(), [&topic](const std::string& wanted) {
    return is_pattern(wanted) ? matches_pattern(wanted, topic).value_or(false) : wanted == topic;
  });
}

// Brings topics_ up to date. Returns false while metadata is missing.
bool Group::match_topics() {
  Topology& topology = client_.topology;
  std::set<std::string> names;
  std::map<std::string, Code> errors;
  for (const std::string& wanted : subscription_) {
    if (!is_pattern(wanted)) {
      names.insert(wanted);
      continue;
    }
    if (!topology.all_topics()) return false;
    errors[wanted] = RD_KAFKA_RESP_ERR_UNKNOWN_TOPIC_OR_PART;
    for (const std::string& name : *topology.all_topics()) {
      if (!matches_pattern(wanted, name).value_or(false)) continue;
      names.insert(name);
      errors.erase(wanted);
    }
  }
  bool is_complete = true;
  PartitionCounts counts;
  for (const std::string& name : names) {
    const Topic& topic = topology.topic(name);
    if (topic.partition_count() > 0) counts[name] = topic.partition_count();
    if (topic.error != kOk) errors[name] = topic.error;
    is_complete = is_complete && (topic.partition_count() > 0 || topic.error != kOk);
  }
  if (!is_complete) return false;
  for (const auto& [name, code] : errors) {
    if (topic_errors_.contains(name) && topic_errors_[name] == code) continue;
    client_.fetcher->report_error(
        code, absl::StrCat("Subscribed topic not available: ", name, ": ", rd_kafka_err2str(code)),
        topology.find_topic(name));
  }
  topic_errors_ = std::move(errors);
  topics_ = std::move(counts);
  return true;
}

void Group::follow_topics() {
  if (std::exchange(topology_version_, client_.topology.version()) == client_.topology.version()) return;
  const PartitionCounts before = topics_;
  if (!match_topics() || topics_ == before) return;
  if (protocol_ == Protocol::cooperative && !topics_.empty()) return rejoin();
  revoke_all(false);
}

void Group::close() {
  if (std::exchange(is_closing_, true)) return;
  next_subscription_.reset();
  apply_subscription({});
  if (!awaits_user()) give_up_assignment();
  client_.wake();
}

// --- rebalances ---

void Group::take_assignment(const PartitionSet& partitions) {
  if (protocol_ != Protocol::cooperative) return announce(RD_KAFKA_RESP_ERR__ASSIGN_PARTITIONS, partitions);
  const PartitionSet before = granted_.value_or(PartitionSet());
  const PartitionSet revoked = difference_of(before, partitions);
  if (revoked.empty())
    return announce(RD_KAFKA_RESP_ERR__ASSIGN_PARTITIONS, difference_of(partitions, before));
  granted_next_ = difference_of(partitions, before);
  announce(RD_KAFKA_RESP_ERR__REVOKE_PARTITIONS, revoked);
}

// The user's code gets an event, unless it has left rebalances to the library.
void Group::announce(Code kind, const PartitionSet& partitions) {
  const PartitionOffsets offsets = without_offsets(partitions);
  const bool assigns = kind == RD_KAFKA_RESP_ERR__ASSIGN_PARTITIONS;
  const bool is_cooperative = protocol_ == Protocol::cooperative;
  if (assigns) {
    granted_ = granted_.value_or(PartitionSet());
    for (const PartitionOffset& offset : offsets) granted_->insert(offset.id);
  } else if (is_cooperative) {
    granted_ = difference_of(*granted_, partitions);
  } else {
    granted_.reset();
  }
  state_ = assigns ? State::awaiting_assign : State::awaiting_unassign;
  client_.scheduler().note_activity();
  if ((client_.settings.events & RD_KAFKA_EVENT_REBALANCE) != 0 && !client_.fatal_error) {
    client_.fetcher->set_rebalancing(true);
    auto event = std::make_unique<Event>(Event::Kind::rebalance, client_);
    event->error = kind;
    event->partitions = std::make_unique<PartitionList>(offsets);
    return client_.push(*client_.consumer_queue, std::move(event));
  }
  const Change eager = assigns ? Change::replace : Change::clear;
  const Change cooperative = assigns ? Change::add : Change::remove;
  if (change_assignment(is_cooperative ? cooperative : eager, offsets)) give_up_assignment();
}

void Group::revoke_all(bool is_lost) {
  const bool is_cooperative = protocol_ == Protocol::cooperative;
  const bool has_partitions = granted_ && (is_cooperative ? !granted_->empty() : !awaits_user());
  if (is_lost && has_partitions) is_lost_ = true;
  granted_next_.reset();
  if (!has_partitions) {
    join_at_ns_ = 0;
    return rejoin();
  }
  rejoins_ = true;
  announce(RD_KAFKA_RESP_ERR__REVOKE_PARTITIONS, *granted_);
}

Failure Group::change_assignment(Change change, const PartitionOffsets& partitions) {
  const bool is_incremental = change == Change::add || change == Change::remove;
  if (is_closing_ || client_.fatal_error) {
    give_up_assignment();
    return {};
  }
  if (protocol_ != Protocol::none && is_incremental != (protocol_ == Protocol::cooperative))
    return {RD_KAFKA_RESP_ERR__STATE, "The call does not fit the group's rebalance protocol"};
  PartitionSet removed;
  if (change == Change::remove) {
    for (const PartitionOffset& partition : partitions) {
      if (!assignment_.contains(partition.id))
        return {RD_KAFKA_RESP_ERR__INVALID_ARG, "A partition is not assigned"};
      removed.insert(partition.id);
    }
  } else if (!is_incremental) {
    for (const auto& [id, offset] : assignment_) removed.insert(id);
  }
  const bool assigns = change == Change::replace || change == Change::add;
  if (!assigns) is_lost_ = false;
  remove_partitions(removed);
  if (assigns) {
    if (Failure failure = add_partitions(partitions)) return failure;
    is_lost_ = false;
  }
  if (state_ == (assigns ? State::awaiting_assign : State::awaiting_unassign)) {
    state_ = assigns ? State::steady : State::revoking;
    watches_polls_ = watches_polls_ || (assigns && !subscription_.empty());
    client_.fetcher->set_rebalancing(false);
  }
  client_.wake();
  return {};
}

void Group::give_up_assignment() {
  is_lost_ = false;
  PartitionSet all;
  for (const auto& [id, offset] : assignment_) all.insert(id);
  remove_partitions(all);
  if (awaits_user()) state_ = state_ == State::awaiting_assign ? State::steady : State::revoking;
  client_.fetcher->set_rebalancing(false);
}

Failure Group::add_partitions(const PartitionOffsets& partitions) {
  PartitionSet seen;
  for (const PartitionOffset& partition : partitions) {
    if (!is_valid_start(partition.offset) || !seen.insert(partition.id).second)
      return {RD_KAFKA_RESP_ERR__INVALID_ARG, "A partition occurs twice or has an invalid offset"};
    if (assignment_.contains(partition.id))
      return {RD_KAFKA_RESP_ERR__CONFLICT, "A partition is already assigned"};
  }
  for (const PartitionOffset& partition : partitions) {
    const std::int64_t offset =
        partition.offset == RD_KAFKA_OFFSET_INVALID ? RD_KAFKA_OFFSET_STORED : partition.offset;
    assignment_[partition.id] = offset;
    client_.fetcher->start(client_.fetcher->cursor(partition.id), offset, client_.consumer_queue);
  }
  return {};
}

void Group::remove_partitions(const PartitionSet& partitions) {
  if (partitions.empty()) return;
  PartitionOffsets stored;
  for (const PartitionId& id : partitions) {
    Cursor& cursor = client_.fetcher->cursor(id);
    stored.push_back({id, cursor.stored});
    client_.fetcher->stop(cursor);
    assignment_.erase(id);
  }
  commits_.commit_automatically(std::move(stored));
}

void Group::continue_rebalance() {
  if (state_ == State::revoking && granted_next_ && !is_closing_) {
    rejoins_ = true;
    announce(RD_KAFKA_RESP_ERR__ASSIGN_PARTITIONS, *std::exchange(granted_next_, {}));
    client_.wake();
  } else if (state_ == State::revoking || (state_ == State::steady && (rejoins_ || next_subscription_))) {
    join_at_ns_ = 0;
    rejoin();
  }
}

void Group::rejoin() {
  state_ = State::outside;
  rejoins_ = false;
  ++attempt_;
  client_.fetcher->set_rebalancing(false);
}

// --- the end of a membership ---

void Group::on_poll() {
  if (std::exchange(has_missed_poll_, false)) client_.wake();
}

void Group::on_membership_error(Code code) {
  if (forget_membership(code) && !is_rebalancing()) revoke_all(true);
}

void Group::check_timeouts() {
  if (state_ == State::steady && !subscription_.empty() && client_.is_due(session_ends_ns_)) {
    session_ends_ns_ = kNever_ns;
    client_.log(kLogWarning, "SESSTMOUT",
                "The session has ended without a response of the group coordinator");
    on_membership_error(RD_KAFKA_RESP_ERR_UNKNOWN_MEMBER_ID);
  }
  const TimeNs polled_ns = client_.blocking_polls > 0 ? client_.now() : client_.polled_ns;
  if (!watches_polls_ || !client_.is_due(polled_ns + settings_.max_poll_interval_ns)) return;
  watches_polls_ = false;
  has_missed_poll_ = true;
  const std::string text =
      absl::StrCat("There was no poll for max.poll.interval.ms (", to_ms(settings_.max_poll_interval_ns),
                   " ms), so the consumer leaves its group");
  client_.log(kLogWarning, "MAXPOLL", text);
  client_.fetcher->report_error(RD_KAFKA_RESP_ERR__MAX_POLL_EXCEEDED, text);
  if (!settings_.instance_id) leave();
  on_membership_error(RD_KAFKA_RESP_ERR_UNKNOWN_MEMBER_ID);
}

}  // namespace wt::rdkafka
