#include "harness/check/oracle/known_defects.h"

#include <algorithm>
#include <set>
#include <span>

#include "harness/check/oracle/account.h"
#include "harness/check/oracle/roles.h"
#include "harness/core/diagnosis/client_defects.h"

namespace wt::harness::oracle {
namespace {

// One process may have several consumers with one client id. Each has its own connections, and within a group
// its own partitions.
class Stall {
 public:
  Stall(const History& history, const ClientRequest& hit)
      : history_(history),
        hit_(hit),
        all_(history.requests),
        later_(all_.subspan(static_cast<std::size_t>(&hit - all_.data()) + 1)) {
    for (const ClientRequest& request : all_) {
      if (request.connection == hit.connection)
        own_.insert(request.partitions.begin(), request.partitions.end());
    }
  }

  // A reader without a known group may be the one that has asked.
  bool never_fetches() const {
    const auto may_be_its_fetch = [this](const ClientRequest& request) {
      if (request.api != "Fetch" || !is_alike(request)) return false;
      const wt::traffic::Reader* const reader = history_.reader_of(request);
      return reader == nullptr || reader->may_be_in("") || reader->may_be_in(hit_.group);
    };
    return !commits_later() && std::ranges::none_of(later_, may_be_its_fetch);
  }

  bool commits_later() const {
    return std::ranges::any_of(later_, [this](const ClientRequest& request) {
      return request.commits() && request.group == hit_.group && is_alike(request);
    });
  }

  // The call begins with AddOffsetsToTxn, and a transaction ends only after it has returned.
  bool is_sending_offsets() const {
    const ClientRequest* last = nullptr;
    for (const ClientRequest& request : all_) {
      if (request.pid == hit_.pid && request.transactional_id == hit_.transactional_id &&
          (request.api == "AddOffsetsToTxn" || request.api == "TxnOffsetCommit" || request.api == "EndTxn"))
        last = &request;
    }
    return last != nullptr && last->api != "EndTxn" &&
           (last->api == "AddOffsetsToTxn" || last->hit || !last->handled || !last->error.empty());
  }

 private:
  bool is_alike(const ClientRequest& request) const {
    return request.pid == hit_.pid && request.client_id == hit_.client_id &&
           std::ranges::any_of(request.partitions, [this](const auto& one) { return own_.contains(one); });
  }

  const History& history_;
  const ClientRequest& hit_;
  std::span<const ClientRequest> all_;
  std::span<const ClientRequest> later_;
  std::set<std::pair<std::string, std::int32_t>> own_;
};

std::string software_of(const ClientRequest& request, const History& history) {
  const auto software = history.software.find(request.connection);
  return software == history.software.end() ? "" : software->second;
}

bool is_of_librdkafka(const ClientRequest& request, const History& history) {
  return diagnosis::is_librdkafka(software_of(request, history));
}

// Only a request that has waited behind the failed one counts. It is handled in the instant of the failure.
bool has_hidden_error(const ClientRequest& failed, const History& history, DurationNs delay_ns) {
  return failed.hidden_by != 0 && history.requests[failed.hidden_by].time_ns <= failed.time_ns + delay_ns;
}

// Only the first batch that a process has sent to a partition is excused.
bool was_overtaken(const WrittenRecord& hit, const History& history, DurationNs delay_ns) {
  const auto is_earlier = [&](const WrittenRecord& one) {
    return one.request && one.request <= hit.request && one.at.topic == hit.at.topic &&
           one.at.partition == hit.at.partition &&
           history.requests[*one.request].pid == history.requests[*hit.request].pid;
  };
  return hit.request && has_hidden_error(history.requests[*hit.request], history, delay_ns) &&
         std::ranges::none_of(history.records, is_earlier);
}

// Whether a thread has waited ever since the request was made, and no call has come back from it. Only
// virtual time shows the threads.
bool is_inside_call(const ClientRequest& hit, const History& history) {
  if (!history.events || !history.processes.contains(hit.pid)) return true;
  const std::vector<traffic::ThreadWait>& waits = history.processes.at(hit.pid).waits;
  const auto is_blocked = [&hit](const traffic::ThreadWait& one) {
    return one.ended_ns == kNever_ns && one.began_ns <= hit.time_ns &&
           hit.time_ns - one.began_ns < kSecond_ns;
  };
  const auto has_returned = [&hit](const traffic::ThreadWait& one) {
    return one.ended_ns != kNever_ns && one.began_ns <= hit.time_ns && hit.time_ns < one.ended_ns;
  };
  return std::ranges::any_of(waits, is_blocked) && std::ranges::none_of(waits, has_returned);
}

// A consumer that was at work subscribes again by another path, on which no defect is known. A retry would
// come between the error and the client's timeout.
bool is_only_subscription(const ClientRequest& hit, const History& history, DurationNs delay_ns) {
  return std::ranges::none_of(history.requests, [&](const ClientRequest& one) {
    const DurationNs later_ns = one.time_ns - hit.time_ns;
    const bool was_at_work = later_ns < 0 && (one.api == "ACK" || one.api == "FLOW");
    const bool retries =
        one.api == "SUBSCRIBE" && !one.hit && later_ns > delay_ns && later_ns < 2 * kSecond_ns;
    return one.pid == hit.pid && one.topics == hit.topics && one.group == hit.group &&
           (was_at_work || retries);
  });
}

std::string defect_after(const ClientRequest& hit, const History& history, const FaultFacts& faults) {
  if (!is_of_librdkafka(hit, history)) return "";
  const Stall stall(history, hit);
  if (hit.api == "OffsetFetch" && faults.gives_retriable_error && stall.never_fetches())
    return diagnosis::client_defect::kNeverFetches;
  if (hit.api == "OffsetCommit" &&
      (faults.gives_retriable_error || faults.loses_response || faults.fails_broker) &&
      !stall.commits_later() && is_inside_call(hit, history))
    return diagnosis::client_defect::kCommitHangs;
  if (!hit.transactional_id.empty() && faults.fails_broker && stall.is_sending_offsets())
    return diagnosis::client_defect::kSendOffsetsHangs;
  // The call looks the group's coordinator up after its AddOffsetsToTxn.
  const auto awaits_coordinator = [&](const ClientRequest& one) {
    return one.api == "AddOffsetsToTxn" && one.pid == hit.pid && one.client_id == hit.client_id &&
           Stall(history, one).is_sending_offsets();
  };
  if (hit.api == "FindCoordinator" && faults.lasts &&
      std::ranges::any_of(history.requests, awaits_coordinator))
    return diagnosis::client_defect::kSendOffsetsHangs;
  return "";
}

// The OffsetFetch of an assignment follows the join, and its stalled consumer stays in the group. That of
// committed() gives its error to the program.
bool is_of_idle_member(const ClientRequest& fetch, const History& history) {
  bool has_joined = false;
  for (const ClientRequest& one : history.requests) {
    if (one.group != fetch.group || one.client_id != fetch.client_id) continue;
    const bool is_heartbeat = one.api == "Heartbeat" || one.api == "ConsumerGroupHeartbeat";
    if (&one < &fetch) has_joined = has_joined || is_heartbeat || one.api == "SyncGroup";
    if (&one > &fetch && one.api == "LeaveGroup") return false;
    if (is_heartbeat && one.time_ns > fetch.time_ns + 5 * kSecond_ns) return has_joined;
  }
  return false;
}

std::string with_remedy(const char* defect) {
  return std::string("A known defect: ") + defect + ". " + diagnosis::client_defect::remedy_of(defect);
}

// A test may start one consumer after another with the same names, so the next join ends the evidence.
bool stalls_until_next_join(const ClientRequest& hit, std::span<const ClientRequest> later) {
  const auto next = std::ranges::find_if(later, [&hit](const ClientRequest& one) {
    return one.client_id == hit.client_id && one.group == hit.group &&
           (one.api == "OffsetFetch" || one.api == "JoinGroup" || one.api == "LeaveGroup");
  });
  return next == later.end() || next->api != "OffsetFetch";
}

}  // namespace

std::string known_defect_in_test(const History& history, const FaultFacts& faults, bool hangs) {
  if (!describe_committed_loss(history).empty()) return "";
  for (auto hit = history.requests.begin(); hit != history.requests.end(); ++hit) {
    if (!hit->hit || !is_of_librdkafka(*hit, history)) continue;
    const std::span later(hit + 1, history.requests.end());
    if (hit->api == "OffsetFetch" && faults.gives_retriable_error && stalls_until_next_join(*hit, later))
      return diagnosis::client_defect::kNeverFetches;
    if (hit->api == "ListOffsets" && faults.gives_retriable_error &&
        has_hidden_error(*hit, history, faults.error_delay_ns))
      return diagnosis::client_defect::kWrongLowWatermark;
    if (std::string defect = hangs ? defect_after(*hit, history, faults) : ""; !defect.empty()) return defect;
  }
  const auto is_lost = [&](const WrittenRecord& hit) {
    return was_overtaken(hit, history, faults.error_delay_ns);
  };
  if (faults.gives_retriable_error && std::ranges::any_of(history.hit_records, is_lost))
    return diagnosis::client_defect::kLosesFirstBatch;
  return known_failed_start(history, faults, true).defect;
}

// A fault inside the cluster marks no request, so the errors and the requests that are missing decide.
std::string known_stall_in_function(const History& history, const FaultFacts& faults,
                                    const std::vector<TimeNs>& blocked_since_ns) {
  const auto is_awaited = [&blocked_since_ns](const ClientRequest& request) {
    return std::ranges::any_of(blocked_since_ns,
                               [&request](TimeNs since_ns) { return since_ns <= request.time_ns; });
  };
  for (const ClientRequest& request : history.requests) {
    if (faults.count == 0 || !is_of_librdkafka(request, history)) continue;
    const bool has_failed = !request.error.empty() || (request.hit && faults.gives_retriable_error);
    if (request.api == "OffsetFetch" && has_failed && is_of_idle_member(request, history) &&
        Stall(history, request).never_fetches())
      return diagnosis::client_defect::kNeverFetches;
    // The call that hangs may be the next one, which makes no request.
    const bool has_lost_coordinator = request.error.empty()
                                          ? request.hit || !request.handled
                                          : request.error == "NOT_COORDINATOR" ||
                                                request.error == "COORDINATOR_NOT_AVAILABLE" ||
                                                request.error == "COORDINATOR_LOAD_IN_PROGRESS";
    if (request.api == "OffsetCommit" && has_lost_coordinator && !blocked_since_ns.empty() &&
        !Stall(history, request).commits_later())
      return diagnosis::client_defect::kCommitHangs;
    if (request.api == "AddOffsetsToTxn" && is_awaited(request) &&
        Stall(history, request).is_sending_offsets())
      return diagnosis::client_defect::kSendOffsetsHangs;
  }
  return known_failed_start(history, faults, true).defect;
}

std::string describe_committed_loss(const History& history) {
  for (const WrittenRecord& record : history.mistaken_retries) {
    if (record.state == traffic::WriteState::committed &&
        is_of_librdkafka(history.requests[*record.request], history))
      return record.at.topic + " lacks " + quote(record) + ", although its transaction has committed. " +
             with_remedy(diagnosis::client_defect::kLosesAfterAbort);
  }
  return "";
}

std::string describe_known_loss(const History& history, const FaultFacts& faults) {
  if (std::string loss = describe_committed_loss(history); !loss.empty() || !faults.gives_retriable_error)
    return loss;
  const auto is_lost = [&](const WrittenRecord& hit) {
    const auto is_same = [&hit](const WrittenRecord& one) {
      return one.at.topic == hit.at.topic && one.key == hit.key && one.value == hit.value;
    };
    return was_overtaken(hit, history, faults.error_delay_ns) &&
           std::ranges::none_of(history.records, is_same);
  };
  if (std::ranges::any_of(history.hit_records, is_lost))
    return with_remedy(diagnosis::client_defect::kLosesFirstBatch);
  for (const ClientRequest& one : history.requests) {
    if (one.hit && one.api == "ListOffsets" && has_hidden_error(one, history, faults.error_delay_ns))
      return with_remedy(diagnosis::client_defect::kWrongLowWatermark);
  }
  return "";
}

void excuse_known_loss(Account& account) {
  if (!account.faults.gives_retriable_error) return;
  for (const WrittenRecord& hit : account.history.hit_records) {
    const auto is_missing = [&hit](const Difference& one) {
      return one.kind == Difference::Kind::missing && one.topic == hit.at.topic;
    };
    if (std::ranges::none_of(account.differences, is_missing) ||
        !was_overtaken(hit, account.history, account.faults.error_delay_ns))
      continue;
    for (const Row& row : account.expected(hit.at.topic).masks().rows({&hit}, account.writes)) {
      const auto missing = std::ranges::find_if(account.differences, [&](const Difference& one) {
        return is_missing(one) && one.row->form == row.form;
      });
      if (missing == account.differences.end()) continue;
      account.differences.erase(missing);
      account.excuses.insert(Excuse::known_loss);
      account.note({VerdictKind::not_judged, hit.at.topic, hit.at.topic + " lacks " + quote(hit) + ".",
                    diagnosis::client_defect::kLosesFirstBatch});
    }
  }
}

KnownStall known_stall(const History& history, const FaultFacts& faults) {
  for (const ClientRequest& request : history.requests) {
    // The client of a process that has ended cannot be what hangs.
    const auto has_ended = [&request](const ProcessChange& change) {
      return change.pid == request.pid &&
             (change.kind == ProcessChange::Kind::killed || change.kind == ProcessChange::Kind::exited);
    };
    if (!request.hit || std::ranges::any_of(history.changes, has_ended)) continue;
    if (std::string defect = defect_after(request, history, faults); !defect.empty())
      return {std::move(defect), request.pid};
  }
  return {};
}

KnownStall known_failed_start(const History& history, const FaultFacts& faults, bool must_last) {
  const auto shows_it = [&](const ClientRequest& one) {
    const auto is_later_work = [&one](const ClientRequest& other) {
      return other.api == "ACK" && other.time_ns > one.time_ns && other.topics == one.topics &&
             other.group == one.group;
    };
    return one.hit && one.api == "SUBSCRIBE" && !one.handled &&
           diagnosis::is_pulsar_cpp(software_of(one, history)) &&
           is_only_subscription(one, history, faults.error_delay_ns) &&
           (!must_last || std::ranges::none_of(history.requests, is_later_work));
  };
  const auto hit = std::ranges::find_if(history.requests, shows_it);
  if (!faults.gives_retriable_error || hit == history.requests.end()) return {};
  return {diagnosis::client_defect::kSubscribesOnce, hit->pid};
}

bool explains_undone_work(const KnownStall& stall, const Baseline& baseline, const History& history,
                          const Progress& progress) {
  std::set<std::string> others = progress.unread;
  others.insert(progress.uncommitted.begin(), progress.uncommitted.end());
  for (const Activity& reader : baseline.roles.activities) {
    if (!reader.writes && service_of(baseline.first(), reader.pid) == service_of(history, stall.pid))
      others.erase(reader.topic);
  }
  return others.empty();
}

}  // namespace wt::harness::oracle
