// Many producers write to one partition at once, while appends take time, fail, or leave their outcome
// unknown. Whatever shares an append: what was acknowledged stands in the log where the answer said, batches
// of a producer without gap or repetition, and the leader knows what a full replay would tell.
#include <rapidcheck.h>

#include "sim/formats/records/record_batch.h"
#include "tests/catch.h"
#include "tests/unit/broker/scripted_log.h"

namespace wt::broker::partition_property_test {
namespace {

struct Step {
  std::int64_t producer;
  std::int32_t back;  // 0: the producer's next batch, else one that it sent before, -1: one too far
  std::int32_t records;
  DurationNs pause_ns;
};

struct Sent {
  std::int64_t producer = 0;
  std::int32_t sequence = 0;
  Slice batch;
  ProduceResult result;
};

rc::Gen<Step> arbitrary_step() {
  using rc::gen::element;
  return rc::gen::apply(
      [](std::int64_t producer, std::int32_t back, std::int32_t records, std::int64_t pause_ms) {
        return Step{producer, back, records, pause_ms * kMillisecond_ns};
      },
      rc::gen::inRange<std::int64_t>(0, 3), element(0, 0, 0, 0, 1, 2, -1), rc::gen::inRange(1, 4),
      element<std::int64_t>(0, 0, 0, 1, 7, 30));
}

rc::Gen<std::deque<AppendOutcome>> arbitrary_outcomes(AppendOutcome bad) {
  return rc::gen::container<std::deque<AppendOutcome>>(rc::gen::element(
      AppendOutcome::committed, AppendOutcome::committed, AppendOutcome::not_committed, bad));
}

Slice batch_of(std::int64_t producer, std::int32_t sequence, std::int32_t records) {
  formats::BatchOptions options;
  options.producer_id = producer;
  options.producer_epoch = 0;
  options.base_sequence = sequence;
  formats::BatchBuilder builder(options);
  formats::NewRecord record;
  record.value = "v";
  for (std::int32_t i = 0; i < records; ++i) builder.add(record);
  return builder.build();
}

Task<void> send(Partition& partition, Sent& sent) {
  const AdmissionOptions options;
  sent.result = co_await partition.produce(sent.batch, options);
}

// What each producer sends: its next batch follows the last one that it sent, whatever became of that.
std::deque<Sent> send_all(Kernel& kernel, Process& process, Partition& partition,
                          const std::vector<Step>& steps) {
  std::deque<Sent> all;
  std::map<std::int64_t, std::vector<std::size_t>> of_producer;
  for (const Step& step : steps) {
    std::vector<std::size_t>& mine = of_producer[step.producer];
    Sent& next = all.emplace_back();
    next.producer = step.producer;
    if (step.back > 0 && static_cast<std::size_t>(step.back) <= mine.size()) {
      const Sent& old = all[mine[mine.size() - static_cast<std::size_t>(step.back)]];
      next.sequence = old.sequence;
      next.batch = old.batch;
    } else {
      if (!mine.empty()) {
        const auto last = formats::parse_batch_header(all[mine.back()].batch.bytes());
        next.sequence = last->base_sequence + last->record_count;
      }
      if (step.back < 0) next.sequence += 5;
      next.batch = batch_of(step.producer, next.sequence, step.records);
      if (step.back >= 0) mine.push_back(all.size() - 1);
    }
    process.spawn(send(partition, next));
    kernel.run_until(kernel.now() + step.pause_ns);
  }
  kernel.run_until(kernel.now() + kMinute_ns);
  return all;
}

std::vector<std::uint8_t> bytes_of(const ProducerStates& states) {
  ByteWriter out;
  states.encode(out);
  return out.take();
}

void check_log(const Script& script, const Partition& partition) {
  DerivedState replayed;
  std::map<std::int64_t, std::int32_t> next_sequences;
  for (const formats::Entry& entry : script.entries) {
    const formats::EntryHeader& header = entry.header;
    RC_ASSERT(header.base_offset == replayed.end_offset());
    const auto known = next_sequences.find(header.producer_id);
    if (known != next_sequences.end()) RC_ASSERT(header.base_sequence == known->second);
    next_sequences[header.producer_id] = header.base_sequence + header.record_count;
    replayed.apply(entry);
  }
  RC_ASSERT(partition.high_watermark() == script.end());
  RC_ASSERT(partition.entries().count() == replayed.entries().count());
  RC_ASSERT(bytes_of(partition.producers()) == bytes_of(replayed.producers()));
}

void check_answer(const Script& script, const Sent& sent) {
  RC_ASSERT(sent.result.refusal != Refusal::not_leader);
  if (sent.result.refusal != Refusal::none) return;
  const auto entry = std::find_if(
      script.entries.begin(), script.entries.end(),
      [&sent](const formats::Entry& each) { return each.header.base_offset == sent.result.base_offset; });
  RC_ASSERT(entry != script.entries.end());
  RC_ASSERT(entry->header.producer_id == sent.producer);
  RC_ASSERT(entry->header.base_sequence == sent.sequence);
}

}  // namespace

TEST_CASE("what is acknowledged stands in the log, whatever shares an append") {
  const bool ok = rc::check("appends", [] {
    const auto steps = *rc::gen::container<std::vector<Step>>(arbitrary_step());
    Script script;
    script.append_takes_ns = 10 * kMillisecond_ns;
    script.appends = *arbitrary_outcomes(AppendOutcome::unknown);
    script.settles = *arbitrary_outcomes(AppendOutcome::not_committed);
    Kernel kernel{KernelOptions{}};
    FaultRules rules(kernel);
    Process& process = kernel.create_process("broker");
    Partition partition(process, rules, {"orders", 0, 1}, std::make_unique<ScriptedLog>(process, script));
    partition.set_settings({});
    partition.become_leader(0);
    kernel.run_ready();
    const std::deque<Sent> all = send_all(kernel, process, partition, steps);
    RC_ASSERT(!kernel.finding());
    check_log(script, partition);
    for (const Sent& sent : all) check_answer(script, sent);
  });
  CHECK(ok);
}

}  // namespace wt::broker::partition_property_test
