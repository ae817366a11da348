// Keeps the contents of the schema registry in the metadata store.
//
// Each request that changes something is one atomic write, which also replaces a head key by compare-and-set.
// Loading replaces the head first. After that, no earlier write that is still on its way can take effect.
#pragma once

#include <vector>

#include "sim/metadata/client.h"
#include "sim/metadata/store.h"
#include "sim/registry/subjects.h"

namespace wt::registry {

// The caller must not start `load` or `write` while one of them is running.
class Store {
 public:
  Store(Process& process, Calls& calls, const CallOptions& metadata);

  // It is false at the start, and after a write whose outcome is unknown.
  bool loaded() const { return head_ != metadata::kAbsent; }
  const Subjects& subjects() const { return subjects_; }

  Task<Status> load();
  // Makes the changes durable, and then applies them. After Unavailable or Aborted, the write had no effect.
  // After DeadlineExceeded, it may have had.
  Task<Status> write(const std::vector<Change>& changes);

 private:
  Process& process_;
  metadata::MetadataClient client_;
  Subjects subjects_;
  metadata::Version head_ = metadata::kAbsent;
};

// Writes changes directly into the metadata store, for loading a dump. A registry that is running must be
// restarted to see them.
void import_changes(metadata::MetadataStore& store, const std::vector<Change>& changes);

// Reads the contents directly from the metadata store, for inspection. It leaves no trace in the run.
class StoreView {
 public:
  // The reference is valid until the next call. Damaged records are left out.
  const Subjects& subjects(const metadata::MetadataStore& store);

 private:
  Subjects subjects_;
  metadata::Version head_ = metadata::kAbsent;
};

}  // namespace wt::registry
