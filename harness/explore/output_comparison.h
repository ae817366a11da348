// What a topic that the service writes must hold after a fault, and how a run differs from that.
//
// The runs without faults also show accidents: how input partitions were interleaved, and how items were
// grouped into records. Neither is expected again.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "harness/explore/lineage.h"

namespace wt::harness::explore {

// A record that the runs without faults wrote.
struct ExpectedRecord {
  WrittenRecord example;
  std::int64_t count = 0;
  std::optional<WrittenRecord> source;  // The input from which it stems.
};

struct ExpectedOutput {
  RecordIdentity identity;
  std::map<std::string, ExpectedRecord> records;  // by identity
  // The identities for each key, in order. Keys whose order differed between the runs are left out.
  std::map<std::string, std::vector<std::string>> orders;
  // The parts of a key's order that stem from one input partition and one writer, which are the promised
  // ones.
  std::multimap<std::string, std::vector<std::string>> sequences;
  // The words that only one record has, with the index of that record. It is empty unless each record has
  // one.
  std::map<std::string, std::size_t> items;
  bool items_are_listed = false;   // They stand between square brackets.
  std::set<std::string> inputs;    // the topics that its writer reads
  bool one_per_input = false;      // It has as many records as those topics.
  std::set<std::string> upstream;  // The inputs, and the topics from which those are made.
  bool is_traced = false;          // Each record has a source.
  bool is_aggregate = false;       // Its records sum up several inputs under a key.
  bool is_detour = false;  // Only the service reads it, and later effects show what became of its records.
  bool transactional = false;
  bool idempotent = false;
};

Records committed_records(const History& history, const std::string& topic);

// Both histories are runs without faults.
ExpectedOutput expect_output(const History& first, const History& second, const std::string& topic,
                             std::set<std::string> inputs, const Lineage& lineage);

struct MissingRecord {
  std::string quote;
  const ExpectedRecord* expected = nullptr;  // It is null for an item of a list.
};

struct Difference {
  std::vector<MissingRecord> missing;
  Records unknown;  // The runs without faults never wrote these.
  std::int64_t extra = 0;
  std::string first_extra;
  std::string first_early;  // It is ahead of a record that must precede it.
};
Difference compare_output(const ExpectedOutput& expected, const Records& records);

}  // namespace wt::harness::explore
