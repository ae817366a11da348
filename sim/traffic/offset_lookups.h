// The recent OffsetFetch requests of each client id. A consumer sends one before it fetches a partition.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "sim/kafka/events.h"
#include "sim/kernel/time.h"
#include "sim/traffic/reader.h"

namespace wt::traffic {

class OffsetLookups {
 public:
  using Key = std::pair<std::uint64_t, std::uint64_t>;  // subject_key(), and the hash of the client id
  struct Lookup {
    std::string group;
    std::int64_t commit = -1;
    std::int64_t log_end = 0;  // A consumer that starts at the end finds it here or later.
    TimeNs time_ns = 0;
    std::size_t claims = 0;            // So many readers may have followed from it, and
    std::set<std::string> rivals{};    // they fit these groups. A further one is no more certain.
    std::shared_ptr<Reader> reader{};  // It is set once no further one can.
  };

  void add(const Key& key, Lookup lookup);
  // Returns the lookups from which the Fetch can follow, of those with or without a reader. One of
  // kAnyGroup stands for those that a limit has displaced. They are valid until the next call.
  std::vector<Lookup*> fitting(const Key& key, const events::FetchedRange& fetch, TimeNs now_ns,
                               bool with_reader);
  // Whether the group has a lookup that no Fetch has followed.
  bool is_open(const Key& key, std::string_view group) const;
  // The group's consumer has asked again after a rebalance, and goes on where it was. A lookup that is later
  // than its Fetch stays, because that may be the partition's next holder's.
  void drop(const Key& key, std::string_view group, TimeNs fetch_ns);
  void clear() { *this = {}; }

 private:
  struct OfKey {
    std::vector<Lookup> lookups;
    TimeNs doubt_end_ns = -1;  // Until then, a displaced lookup would have counted.
  };

  void make_room(TimeNs now_ns);

  std::map<Key, OfKey> by_key_;
  TimeNs doubt_end_ns_ = -1;  // the same for all keys
  Lookup displaced_;
};

}  // namespace wt::traffic
