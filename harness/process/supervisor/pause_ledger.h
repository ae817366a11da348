// The supervisor's side of shim/pauses.c: it hands out the pauses of one simulation, and notes what that
// passes.
#pragma once

#include <map>
#include <set>
#include <string>
#include <vector>

#include "harness/process/faults/pauses.h"
#include "harness/process/shim/protocol.h"

namespace wt::harness::process {

struct PauseLog {
  struct Site {
    faults::Fault last_pass;  // It is a pause without a delay.
    bool is_background = false;
  };
  struct Section {
    std::string name;
    TimeNs began_ns = 0;
    bool is_named = false;  // It is that of a test.
  };

  std::vector<Site> sites;
  std::vector<Section> sections;
  std::vector<faults::Fault> fired;

  cluster::json::value to_json() const;
  static PauseLog from_json(const cluster::json::value& value);
};

class PauseLedger {
 public:
  PauseLedger() = default;
  // Only a run that `learns` keeps the sites of its earlier sections.
  PauseLedger(const std::vector<faults::Fault>& pauses, bool learns);

  void begin_section(const std::string& name, TimeNs time_ns);
  ShimPauses add_site(const ShimSite& site, const std::string& subject);
  void note_pause(const ShimPaused& pause);
  void note_passes(const ShimPasses& passes);
  const PauseLog& log() const { return log_; }

 private:
  std::multimap<std::string, faults::Fault> pauses_;  // by their stems
  bool learns_ = false;
  std::string section_ = "part 0";
  std::int64_t parts_ = 0;
  std::vector<PauseLog::Site> sites_;  // of this section
  std::set<std::string> fired_names_;
  PauseLog log_;
};

}  // namespace wt::harness::process
