// An entry of a replicated log. Its leader creates it, and the followers store a pointer to the same one.
#pragma once

#include <boost/smart_ptr/intrusive_ptr.hpp>
#include <boost/smart_ptr/intrusive_ref_counter.hpp>

#include "sim/formats/records/entry.h"

namespace wt::broker::replicated {

struct CountedEntry : formats::Entry,
                      boost::intrusive_ref_counter<CountedEntry, boost::thread_unsafe_counter> {
  explicit CountedEntry(const formats::Entry& entry) : formats::Entry(entry) {}
};

// A std::shared_ptr would add 40 bytes to each record that has three replicas.
using SharedEntry = boost::intrusive_ptr<const CountedEntry>;

inline SharedEntry share(const formats::Entry& entry) {
  return new CountedEntry(entry);
}

}  // namespace wt::broker::replicated
