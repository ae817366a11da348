// Records as bytes: those of Kafka, so that tools that read `__transaction_state` understand them.

#include "sim/kafka/transactions/records.h"
#include "tests/catch.h"

namespace kafka_transactions_records_test {

using namespace wt;
using namespace wt::kafka;

namespace {

RecordCodec transactions_codec() {
  RecordCodec codec;
  codec.add(transaction_record_type());
  return codec;
}

Transaction ongoing() {
  Transaction transaction;
  transaction.producer = {1000, 3};
  transaction.previous_producer_id = 1000;
  transaction.timeout_ms = 60'000;
  transaction.state = TransactionState::ongoing;
  transaction.partitions = {{"a", 0}, {"a", 2}, {"b", 1}};
  transaction.start_ms = 5;
  transaction.update_ms = 6;
  transaction.client_version = 2;
  return transaction;
}

CoordinatorRecord record_of(const Transaction& transaction) {
  TransactionLogKey key;
  key.transactional_id = "t";
  return coordinator_record(key, to_log_value(transaction, true));
}

std::string hex(const Slice& bytes) {
  constexpr char kDigits[] = "0123456789abcdef";
  std::string text;
  for (const std::uint8_t byte : bytes.bytes()) {
    text += kDigits[byte >> 4];
    text += kDigits[byte & 15];
  }
  return text;
}

}  // namespace

TEST_CASE("a transaction has Kafka's bytes") {
  const auto bytes = transactions_codec().encode(record_of(ongoing()));
  REQUIRE(bytes.ok());
  CHECK(hex(bytes->key) ==
        "0000"
        "000174");
  CHECK(hex(*bytes->value) ==
        "0001"
        "00000000000003e8"
        "0003"
        "0000ea60"
        "01"
        "03"
        "0261"
        "030000000000000002"
        "00"
        "0262"
        "0200000001"
        "00"
        "0000000000000006"
        "0000000000000005"
        "02"
        "000800000000000003e8"
        "02020002");
}

TEST_CASE("what is written is read again") {
  const RecordCodec codec = transactions_codec();
  Transaction empty = ongoing();
  empty.state = TransactionState::empty;
  empty.partitions.clear();
  for (const Transaction& transaction : {ongoing(), empty}) {
    const auto bytes = codec.encode(record_of(transaction));
    REQUIRE(bytes.ok());
    const auto record = codec.decode(bytes->key.bytes(), bytes->value->bytes());
    REQUIRE(record.ok());
    CHECK(record->key.get<TransactionLogKey>()->transactional_id == "t");
    CHECK(from_log_value(*record->value.get<TransactionLogValue>()) == transaction);
  }
}

TEST_CASE("what no coordinator can have written is no transaction") {
  TransactionLogValue value = to_log_value(ongoing(), true);
  value.transaction_status = 6;
  CHECK_FALSE(from_log_value(value));
  value.transaction_status = -1;
  CHECK_FALSE(from_log_value(value));
  value = to_log_value(ongoing(), true);
  value.producer_epoch = -1;
  CHECK_FALSE(from_log_value(value));
}

}  // namespace kafka_transactions_records_test
