// Where a Pulsar consumer must go on after a seek, and what the last message id of a partition can be.
#include <algorithm>
#include <map>

#include "harness/check/history/history_writes.h"
#include "harness/check/judge/final_logs.h"
#include "harness/check/judge/models.h"

namespace wt::harness::scenario {
namespace {

using clients::History;

std::string id_text(const History::MessageId& id) {
  return absl::StrCat("message ", id.second, " of entry ", id.first);
}

std::int64_t publish_time_of(const History::Delivery& delivery) {
  return delivery.contents ? delivery.contents->publish_time_ms : -1;
}

// One consumer in one partition.
class PositionModel {
 public:
  PositionModel(const History& history, const clients::Audit& audit, std::uint32_t client,
                const History::Place& place)
      : history_(history),
        audit_(audit),
        client_(client),
        place_(place),
        subscription_(history.clients[client].subscription.value_or(History::Subscription())) {
    for (const History::Delivery& one : history.deliveries) {
      if (one.place == place && !audit.is_deleted_at(place.first, one.seen))
        messages_.try_emplace(one.id, &one);
    }
  }

  std::string check(const History::Seek& seek) const {
    const History::Delivery* const first = first_after(seek);
    if (first == nullptr || !messages_.contains(first->id) || (seek.publish_time_ms && !has_rising_times()))
      return "";
    const auto is_wanted = [&seek](const History::Delivery& one) {
      return seek.publish_time_ms ? publish_time_of(one) >= *seek.publish_time_ms
                                  : one.id.first >= seek.entry;
    };
    std::string has_got =
        absl::StrCat("has moved to ", seek.publish_time_ms ? "the time " : "entry ",
                     seek.publish_time_ms.value_or(seek.entry), ", and has then got ", id_text(first->id));
    // A time in the future means the end of the log.
    if (!is_wanted(*first) && (!seek.publish_time_ms || messages_.at(first->id)->seen < seek.begun))
      return has_got;
    if (!keeps_all(first->seen) || !subscription_.from_start) return "";
    for (const auto& [id, message] : messages_) {
      if (id < first->id && is_wanted(*message)) return has_got + " before " + id_text(id);
    }
    return "";
  }

  // These return when a wrong position had shown.
  History::Moment end_of(const History::Seek& seek) const { return first_after(seek)->seen; }
  static History::Moment end_of(const History::LastMessageId&) { return clients::kEndOfRun; }

  std::string check(const History::LastMessageId& last) const {
    if (!keeps_all(clients::kEndOfRun)) return "";
    const std::string was_told = "was told that " + id_text(last.id) + " is the last";
    for (const History::Delivery& one : history_.deliveries) {
      if (one.asked == last.attached && one.seen < last.begun && one.id > last.id)
        return was_told + ", after it had got " + id_text(one.id);
    }
    if (last.id.first < 0 || messages_.contains(last.id) ||
        std::ranges::none_of(history_.clients, [this](const auto& one) { return has_got_all(one); }))
      return "";
    return was_told + ", which no consumer ever gets";
  }

 private:
  // Whether Pulsar's consumers get every entry, which a loaded gap or a delayed message would prevent.
  bool keeps_all(History::Moment at) const {
    const auto is_irregular = [this](const History::Write& write) {
      return write.place == place_ &&
             (write.is_opaque || history_.clients[write.client].origin == History::Origin::load);
    };
    return std::ranges::none_of(history_.writes, is_irregular) && !subscription_.compacted &&
           !audit_.compacted.contains(place_.first) && audit_.log_start_at(place_, at) == 0;
  }

  static bool shares(const History::Client& client, const History::Subscription& subscription) {
    return client.subscription && client.subscription->name == subscription.name &&
           client.subscription->topic == subscription.topic;
  }

  bool has_got_all(const History::Client& client) const {
    if (!client.subscription || !audit_.acknowledged.contains({client.subscription->name, place_}))
      return false;
    const History::Subscription& its = *client.subscription;
    const auto skips = [&its](const History::Client& other) {
      return other.subscription && shares(other, its) &&
             (other.subscription->compacted || !other.subscription->from_start);
    };
    const auto moves = [&](const History::Seek& seek) { return shares(history_.clients[seek.client], its); };
    return its.topic == place_.first && std::ranges::none_of(history_.clients, skips) &&
           std::ranges::none_of(history_.seeks, moves);
  }

  // A broker bisects the log. Pulsar's producers set the publish time themselves, so a retry can bring an old
  // one.
  bool has_rising_times() const {
    const History::Write* first = nullptr;
    for (const History::Write& write : history_.writes) {
      if (write.place != place_) continue;
      if (write.may_be_copied || !clients::is_tests_own(history_.clients[write.client])) return false;
      if (first == nullptr) first = &write;
      const bool has_own_time =
          history_.clients[write.client].publishes || history_.clients[first->client].publishes;
      if (has_own_time && (write.client != first->client || write.transaction != 0 ||
                           !audit_.deduplicated.contains(place_.first)))
        return false;
    }
    return true;
  }

  // Returns null unless this seek alone has decided what the topic's owner delivered next.
  const History::Delivery* first_after(const History::Seek& seek) const {
    if (std::ranges::count_if(history_.clients,
                              [this](const auto& one) { return shares(one, subscription_); }) > 1)
      return nullptr;
    const auto first = std::ranges::find_if(history_.deliveries, [&](const History::Delivery& one) {
      return one.client == client_ && one.place == place_ && one.seen > seek.begun;
    });
    if (first == history_.deliveries.end() || !first->by_owner || subscription_.transactional) return nullptr;
    const bool has_rival = std::ranges::any_of(history_.seeks, [&](const History::Seek& other) {
      return other.client == client_ && other.place == place_ && other.begun < first->seen &&
             (other.confirmed == 0 || other.begun > seek.begun);
    });
    return has_rival ? nullptr : &*first;
  }

  const History& history_;
  const clients::Audit& audit_;
  const std::uint32_t client_;
  const History::Place& place_;
  const History::Subscription subscription_;
  std::map<History::MessageId, const History::Delivery*>
      messages_;  // The first delivery of each, to anybody.
};

}  // namespace

void check_positions(const History& history, const clients::Audit& audit, clients::Findings& findings) {
  const auto check_one = [&](const auto& one) {
    const PositionModel model(history, audit, one.client, one.place);
    const std::string problem = model.check(one);
    if (problem.empty() || audit.is_deleted_at(one.place.first, model.end_of(one))) return;
    findings.add(clients::AnomalyKind::position, {one.place, model.end_of(one)},
                 absl::StrCat("In ", partition_text(one.place), ", '", history.clients[one.client].name, "' ",
                              problem, "."));
  };
  std::ranges::for_each(history.seeks, check_one);
  std::ranges::for_each(history.last_message_ids, check_one);
}

}  // namespace wt::harness::scenario
