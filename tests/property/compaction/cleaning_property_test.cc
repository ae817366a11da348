// Random records, transactions, leaders and faults on a compacted topic. Whenever one looks at the log:
//   - what is there is what was written, at the same offset;
//   - of every key the last committed value is there, or it was a tombstone whose time is over;
//   - readers of committed records see nothing that was aborted;
//   - behind what was cleaned nothing is missing;
//   - the leader knows sizes, times and producers as the log tells them, whoever cleaned it and whoever
//   leads.
#include <rapidcheck.h>
#include <map>
#include <set>

#include "sim/faults/points.h"
#include "tests/catch.h"
#include "tests/unit/broker/leaders.h"

namespace wt::broker::cleaning_property_test {
namespace {

enum class Kind : std::uint8_t { plain, idempotent, transactional, commit, abort, pass, lead, rule, trim };

struct Step {
  Kind kind;
  std::uint8_t producer;
  std::uint8_t records;
  std::uint8_t number;
};

constexpr const char* kPoints[] = {"clean.started", "clean.copied", "clean.activated", "objects.put",
                                   "objects.get",   "metadata.cas", "objects.delete"};
constexpr FaultAction kActions[] = {FaultAction::crash, FaultAction::delay, FaultAction::refuse,
                                    FaultAction::lose_answer};
constexpr std::int64_t kRetention_ms = 2000;

struct Written {
  std::string key;
  std::optional<std::string> value;
  std::int64_t timestamp_ms = 0;
  std::int64_t producer_id = -1;  // of a transaction
};

struct Producer {
  std::int32_t next_sequence = 0;
  std::vector<std::int64_t> open;  // offsets in its transaction
};

void showValue(const Step& step, std::ostream& out) {
  out << "{" << int(step.kind) << "," << int(step.producer) << "," << int(step.records) << ","
      << int(step.number) << "}";
}

class Run {
 public:
  explicit Run(bool is_lazy) {
    PartitionSettings& settings = log_.settings;
    settings.compacted = true;
    settings.cleaner_backoff_ms = 100;
    settings.segments.segment_ms = 300;
    settings.cleaning.min_dirty_millionths = is_lazy ? 500'000 : 0;
    settings.cleaning.delete_retention_ms = kRetention_ms;
    log_.lead(0);
  }

  void step(const Step& step) {
    switch (step.kind) {
      case Kind::plain:
        write(-1, step);
        break;
      case Kind::idempotent:
        write(step.producer % 2, step);
        break;
      case Kind::transactional:
        write(2 + step.producer % 3, step);
        break;
      case Kind::commit:
      case Kind::abort:
        end(2 + step.producer % 3, step.kind == Kind::commit);
        break;
      case Kind::pass:
        log_.pass(step.number * 20 * kMillisecond_ns);
        break;
      case Kind::lead:
        lead(step.number % 2 == 0);
        break;
      case Kind::rule:
        add_rule(step);
        break;
      case Kind::trim:
        trim(step.number);
        break;
    }
    live();
    if (log_.world.kernel.finding()) RC_FAIL(log_.world.kernel.finding()->message);
  }

  void check() {
    log_.world.rules.remove_all();
    live();
    const std::vector<formats::Entry> entries = read_all();
    check_records(entries);
    check_index(entries);
  }
  std::int64_t clean_end() const { return most_clean_; }

 private:
  void add_rule(const Step& step) {
    FaultRule rule;
    rule.point = kPoints[step.number % std::size(kPoints)];
    rule.action = kActions[step.producer % std::size(kActions)];
    rule.delay_ns = 150 * kMillisecond_ns;
    rule.skip = step.records;
    rule.count = 1;
    if (find_fault_point(rule.point)->carries_out(rule.action)) RC_ASSERT(log_.world.rules.add(rule).ok());
  }

  // A broker that was killed by a rule is followed by another one.
  void live() {
    for (int tries = 0; tries < 20; ++tries) {
      if (!log_.world.processes.contains(log_.leader)) {
        log_.partition = nullptr;
        log_.follow((log_.leader + 1) % 3);
      } else if (log_.partition->role() == Role::opening) {
        log_.pass(kSecond_ns);
      } else if (log_.partition->role() != Role::leader) {
        log_.follow((log_.leader + 1) % 3);
      } else {
        break;
      }
    }
    if (log_.partition->role() != Role::leader)
      RC_FAIL("nobody leads: role " + std::to_string(int(log_.partition->role())));
    most_clean_ = std::max(most_clean_, log_.partition->clean_end_offset());
  }

  void lead(bool kills) {
    if (kills) log_.world.crash(log_.leader);
    log_.follow((log_.leader + 1) % 3);
  }

  void trim(std::uint8_t number) {
    const std::int64_t start = log_.partition->log_start_offset();
    const std::int64_t target = std::min<std::int64_t>(start + number % 8, log_.partition->high_watermark());
    log_.world.run(log_.leader, log_.partition->delete_before(target));
  }

  // A batch, and what the log says about it where nobody answered.
  void write(std::int32_t producer, const Step& step) {
    formats::BatchOptions options;
    const std::int32_t count = 1 + step.records % 3;
    if (producer >= 0) {
      options.producer_id = producer;
      options.producer_epoch = 0;
      options.base_sequence = producers_[producer].next_sequence;
      options.transactional = producer >= 2;
    }
    if (step.number % 4 == 3) options.codec = formats::Codec::kLz4;
    formats::BatchBuilder builder(options);
    std::vector<Written> written;
    for (std::int32_t i = 0; i < count; ++i) {
      Written& one = written.emplace_back();
      one.key = "key" + std::to_string((step.number + i * 5) % 6);
      if ((step.number + i) % 4 != 0) one.value = "value" + std::to_string(next_value_++);
      one.timestamp_ms = to_ms(log_.world.kernel.now()) - step.records;
      if (options.transactional) one.producer_id = producer;
      formats::NewRecord record;
      record.timestamp_ms = one.timestamp_ms;
      record.key = one.key;
      if (one.value) record.value = *one.value;
      builder.add(record);
    }
    const Slice batch = builder.build();
    const AdmissionOptions admission;
    const std::int64_t offset = append(log_.partition->produce(batch, admission));
    if (offset < 0) return;
    for (std::int32_t i = 0; i < count; ++i) {
      written_.emplace(offset + i, written[static_cast<std::size_t>(i)]);
      if (options.transactional) producers_[producer].open.push_back(offset + i);
    }
    if (producer >= 0) producers_[producer].next_sequence += count;
  }

  void end(std::int32_t producer, bool commits) {
    Producer& known = producers_[producer];
    TransactionEnd end;
    end.producer_id = producer;
    end.producer_epoch = 0;
    end.coordinator_epoch = 0;
    end.commits = commits;
    const AdmissionOptions admission;
    const std::int64_t offset = append(log_.partition->end_transaction(end, admission));
    if (offset < 0) return;
    if (!commits) aborted_.insert(known.open.begin(), known.open.end());
    known.open.clear();
  }

  // Where it was appended; negative when it was not.
  std::int64_t append(Task<ProduceResult> task) {
    const std::int64_t end = log_.partition->log_end_offset();
    const auto result = log_.world.run(log_.leader, std::move(task));
    live();
    if (result && result->refusal == Refusal::storage_unknown) {
      log_.world.rules.remove_all();
      log_.pass(kMinute_ns);
    }
    return log_.partition->log_end_offset() > end ? end : -1;
  }

  std::vector<formats::Entry> read_all() {
    std::vector<formats::Entry> entries;
    std::int64_t from = log_.partition->log_start_offset();
    while (from < log_.partition->log_end_offset()) {
      LogReadLimits limits;
      limits.upper_offset = log_.partition->log_end_offset();
      limits.max_bytes = 300;
      limits.first_may_overflow = true;
      const auto read = log_.world.run(log_.leader, log_.partition->read(from, limits));
      RC_ASSERT((read && read->ok()));
      RC_ASSERT(!(*read)->entries.empty());
      for (const formats::Entry& entry : (*read)->entries) {
        RC_ASSERT(entry.header.next_offset() > from);
        RC_ASSERT(entries.empty() || entry.header.base_offset >= from);
        from = entry.header.next_offset();
        entries.push_back(entry);
      }
    }
    return entries;
  }

  void check_records(const std::vector<formats::Entry>& entries) {
    const std::int64_t log_start = log_.partition->log_start_offset();
    const std::int64_t clean_end = log_.partition->clean_end_offset();
    std::set<std::int64_t> found;
    std::map<std::int64_t, std::int32_t> last_sequences;
    for (const formats::Entry& entry : entries) {
      const Slice batch = flatten(formats::project_kafka(entry));
      const auto header = formats::parse_batch_header(batch.bytes());
      RC_ASSERT(header.ok());
      RC_ASSERT(formats::compute_batch_crc(batch.bytes()) == header->crc);
      RC_ASSERT(header->last_offset() == entry.header.last_offset());
      if (header->control()) continue;
      if (header->producer_id >= 0) last_sequences[header->producer_id] = header->last_sequence();
      const auto records = formats::BatchRecords::open(batch, *header, 1 << 20);
      RC_ASSERT(records.ok());
      formats::RecordReader reader(*header, records->bytes());
      formats::RecordView record;
      while (reader.next(record)) {
        const std::int64_t offset = header->base_offset + record.offset_delta;
        const auto written = written_.find(offset);
        RC_ASSERT(written != written_.end());
        RC_ASSERT(std::string(record.key->begin(), record.key->end()) == written->second.key);
        RC_ASSERT(record.value.has_value() == written->second.value.has_value());
        if (record.value)
          RC_ASSERT(std::string(record.value->begin(), record.value->end()) == *written->second.value);
        RC_ASSERT(record.timestamp == written->second.timestamp_ms);
        found.insert(offset);
      }
      RC_ASSERT(reader.ok());
    }
    // What must be there.
    std::map<std::string, std::int64_t> last_offsets;
    for (const auto& [offset, written] : written_) {
      if (!aborted_.contains(offset)) last_offsets[written.key] = offset;
    }
    const std::int64_t now_ms = to_ms(log_.world.kernel.now());
    for (const auto& [offset, written] : written_) {
      if (offset < log_start || found.contains(offset)) continue;
      RC_ASSERT(offset < clean_end);
      if (aborted_.contains(offset) || last_offsets[written.key] != offset) continue;
      RC_ASSERT(!written.value);
      RC_ASSERT(written.timestamp_ms + kRetention_ms <= now_ms);
    }
    // Nothing aborted is there, unless readers are told.
    for (const std::int64_t offset : found) {
      if (!aborted_.contains(offset)) continue;
      const auto told = log_.partition->transactions().aborted(offset, offset + 1);
      const std::int64_t producer_id = written_.at(offset).producer_id;
      RC_ASSERT(std::any_of(told.begin(), told.end(), [&](const AbortedTransaction& one) {
        return static_cast<std::int64_t>(one.owner.id) == producer_id && one.first_offset <= offset;
      }));
    }
    // A leader without a checkpoint would go on with the right sequences.
    if (log_start > 0) return;
    for (const auto& [id, producer] : producers_) {
      if (producer.next_sequence > 0) RC_ASSERT(last_sequences[id] == producer.next_sequence - 1);
    }
  }

  void check_index(const std::vector<formats::Entry>& entries) {
    const EntryIndex& index = log_.partition->entries();
    const std::int64_t end = log_.partition->log_end_offset();
    std::int64_t size_bytes = 0;
    std::int64_t largest_ms = std::numeric_limits<std::int64_t>::min();
    for (auto entry = entries.rbegin(); entry != entries.rend(); ++entry) {
      size_bytes += static_cast<std::int64_t>(entry->payload.size());
      largest_ms = std::max(largest_ms, entry->header.max_timestamp);
      const std::int64_t from = entry->header.base_offset;
      RC_ASSERT(index.size_between(from, end) == size_bytes);
      RC_ASSERT(index.largest_timestamp(from) == largest_ms);
      const auto place = index.find(from, largest_ms);
      RC_ASSERT(place.has_value());
      const auto first = std::find_if(entries.begin(), entries.end(), [&](const formats::Entry& one) {
        return one.header.next_offset() > from && one.header.max_timestamp >= largest_ms;
      });
      RC_ASSERT(place->begin == first->header.base_offset);
    }
  }

  Leaders log_;
  std::map<std::int64_t, Written> written_;  // by offset
  std::set<std::int64_t> aborted_;
  std::map<std::int32_t, Producer> producers_;
  std::int64_t next_value_ = 0;
  std::int64_t most_clean_ = 0;
};

rc::Gen<Step> arbitrary_step() {
  return rc::gen::apply(
      [](Kind kind, std::uint8_t producer, std::uint8_t records, std::uint8_t number) {
        return Step{kind, producer, records, number};
      },
      rc::gen::element(Kind::plain, Kind::plain, Kind::plain, Kind::idempotent, Kind::idempotent,
                       Kind::transactional, Kind::transactional, Kind::transactional, Kind::commit,
                       Kind::commit, Kind::abort, Kind::pass, Kind::pass, Kind::pass, Kind::lead, Kind::rule,
                       Kind::trim),
      rc::gen::arbitrary<std::uint8_t>(), rc::gen::inRange<std::uint8_t>(0, 4),
      rc::gen::arbitrary<std::uint8_t>());
}

}  // namespace

TEST_CASE("a compacted log says what the whole one said") {
  std::int64_t cleaned = 0;
  const bool ok = rc::check("compaction", [&cleaned](bool is_lazy) {
    const auto steps = *rc::gen::resize(120, rc::gen::container<std::vector<Step>>(arbitrary_step()));
    Run run(is_lazy);
    for (std::size_t i = 0; i < steps.size(); ++i) {
      run.step(steps[i]);
      if (i % 16 == 15) run.check();
    }
    run.check();
    cleaned += run.clean_end();
  });
  CHECK(ok);
  CHECK(cleaned > 1000);
}

}  // namespace wt::broker::cleaning_property_test
