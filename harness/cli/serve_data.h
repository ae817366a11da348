// The options of `wavetank serve` that give a cluster its data: --load and --data.
#pragma once

#include <memory>
#include <string>

#include "harness/cli/arguments.h"
#include "harness/system/data_files.h"

namespace wt::harness::cli {

// Prints how far a long transfer has come, and cancels it when a signal to end is pending.
TransferProgress progress_of(const std::string& activity);
// Prints what a dump has left out.
void print_dump_notes(const cluster::json::object& last_page);

class ServedData {
 public:
  // Locks the file of --data until the object is destroyed.
  static StatusOr<ServedData> open(const DataArguments& arguments);

  // Creates the topics of --topic and loads the files. An error is a sentence.
  Status fill(const ExecuteCommand& execute, const std::vector<TopicArgument>& topics) const;
  // Writes the file of --data, if there is one. Call it between advances, just before the session stops.
  Status save(const ExecuteCommand& execute) const;

 private:
  DataArguments arguments_;
  std::unique_ptr<DumpFile> file_;
};

}  // namespace wt::harness::cli
