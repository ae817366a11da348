#include "harness/core/diagnosis/retries.h"

#include <algorithm>
#include <utility>

#include "absl/strings/str_cat.h"
#include "harness/core/text/text.h"
#include "sim/broker/broker.h"
#include "sim/kafka/server/context.h"
#include "sim/kafka/wire/messages/produce.h"
#include "sim/kernel/refusals.h"
#include "sim/network/events.h"
#include "sim/traffic/retry_keys.h"

namespace wt::harness::diagnosis {

// Most batches are acknowledged, and their first record is enough to find them again.
void Retries::Send::digest() {
  if (!content.empty()) return;
  const bool is_answered = response == Response::sent || response == Response::received;
  for (const std::uint64_t hash :
       is_answered ? std::vector{wt::traffic::first_record_hash(batch)} : wt::traffic::record_hashes(batch))
    content.emplace_back(hash, static_cast<std::int32_t>(content.size()));
  std::ranges::sort(content);  // sort-ok: The indexes differ.
  batch.bytes = {};
}

bool Retries::Send::shares_record_with(Send& other) {
  digest();
  other.digest();
  std::optional<std::pair<std::int32_t, std::int32_t>> first;
  for (const auto& [hash, index] : content) {
    const auto equal = std::ranges::lower_bound(other.content, std::pair(hash, 0));
    if (equal != other.content.end() && equal->first == hash && (!first || index < first->first))
      first.emplace(index, equal->second);
  }
  shared = first.value_or(shared);
  return first.has_value();
}

void Retries::on_client_left(const events::ClientLeft& left) {
  abandoned_.insert(left.connection);
}

void Retries::on_connection_end(const events::ConnectionEnd& end) {
  abandoned_.erase(end.connection);
  if (!abandoned_.empty() || !std::exchange(keeps_received_, false)) return;
  for (auto& [partition, sends] : sends_)
    std::erase_if(sends, [](const Send& one) { return one.response == Response::received; });
  std::erase_if(sends_, [](const auto& one) { return one.second.empty(); });
}

void Retries::on_one_way_write(const events::OneWayWrite& write) {
  OneWay& range = remembered(one_way_, subject_key(write.topic, write.partition));
  range = {std::string(write.client), range.end == write.offset ? range.begin : write.offset,
           write.offset + write.records};
}

void Retries::on_fault_hit(const events::FaultHit& event) {
  if (event.fault && event.site.connection != 0) remembered(struck_, event.site.connection) = true;
}

void Retries::remember(std::uint64_t partition, Send send) {
  constexpr std::size_t kMostSends = 64;
  Sends& sends = remembered(sends_, partition);
  if (sends.size() == kMostSends) {
    const auto answered = std::ranges::find_if(sends, [](const Send& one) {
      return one.response == Response::sent || one.response == Response::received;
    });
    sends.erase(answered == sends.end() ? sends.begin() : answered);
  }
  // Requests that never get a response must not keep their batches in memory.
  if (sends.size() > broker::kKeptBatches) sends[sends.size() - broker::kKeptBatches - 1].digest();
  sends.push_back(std::move(send));
}

void Retries::on_kafka_arrival(const events::KafkaArrival& event) {
  const kafka::RequestContext& request = event.request;
  const auto* const produce = request.request.body.get<kafka::ProduceRequest>();
  if (produce == nullptr || produce->acks == 0 || produce->transactional_id) return;
  for (const wt::traffic::Send& send :
       wt::traffic::sends_in(request.request.body, {&request.broker.image()})) {
    if (send.records.empty()) continue;
    // Most producers are idempotent, which the first piece shows without a copy.
    const auto header = formats::parse_batch_header(send.records.front().bytes());
    if (header.ok() && header->has_producer_id()) continue;
    const std::vector<wt::traffic::Batch> batches = send.batches();
    if (batches.empty() || batches.front().header.has_producer_id()) continue;
    remember(subject_key(send.place.first, send.place.second),
             {++last_number_, std::string(request.client_id), request.connection.id,
              request.request.header.correlation_id, cluster_.kernel().now(), batches.front()});
  }
}

void Retries::on_kafka_response(const events::KafkaResponse& event) {
  if (sends_.empty() || event.reply.body.get<kafka::ProduceResponse>() == nullptr) return;
  for (const auto& outcome : wt::traffic::outcomes_in(event.reply.body, {&event.request.broker.image()}))
    settle(event.request, outcome);
}

void Retries::settle(const kafka::RequestContext& request, const wt::traffic::Outcome& outcome) {
  const auto sends = sends_.find(subject_key(outcome.place.first, outcome.place.second));
  if (sends == sends_.end()) return;
  const auto send = std::ranges::find_if(sends->second, [&request](const Send& one) {
    return one.connection == request.connection.id && one.response == Response::none &&
           one.correlation_id == request.request.header.correlation_id;
  });
  if (send == sends->second.end()) return;
  send->response_ns = cluster_.kernel().now();
  send->error = outcome.error;
  send->response = request.connection.client_left ? Response::too_late : Response::sent;
  if (send->error != kafka::ErrorCode::kNone) send->response = Response::error;
  const bool is_received = send->response == Response::sent;
  const bool may_be_lost = history_.links_hold_back || struck_.contains(send->connection);
  if (send->retry.offset >= 0 && send->response != Response::error) notes_.mark_answered(send->number);
  // What looked like its retry was another producer's equal record.
  if (is_received && send->retry.offset >= 0 && !(send->has_exact_retry && may_be_lost))
    notes_.withdraw(send->number);
  if (is_received && !may_be_lost) send->response = Response::received;
  if (send->retry.offset >= 0 || (send->response == Response::received && abandoned_.empty())) {
    sends->second.erase(send);
    if (sends->second.empty()) sends_.erase(sends);
  } else {
    keeps_received_ = keeps_received_ || send->response == Response::received;
    send->digest();
  }
}

// Healthy requests of other producers with the same client id wait for the storage too, but not for long.
bool Retries::is_in_doubt(const Send& send) const {
  constexpr DurationNs kShortestTimeout_ns = 100 * kMillisecond_ns;
  if (send.response == Response::received) return false;
  return send.response != Response::none || cluster_.kernel().now() - send.time_ns >= kShortestTimeout_ns ||
         struck_.contains(send.connection) || !cluster_.streams().exists(send.connection);
}

bool Retries::is_retry(Send& earlier, Send& now) const {
  constexpr DurationNs kLatestRebuild_ns = 5 * kMinute_ns;
  const bool is_exact =
      wt::traffic::is_library_retry(earlier.batch.header.base_timestamp, now.batch.header.base_timestamp);
  if (earlier.connection == now.connection) {
    // A request that has waited behind the failed one arrives in the instant of the response.
    if (earlier.response != Response::error || (!is_exact && now.time_ns == earlier.response_ns))
      return false;
  }
  if (earlier.response == Response::sent && (!is_exact || to_ms(earlier.time_ns) == to_ms(now.time_ns)))
    return false;
  return (is_exact || now.time_ns - earlier.time_ns <= kLatestRebuild_ns) && earlier.shares_record_with(now);
}

void Retries::drop_displaced(Sends& sends, const broker::Partition& leader,
                             const formats::EntryHeader& entry) {
  for (Send& send : sends) {
    if (send.place.is_displaced_by(leader, entry)) send.place = {};
    if (send.retry.is_displaced_by(leader, entry)) send.retry = {};
    std::erase_if(send.overtakers,
                  [&](const auto& one) { return one.second.first.is_displaced_by(leader, entry); });
  }
  // Nothing more can become of a request that has its response, once its retry is in the log.
  std::erase_if(sends, [&leader](const Send& one) {
    return one.response != Response::none && one.retry.offset < leader.high_watermark() &&
           one.retry.is_in(leader);
  });
}

// A client may repeat its correlation id, so a request that has its response comes last. That one can still
// be appended after a timeout, but not by the fast path, which has no arrival and never sets `appended`.
Retries::Sends::iterator Retries::request_of(Sends& sends, const broker::AdmissionOptions& sender) {
  auto answered = sends.end();
  if (sender.appended == nullptr) return answered;
  for (auto one = sends.begin(); one != sends.end(); ++one) {
    if (one->connection != sender.connection || one->correlation_id != sender.correlation_id ||
        one->place.offset >= 0)
      continue;
    if (one->response == Response::none) return one;
    answered = one;
  }
  return answered;
}

void Retries::on_append(const events::Append& event) {
  const broker::Partition& leader = event.leader;
  const formats::Entry& entry = event.entry;
  const broker::AdmissionOptions& sender = event.sender;
  const bool keeps_all = history_.links_hold_back || !abandoned_.empty();
  if (sends_.empty() && !keeps_all) return;
  const std::uint64_t partition = subject_key(leader.identity().topic, leader.identity().index);
  Sends none;
  const auto known = sends_.find(partition);
  Sends& sends = known == sends_.end() ? none : known->second;
  drop_displaced(sends, leader, entry.header);
  if (sender.connection == 0 || entry.header.kind != formats::PayloadKind::kKafkaBatch ||
      entry.header.producer_id >= 0)
    return;
  const auto own = request_of(sends, sender);
  const bool has_arrived = own != sends.end();
  Send now;
  if (has_arrived) {
    now = std::move(*own);
    sends.erase(own);
  } else {
    // It has taken the fast path, which responds at once.
    const auto header = formats::parse_batch_header(entry.payload.bytes());
    if (!header.ok()) return;
    now = {++last_number_,        std::string(sender.client_id), sender.connection,
           sender.correlation_id, cluster_.kernel().now(),       {*header, entry.payload}};
    // Only a Produce with acks=0 has `appended` and no arrival, and its client needs no response.
    const bool has_left = sender.appended == nullptr && abandoned_.contains(sender.connection);
    now.response = has_left ? Response::too_late : Response::none;
  }
  now.place = Placement::of(leader, entry.header);
  if (now.retry.is_in(leader)) {
    note_duplicate(now, now.retry.offset, now.has_exact_retry, leader, entry.header);
  } else {
    const bool is_abandoned =
        has_arrived ? abandoned_.contains(now.connection) : now.response == Response::too_late;
    if (!is_abandoned || !note_earlier_retry(sends, now, leader, entry.header))
      compare(sends, now, leader, entry.header);
  }
  if (!has_arrived && keeps_all) {
    if (now.response == Response::none)
      now.response = history_.links_hold_back ? Response::sent : Response::received;
    keeps_received_ = keeps_received_ || now.response == Response::received;
    now.digest();
  }
  if (has_arrived || keeps_all) {
    remember(partition, std::move(now));
  } else if (known != sends_.end() && sends.empty()) {
    sends_.erase(known);
  }
}

// A request that has waited behind a slow one arrives only after its client has sent the records again.
bool Retries::note_earlier_retry(Sends& sends, Send& now, const broker::Partition& leader,
                                 const formats::EntryHeader& entry) {
  for (Send& one : sends) {
    if (one.client != now.client || one.connection <= now.connection || !one.place.is_in(leader) ||
        one.batch.header.base_timestamp < now.batch.header.base_timestamp || !now.shares_record_with(one))
      continue;
    now.retry = one.place;
    now.has_exact_retry =
        wt::traffic::is_library_retry(now.batch.header.base_timestamp, one.batch.header.base_timestamp);
    note_duplicate(now, one.place.offset, now.has_exact_retry, leader, entry);
    return true;
  }
  return false;
}

void Retries::compare(Sends& sends, Send& now, const broker::Partition& leader,
                      const formats::EntryHeader& entry) {
  constexpr std::size_t kMostConnections = 8;
  std::vector<Send*> attempts;
  std::vector<Send*> others;
  for (Send& one : sends) {
    if (one.client != now.client || one.number > now.number || one.retry.offset >= 0 || !is_in_doubt(one))
      continue;
    (is_retry(one, now) ? attempts : others).push_back(&one);
  }
  const auto is_exact = [&now](const Send* one) {
    return wt::traffic::is_library_retry(one->batch.header.base_timestamp, now.batch.header.base_timestamp);
  };
  if (std::ranges::any_of(attempts, is_exact)) std::erase_if(attempts, std::not_fn(is_exact));
  std::ranges::stable_sort(attempts, {}, &Send::number);
  const auto stored =
      std::ranges::find_if(attempts, [&leader](const Send* one) { return one->place.is_in(leader); });
  if (stored != attempts.end()) {
    note_duplicate(**stored, now.place.offset, is_exact(*stored), leader, entry);
  } else if (!attempts.empty()) {
    note_overtakers(*attempts.front(), now, leader, entry);
  }
  const std::uint64_t first_sent = attempts.empty() ? now.number : attempts.front()->number;
  for (Send* const one : others) {
    if (one->number > first_sent || one->batch.header.base_timestamp > now.batch.header.base_timestamp ||
        one->place.is_in(leader) || one->overtakers.size() == kMostConnections)
      continue;
    one->overtakers.try_emplace(now.connection, Overtakers{now.place}).first->second.end =
        entry.next_offset();
  }
  for (Send* const one : attempts) {
    one->retry = now.place;
    one->has_exact_retry = is_exact(one);
  }
}

void Retries::note_duplicate(const Send& first, std::int64_t other_offset, bool is_exact,
                             const broker::Partition& leader, const formats::EntryHeader& entry) {
  const auto [low, high] =
      std::minmax({first.place.offset + first.shared.first, other_offset + first.shared.second});
  const char* cause = "it retried a batch that was stored but not acknowledged";
  if (!is_exact)
    cause = "it sent the same record with another timestamp after a batch was stored but not acknowledged";
  if (first.response == Response::sent)
    cause = "it sent a batch again with the same timestamp after the broker had responded";
  std::string text =
      absl::StrCat(client_text(first.client), " has stored a duplicate in ", leader.identity().name(),
                   ", at the offsets ", low, " and ", high, ": ", cause, ", and enable.idempotence is off.");
  if (first.batch.header.record_count > 1)
    absl::StrAppend(&text, " The batch had ", counted(first.batch.header.record_count, "record"), ".");
  const bool was_open = first.response == Response::none || first.response == Response::error;
  notes_.add(leader, entry,
             {.writer = first.client,
              .text = std::move(text),
              .error = is_exact && was_open ? "" : kDuplicateWord,
              .time_ns = first.time_ns,
              .doubt = first.number});
}

// Other connections may belong to other producers, whose records have no order with these.
void Retries::note_overtakers(const Send& first, const Send& now, const broker::Partition& leader,
                              const formats::EntryHeader& entry) {
  std::int64_t from = entry.base_offset;
  std::int64_t end = 0;
  for (const std::uint64_t connection : {first.connection, now.connection}) {
    const auto found = first.overtakers.find(connection);
    if (found == first.overtakers.end() || !found->second.first.is_in(leader)) continue;
    from = std::min(from, found->second.first.offset);
    end = std::max(end, found->second.end);
  }
  if (from >= end) return;
  const std::string outcome =
      first.response == Response::error ? std::string(kafka::error_name(first.error)) : "no response";
  notes_.add(
      leader, entry,
      {.kind = Trouble::Kind::reordered,
       .writer = first.client,
       .text = absl::StrCat(
           client_text(first.client), " has stored records out of order in ", leader.identity().name(), ": ",
           offsets_text(from, end - from), " overtook the retry at ",
           offsets_text(entry.base_offset, entry.record_count), ", whose first request got ", outcome, " at ",
           moment(std::max(first.time_ns, first.response_ns)), ", and enable.idempotence is off."),
       .error = kReorderedWord,
       .time_ns = first.time_ns,
       .doubt = first.number});
}

std::string Retries::writer_without_acks(const broker::replicated::Loss& loss) const {
  const auto found = one_way_.find(subject_key(loss.topic, loss.partition));
  if (found == one_way_.end() || found->second.end <= loss.begin || found->second.begin >= loss.end)
    return "";
  return client_text(found->second.client);
}

void Retries::forget() {
  sends_.clear();
  struck_.clear();
  one_way_.clear();
}

}  // namespace wt::harness::diagnosis
