// The committed records of a run, sorted by who wrote them.
#pragma once

#include <map>
#include <set>
#include <string>
#include <tuple>
#include <unordered_map>
#include <vector>

#include "harness/check/oracle/roles.h"

namespace wt::harness::oracle {

using Records = std::vector<const WrittenRecord*>;

// A word of the test's records that is new in each run, such as a UUID: its topic, record and index.
using DrawnWords = std::set<std::tuple<std::string, std::size_t, std::size_t>>;

// It points into its history.
struct Writes {
  const History* history = nullptr;
  std::map<std::string, Records> by_service;  // A record whose writer is in doubt counts here.
  std::map<std::string, Records> by_test;     // This includes loaded records.
  // A name for each drawn word, which is the same in all runs.
  std::unordered_map<std::string, std::string> names;

  Writes(const History& run, const Roles& roles);
  const Records& of_service(const std::string& topic) const;
  std::size_t count_of_test(const std::string& topic) const;
  void name(const DrawnWords& drawn);
};

// Returns the partitions from which the service has received records in turn, without offsets.
std::vector<RecordPosition> order_of_input(const History& history, const Roles& roles);

struct BaselineWrites {
  std::vector<Writes> runs;  // The variants come first.
  std::size_t variants = 0;
  bool ends_with_idle_run = false;
  // The variants that teach masks. Another order of input may change data, so they are those with one
  // order, if there are two.
  std::vector<std::size_t> comparable;
  bool have_one_order = false;
  DrawnWords drawn;

  BaselineWrites(const std::vector<const History*>& histories, std::size_t variant_count, bool has_idle_run,
                 const Roles& roles);
};

}  // namespace wt::harness::oracle
