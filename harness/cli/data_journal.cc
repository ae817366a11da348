#include "harness/cli/data_journal.h"

#include <cerrno>
#include <cstring>
#include <memory>
#include <utility>

#include "harness/core/runner/session_core.h"
#include "harness/host/system/files.h"

namespace wt::harness::cli {

DataJournal::~DataJournal() {
  if (end_of_file_ >= 0) close_file(end_of_file_);
}

void DataJournal::attach(SessionCore& core) {
  // The runner owns the log, which must not outlive the cluster.
  const auto log = std::make_shared<cluster::dump::ChangeLog>(
      core.simulated().cluster(), [this](const std::string& earlier_changes) {
        append(earlier_changes).IgnoreError();  // The next response meets that error.
        note_save_start();
      });
  core.runner().store_before_responses([this, log] { return append(log->take()); });
}

Status DataJournal::append(const std::string& changes) {
  const std::lock_guard lock(mutex_);
  if (changes.empty() || !status_.ok()) return status_;
  if (end_of_file_ >= 0 && !write_to_file(end_of_file_, changes)) {
    status_ = make_status(StatusCode::kDataLoss,
                          "Cannot write " + file_.name() + ": " + std::strerror(errno) +
                              ". The cluster has stopped, and the file has all that it has acknowledged.");
  }
  if (since_save_ && save_starts_ > 0) *since_save_ += changes;
  sizes_.appended_bytes += std::ssize(changes);
  return status_;
}

void DataJournal::note_save_start() {
  const std::lock_guard lock(mutex_);
  ++save_starts_;
}

StatusOr<int> DataJournal::begin_save() {
  StatusOr<int> descriptor = file_.begin();
  const std::lock_guard lock(mutex_);
  if (descriptor.ok()) since_save_.emplace();
  save_starts_ = 0;
  return descriptor;
}

Status DataJournal::end_save(int descriptor, bool is_complete) {
  const std::int64_t saved_bytes = size_of_file(descriptor);
  if (is_complete) file_.sync(descriptor);  // Clients wait only for the rest.
  const std::lock_guard lock(mutex_);
  const std::string changes = std::exchange(since_save_, std::nullopt).value_or("");
  Status saved = status_;
  if (is_complete && saved.ok() && save_starts_ != 1) saved = file_.failure("another dump came between");
  if (is_complete && saved.ok() && !write_to_file(descriptor, changes))
    saved = file_.failure(std::strerror(errno));
  if (!is_complete || !saved.ok()) {
    file_.end(descriptor, false).IgnoreError();
    return saved;
  }
  const bool was_open = end_of_file_ >= 0;
  if (was_open) close_file(std::exchange(end_of_file_, -1));
  saved = file_.end(descriptor, true);
  if (saved.ok()) sizes_ = {saved_bytes, std::ssize(changes)};
  if (!saved.ok() && !was_open) return saved;
  const StatusOr<int> reopened = file_.open_end();
  end_of_file_ = reopened.value_or(-1);
  if (!reopened.ok()) status_ = saved.ok() ? reopened.status() : saved;
  return saved.ok() ? status_ : saved;
}

DataJournal::Sizes DataJournal::sizes() const {
  const std::lock_guard lock(mutex_);
  return sizes_;
}

Status DataJournal::status() const {
  const std::lock_guard lock(mutex_);
  return status_;
}

}  // namespace wt::harness::cli
