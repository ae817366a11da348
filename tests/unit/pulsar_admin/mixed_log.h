// A topic with one partition that clients of both protocols write to and read from.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "sim/formats/records/record_batch.h"
#include "sim/pulsar/topics/topic.h"
#include "tests/catch.h"
#include "tests/unit/pulsar_admin/admin_sim.h"

namespace wt::test {

// Kafka's cleaner works on such a topic as soon as it can.
inline constexpr const char* kEagerCleaning =
    R"("cleanup.policy":"compact","segment.ms":"1000","min.cleanable.dirty.ratio":"0","delete.retention.ms":"1000")";

// Records are written as "key=value", and a tombstone as "key". The fillers of clean() are never listed.
class MixedLog : public AdminSim {
 public:
  using Texts = std::vector<std::string>;
  static constexpr const char* kName = "t-partition-0";

  explicit MixedLog(const std::string& configs = "") {
    do_command(R"({"do":"create_topic","name":"t","configs":{)" + configs + "}}");
  }

  Answer admin(const std::string& method, const std::string& what, const std::string& body = "") {
    return ask(leader("t"), method + " persistent/public/default/" + kName + "/" + what, body);
  }
  broker::Partition& partition() { return *cluster.broker(leader("t"))->find("t", 0).partition; }

  Slice kafka_batch(const std::string& text, const formats::BatchOptions& options = {}) {
    const std::size_t equals = text.find('=');
    formats::NewRecord record;
    record.key = std::string_view(text).substr(0, equals);
    if (equals != std::string::npos) record.value = std::string_view(text).substr(equals + 1);
    record.timestamp_ms = to_ms(cluster.kernel().now());
    return formats::BatchBuilder(options).add(record).build();
  }
  void kafka_writes(const Texts& texts) {
    Connection connection = connect(leader("t"));
    for (const std::string& text : texts)
      REQUIRE(call<kafka::ProduceResponse>(connection, 0, 9, produce_request("t", kafka_batch(text))));
  }
  void pulsar_writes(const Texts& texts) {
    Connection connection = client(leader("t"));
    REQUIRE(produce_to(connection, kName));
    for (const std::string& text : texts) {
      const std::size_t equals = text.find('=');
      const std::string value = equals == std::string::npos ? "" : text.substr(equals + 1);
      REQUIRE(publish(connection, value, ++request_, text.substr(0, equals)));
    }
  }
  // Appends a Pulsar entry, which need not belong to a transaction that a coordinator knows.
  void append(const formats::Entry& entry) {
    cluster.broker(leader("t"))->process().spawn(append_to(&partition(), {entry}));
    run(100 * kMillisecond_ns);
  }
  void append_in_transaction(const broker::TransactionOwner& owner, const std::string& key,
                             const std::string& value) {
    formats::MessageMetadata metadata;
    metadata.partition_key = key;
    metadata.publish_time = static_cast<std::uint64_t>(to_ms(cluster.kernel().now()));
    metadata.txnid_most_bits = owner.id_high;
    metadata.txnid_least_bits = owner.id;
    const Slice payload = formats::make_pulsar_payload(metadata, Slice::copy_of(value));
    formats::Entry entry =
        formats::make_pulsar_entry(metadata, payload, formats::crc32c(payload.bytes()), {});
    broker::set_pulsar_owner(owner, entry.header);
    append(entry);
  }
  void append_marker(const broker::TransactionOwner& owner, bool commit) {
    append(broker::make_pulsar_marker(owner, commit, to_ms(cluster.kernel().now())));
  }

  // The cleaner makes enough passes to remove a tombstone.
  void clean() {
    for (int pass = 0; pass < 3; ++pass) {
      run(2 * kSecond_ns);
      kafka_writes({"filler=x"});
      run(20 * kSecond_ns);
    }
  }
  void compact() { do_command(R"({"do":"compact_topic","topic":"t"})"); }

  Texts kafka_reads() {
    Connection connection = connect(leader("t"));
    const kafka::FetchRequest request = fetch_request("t", partition().log_start_offset(), 0);
    const auto response = call<kafka::FetchResponse>(connection, 1, 12, request).value();
    Texts texts;
    for (Slice rest = flatten(response.responses.at(0).partitions.at(0).records.value()); !rest.empty();) {
      const formats::BatchHeader header = formats::parse_batch_header(rest.bytes()).value();
      const auto size_bytes = static_cast<std::size_t>(header.batch_length) + formats::kBatchPrefix_bytes;
      formats::RecordReader reader(header,
                                   rest.bytes().first(size_bytes).subspan(formats::kBatchHeader_bytes));
      for (formats::RecordView record; !header.control() && reader.next(record);) {
        const std::string value = record.value ? std::string(record.value->begin(), record.value->end()) : "";
        list(std::string(record.key->begin(), record.key->end()), value, texts);
      }
      rest = rest.from(size_bytes);
    }
    return texts;
  }
  // Without a name, this is a compacted read from the start. Nothing is acknowledged.
  Texts pulsar_reads(const std::string& name = "") {
    Connection connection = client(leader("t"));
    pulsar::CommandSubscribe command = subscription(kName, name.empty() ? std::to_string(request_) : name);
    command.durable = !name.empty();
    command.read_compacted = name.empty();
    REQUIRE(subscribe(connection, command));
    Texts texts;
    while (hear<pulsar::CommandMessage>(connection)) {
      const auto parts = pulsar::parse_message(message).value();
      const auto metadata = protobuf::decode<formats::MessageMetadata>(parts.metadata).value();
      if (!metadata.is_batch()) {
        list(metadata.partition_key.value(), std::string(parts.payload.text()), texts);
        continue;
      }
      const auto batch = formats::split_pulsar_batch(parts.payload, metadata.message_count()).value();
      for (const formats::BatchedMessage& one : batch)
        list(std::string(one.metadata.ordering_key.value().text()), std::string(one.payload.text()), texts);
    }
    cluster.streams().external_reset(connection.id);
    run(kSecond_ns);
    return texts;
  }

 private:
  static void list(const std::string& key, const std::string& value, Texts& texts) {
    if (key != "filler") texts.push_back(value.empty() ? key : key + "=" + value);
  }
  static Task<void> append_to(broker::Partition* partition, std::vector<formats::Entry> entries) {
    const broker::ProduceResult result = co_await partition->append(entries);
    CHECK(result.refusal == broker::Refusal::none);
  }
};

}  // namespace wt::test
