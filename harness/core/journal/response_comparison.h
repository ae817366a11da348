// Compares the responses of a replay with those that another release recorded, connection by connection. The
// order between connections and the internal events do not matter, and a response may come earlier or later.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "harness/core/journal/recording_index.h"
#include "harness/core/journal/replay.h"

namespace wt::harness {

// Connections are named by their recorded ids.
class ResponseComparison {
 public:
  // The index must outlive the comparison.
  ResponseComparison(const RecordingIndex& index, int format) : index_(index), format_(format) {}

  void add_connection(ConnectionId connection, std::string listener);
  // Whether the connection's next output is known to be one of the recorded ones.
  bool is_recorded(ConnectionId connection, const SentOutput& output) const;
  // `name` is what to call the output, such as "Metadata", or empty.
  void add_output(ConnectionId connection, const SentOutput& output, std::string name);
  void add_call(TimeNs time_ns, const std::string& name, bool same);

  // Outputs from `ignored_from_ns` on are not counted as additional: a partial recording ends before them.
  ResponseSummary finish(TimeNs ignored_from_ns);

 private:
  struct Replayed {
    std::string listener;
    std::vector<SentOutput> outputs;
    std::vector<std::string> names;  // of each output
  };
  class Alignment;

  void add_difference(TimeNs time_ns, std::string text);
  void keep_earliest();

  const RecordingIndex& index_;
  int format_;
  std::map<ConnectionId, Replayed> replayed_;
  ResponseSummary summary_;
};

}  // namespace wt::harness
