#include "tests/property/transactions/transactor.h"

#include "sim/kafka/groups/coordinator.h"
#include "sim/kafka/wire/messages/produce.h"
#include "sim/kafka/wire/messages/producers.h"
#include "sim/kafka/wire/messages/transactions.h"
#include "sim/kernel/hash.h"

namespace wt::test {
namespace {

using kafka::ErrorCode;

constexpr DurationNs kTxnConnectTimeout_ns = 500 * kMillisecond_ns;
constexpr DurationNs kTxnResponseTimeout_ns = 2 * kSecond_ns;
constexpr DurationNs kTxnRetry_ns = 20 * kMillisecond_ns;
constexpr std::int32_t kInternalPartitions = 50;

std::int32_t place_of(const std::string& key) {
  return kafka::group_partition(key, kInternalPartitions);
}

}  // namespace

Transactor::Transactor(cluster::Cluster& cluster, Process& client, TransactorPlan plan)
    : cluster_(cluster),
      client_(client),
      plan_(std::move(plan)),
      group_("g-" + plan_.name),
      coordinator_(client, cluster.streams(), plan_.name, "__transaction_state", place_of(plan_.id)),
      offsets_(client, cluster.streams(), plan_.name, "__consumer_offsets", place_of(group_)) {
  for (std::int32_t number = 0; number < kPartitions; ++number)
    partitions_.push_back(std::make_unique<Line>(client, cluster.streams(), plan_.name, "t", number));
}

Task<bool> Transactor::reach(Line& line) {
  const auto view = cluster_.partition(line.topic, line.partition);
  const std::int32_t leader = view ? view->leader : -1;
  if (leader < 0) co_return false;
  if (line.connection.connected() && line.broker == leader) co_return true;
  if (line.connection.connected()) line.connection.close();
  line.broker = leader;
  const NodeId node = cluster_.broker_node(leader);
  const Status connected =
      co_await line.connection.connect(cluster_.outside_node(), node, kTxnConnectTimeout_ns);
  co_return connected.ok();
}

template <class Response, class Request>
Task<std::optional<Response>> Transactor::ask(Line& line, std::int16_t key, kafka::Version version,
                                              const Request& request) {
  const bool connected = co_await reach(line);
  if (!connected) co_return std::nullopt;
  const Patience patience(client_, cluster_.streams(), line.connection.id(), kTxnResponseTimeout_ns);
  StatusOr<Response> answer = co_await line.connection.call<Response>(key, version, request);
  if (answer.ok()) co_return *std::move(answer);
  line.connection.close();
  shaky_ = true;
  co_return std::nullopt;
}

Task<bool> Transactor::again(ErrorCode code) {
  if (!kafka::is_retriable(code)) co_return false;
  co_await client_.sleep(kTxnRetry_ns);
  co_return true;
}

Task<void> Transactor::begin() {
  kafka::InitProducerIdRequest request;
  request.transactional_id = plan_.id;
  request.transaction_timeout_ms = plan_.timeout_ms;
  for (;;) {
    const auto answer = co_await ask<kafka::InitProducerIdResponse>(coordinator_, 22, 4, request);
    if (answer && answer->error_code == ErrorCode::kNone) {
      producer_ = {answer->producer_id, answer->producer_epoch};
      sequences_.fill(0);
      shaky_ = false;
      co_return;
    }
    co_await client_.sleep(kTxnRetry_ns);
  }
}

Task<bool> Transactor::join(const Attempt& attempt) {
  kafka::AddPartitionsToTxnRequest request;
  request.v3_and_below_transactional_id = plan_.id;
  request.v3_and_below_producer_id = producer_.id;
  request.v3_and_below_producer_epoch = producer_.epoch;
  auto& topic = request.v3_and_below_topics.emplace_back();
  topic.name = "t";
  for (const Written& written : attempt.records) {
    const bool first = topic.partitions.empty() || topic.partitions.back() != written.partition;
    if (first) topic.partitions.push_back(written.partition);
  }
  ErrorCode code = ErrorCode::kNetworkException;
  for (;;) {
    const auto answer = co_await ask<kafka::AddPartitionsToTxnResponse>(coordinator_, 24, 3, request);
    code = ErrorCode::kNetworkException;
    if (answer) {
      const auto& results = answer->results_by_topic_v3_and_below.at(0).results_by_partition;
      code = results.at(0).partition_error_code;
    }
    const bool once_more = co_await again(code);
    if (!once_more) break;
  }
  co_return code == ErrorCode::kNone;
}

Task<bool> Transactor::write(Written& written) {
  formats::BatchOptions options;
  options.producer_id = producer_.id;
  options.producer_epoch = producer_.epoch;
  options.base_sequence = sequences_.at(static_cast<std::size_t>(written.partition));
  options.transactional = true;
  formats::BatchBuilder builder(options);
  formats::NewRecord record;
  record.value = written.value;
  record.timestamp_ms = to_ms(client_.now());
  builder.add(record);
  kafka::ProduceRequest request;
  request.transactional_id = plan_.id;
  request.acks = -1;
  request.timeout_ms = 1000;
  auto& data = request.topic_data.emplace_back();
  data.name = "t";
  auto& partition = data.partition_data.emplace_back();
  partition.index = written.partition;
  partition.records = SliceList{builder.build()};
  Line& line = *partitions_.at(static_cast<std::size_t>(written.partition));
  const kafka::Version version = plan_.raises ? 12 : 9;
  for (;;) {
    const auto answer = co_await ask<kafka::ProduceResponse>(line, 0, version, request);
    ErrorCode code = ErrorCode::kNetworkException;
    if (answer) {
      const auto& told = answer->responses.at(0).partition_responses.at(0);
      code = told.error_code;
      written.offset = told.base_offset;
    }
    if (code == ErrorCode::kNone) break;
    const bool once_more = co_await again(code);
    if (!once_more) co_return false;
  }
  ++sequences_.at(static_cast<std::size_t>(written.partition));
  co_return true;
}

Task<bool> Transactor::commit_offset(std::int64_t offset) {
  kafka::AddOffsetsToTxnRequest add;
  add.transactional_id = plan_.id;
  add.producer_id = producer_.id;
  add.producer_epoch = producer_.epoch;
  add.group_id = group_;
  while (!plan_.raises) {
    const auto answer = co_await ask<kafka::AddOffsetsToTxnResponse>(coordinator_, 25, 3, add);
    ErrorCode code = ErrorCode::kNetworkException;
    if (answer) code = answer->error_code;
    if (code == ErrorCode::kNone) break;
    const bool once_more = co_await again(code);
    if (!once_more) co_return false;
  }
  kafka::TxnOffsetCommitRequest request;
  request.transactional_id = plan_.id;
  request.group_id = group_;
  request.producer_id = producer_.id;
  request.producer_epoch = producer_.epoch;
  auto& topic = request.topics.emplace_back();
  topic.name = "t";
  topic.partitions.emplace_back().committed_offset = offset;
  const kafka::Version version = plan_.raises ? 5 : 3;
  for (;;) {
    const auto answer = co_await ask<kafka::TxnOffsetCommitResponse>(offsets_, 28, version, request);
    ErrorCode code = ErrorCode::kNetworkException;
    if (answer) code = answer->topics.at(0).partitions.at(0).error_code;
    if (code == ErrorCode::kNone) co_return true;
    const bool once_more = co_await again(code);
    if (!once_more) co_return false;
  }
}

Task<bool> Transactor::end(bool commit) {
  kafka::EndTxnRequest request;
  request.transactional_id = plan_.id;
  request.producer_id = producer_.id;
  request.producer_epoch = producer_.epoch;
  request.committed = commit;
  const kafka::Version version = plan_.raises ? 5 : 3;
  for (;;) {
    const auto answer = co_await ask<kafka::EndTxnResponse>(coordinator_, 26, version, request);
    ErrorCode code = ErrorCode::kNetworkException;
    if (answer) code = answer->error_code;
    if (code == ErrorCode::kNone) {
      if (plan_.raises) producer_ = {answer->producer_id, answer->producer_epoch};
      if (plan_.raises) sequences_.fill(0);
      co_return true;
    }
    const bool once_more = co_await again(code);
    if (!once_more) co_return false;
  }
}

Attempt Transactor::planned(std::int32_t number) const {
  Attempt attempt;
  const std::uint64_t draw = mix64(plan_.seed * 1'000 + static_cast<std::uint64_t>(number));
  for (std::int32_t partition = 0; partition < kPartitions; ++partition) {
    const std::uint64_t records = draw >> (4 * partition) & 3;
    for (std::uint64_t i = 0; i < records; ++i) {
      Written& written = attempt.records.emplace_back();
      written.partition = partition;
      written.value = plan_.name + "-" + std::to_string(number) + "-" + std::to_string(partition) + "-" +
                      std::to_string(i);
    }
  }
  if ((draw >> 12 & 1) == 1 && !attempt.records.empty()) attempt.group_offset = number + 1;
  return attempt;
}

// False when something of it was refused.
Task<bool> Transactor::fill(Attempt& attempt) {
  if (!plan_.raises) {
    const bool joined = co_await join(attempt);
    if (!joined) co_return false;
  }
  for (Written& written : attempt.records) {
    const bool taken = co_await write(written);
    if (!taken) co_return false;
  }
  if (attempt.group_offset < 0) co_return true;
  const bool committed = co_await commit_offset(attempt.group_offset);
  co_return committed;
}

Task<void> Transactor::run() {
  co_await begin();
  attempts_.reserve(static_cast<std::size_t>(plan_.transactions));
  for (std::int32_t number = 0; number < plan_.transactions; ++number) {
    Attempt& attempt = attempts_.emplace_back(planned(number));
    if (attempt.records.empty()) {
      attempt.outcome = Outcome::aborted;
      continue;
    }
    const bool filled = co_await fill(attempt);
    const bool commits = filled && mix64(plan_.seed + static_cast<std::uint64_t>(number)) % 4 != 0;
    attempt.ending = true;
    const bool ended = co_await end(commits);
    attempt.outcome = commits && ended ? Outcome::committed : Outcome::aborted;
    if (commits && !ended && plan_.has_rival) attempt.outcome = Outcome::unknown;
    const bool may_be_late = shaky_ && !plan_.raises;
    if (!ended || !filled || may_be_late) co_await begin();
  }
  done_ = true;
}

}  // namespace wt::test
