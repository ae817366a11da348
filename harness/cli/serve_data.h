// The options of `wavetank serve` that give a cluster its data: --load and --data.
#pragma once

#include <memory>
#include <string>

#include "harness/cli/arguments.h"
#include "harness/cli/periodic_save.h"
#include "harness/host/system/data_files.h"

namespace wt::harness::cli {

// Prints how far a long transfer has come, and cancels it when a signal to end is pending.
TransferProgress progress_of(const std::string& activity);
// Prints what a dump has left out.
void print_dump_notes(const cluster::json::object& last_page);

class ServedData {
 public:
  // Locks the file of --data until the object is destroyed, which must outlive the cluster.
  static StatusOr<ServedData> open(const DataArguments& arguments);

  // Gives the cluster the id of the file, unless the user has chosen one. Clients that have stayed up must
  // not meet a cluster without its data, so it also holds them back.
  void prepare(SessionOptions& options) const;
  // Creates the topics of --topic, loads the files, and saves the file of --data for the first time. An error
  // is a sentence.
  Status fill(const ExecuteCommand& execute, const PostToCore& post,
              const std::vector<TopicArgument>& topics);
  // Call it a few times a second, and again very soon if it returns true.
  bool save_changes() { return periodic_ != nullptr && periodic_->step(); }
  // Whether the cluster has stopped because the file cannot be written. save() then returns the cause.
  bool has_failed() const { return journal_ != nullptr && !journal_->status().ok(); }
  // Writes the file of --data, if there is one. Call it between advances, just before the session stops.
  Status save(const ExecuteCommand& execute);

 private:
  Status restart(const ExecuteCommand& execute) const;
  Status write(const ExecuteCommand& execute, bool shuts_down);

  DataArguments arguments_;
  std::unique_ptr<OutputFile> file_;
  std::unique_ptr<DataJournal> journal_;
  cluster::json::object cluster_line_;  // It is empty unless a cluster has saved the file.
  std::unique_ptr<PeriodicSave> periodic_;
};

}  // namespace wt::harness::cli
